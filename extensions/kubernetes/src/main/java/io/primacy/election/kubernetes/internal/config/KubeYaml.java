package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.kubernetes.internal.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.util.Iterator;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Reads YAML and JSON as {@code kubectl} does: in UTF-8 or UTF-16, with anchors and merge keys. A
 * null value counts as missing.
 */
public final class KubeYaml {

  /** Added to a mapping whose namespace comes only from a merge key. */
  static final String MERGED_NAMESPACE = "(merged namespace)";

  /*
   * Aliases can expand a short text to billions of values.
   */
  private static final int MAX_VALUES = 500_000;

  private static final String TOO_DEEP = ConfigLimits.TOO_DEEP + ", or has recursive aliases";

  /** Converts numbers and flags by the rules of YAML 1.1, which {@code kubectl} follows too. */
  private static final class Scalars extends SafeConstructor {

    Scalars() {
      super(new LoaderOptions());
    }

    JsonNode convert(Node scalar) {
      return Json.MAPPER.valueToTree(constructObject(scalar));
    }
  }

  private final Scalars scalars = new Scalars();
  private int valueCount;

  private KubeYaml() {}

  /**
   * Reads the first document.
   *
   * @throws IOException with a message fragment that never quotes the input, which contains secrets
   */
  public static JsonNode parse(byte[] bytes) throws IOException {
    LoaderOptions options = new LoaderOptions();
    // Leaves the nesting to convert(), because the library would report it as a syntax error.
    options.setNestingDepthLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(MAX_VALUES);
    // Allowing all tags is safe, because only numbers and flags are ever created from a tag.
    options.setTagInspector(tag -> true);
    try {
      String text = new UnicodeReader(new ByteArrayInputStream(bytes)).readAllAsString();
      Iterator<Node> all = new Yaml(options).composeAll(new StringReader(asYaml(text))).iterator();
      return all.hasNext() ? new KubeYaml().convert(all.next(), 0) : MissingNode.getInstance();
    } catch (CharacterCodingException _) {
      throw new IOException("is not saved as UTF-8");
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine() + 1;
      throw new IOException("is not valid YAML, near line " + line);
    } catch (YAMLException | NumberFormatException _) {
      throw new IOException("is not valid YAML");
    } catch (StackOverflowError _) { // The library recurses for each level of nesting.
      throw new IOException(TOO_DEEP);
    }
  }

  /*
   * Normalizes JSON input, because SnakeYAML rejects some valid JSON, for example with tabs.
   */
  private static String asYaml(String text) {
    try {
      return text.stripLeading().startsWith("{") ? Json.MAPPER.readTree(text).toString() : text;
    } catch (JacksonException notJson) {
      return text;
    }
  }

  private JsonNode convert(Node node, int depth) throws IOException {
    if (depth > ConfigLimits.MAX_DEPTH) {
      throw new IOException(TOO_DEEP);
    }
    if (++valueCount > MAX_VALUES) {
      throw new IOException("has more than " + MAX_VALUES + " values, counting each alias in full");
    }
    return switch (node) {
      case MappingNode mapping -> mapping(mapping, depth);
      case SequenceNode sequence -> sequence(sequence, depth);
      default -> scalar((ScalarNode) node);
    };
  }

  private JsonNode sequence(SequenceNode sequence, int depth) throws IOException {
    ArrayNode array = Json.MAPPER.createArrayNode();
    for (Node each : sequence.getValue()) {
      JsonNode value = convert(each, depth + 1);
      array.add(value.isMissingNode() ? StringNode.valueOf("") : value);
    }
    return array;
  }

  private JsonNode scalar(ScalarNode node) {
    String text = node.getValue();
    if (node.getTag().equals(Tag.NULL)) {
      return MissingNode.getInstance();
    }
    // Running nodes read a numeric-looking namespace as a number, so it must stay one.
    // Only the library takes 12:30 for a number in base 60.
    boolean isText =
        !List.of(Tag.INT, Tag.FLOAT, Tag.BOOL).contains(node.getTag()) || text.contains(":");
    return isText ? StringNode.valueOf(text) : scalars.convert(node);
  }

  private JsonNode mapping(MappingNode mapping, int depth) throws IOException {
    ObjectNode object = Json.MAPPER.createObjectNode();
    ObjectNode inherited = Json.MAPPER.createObjectNode();
    for (NodeTuple entry : mapping.getValue()) {
      JsonNode value = convert(entry.getValueNode(), depth + 1);
      if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
        for (JsonNode each : value.isArray() ? value : List.of(value)) {
          each.properties()
              .forEach(property -> inherited.putIfAbsent(property.getKey(), property.getValue()));
        }
      } else if (entry.getKeyNode() instanceof ScalarNode key) {
        object.set(key.getValue(), value);
      }
    }
    if (inherited.has("namespace") && !object.has("namespace")) {
      object.put(MERGED_NAMESPACE, true);
    } else {
      inherited.remove(MERGED_NAMESPACE);
    }
    inherited.setAll(object);
    inherited.properties().removeIf(entry -> entry.getValue().isMissingNode());
    return inherited;
  }
}
