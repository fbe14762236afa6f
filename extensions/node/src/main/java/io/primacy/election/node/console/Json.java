package io.primacy.election.node.console;

import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes and reads JSON: one object on one line. Characters that control a terminal are escaped.
 */
public final class Json {

  /** Created lazily, so that only commands that use JSON pay for the mapper. */
  private static final class Mapper {
    static final ObjectMapper MAPPER =
        new ObjectMapper(JsonFactory.builder().characterEscapes(new Escapes()).build());
  }

  /**
   * Also escapes the control characters that JSON itself allows: it requires escapes only below
   * U+0020.
   */
  private static final class Escapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;
    private static final int DELETE = 0x7f;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[DELETE] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return switch (Character.getType(character)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR ->
            new SerializedString(String.format(Locale.ROOT, "\\u%04x", character));
        default -> null;
      };
    }
  }

  private Json() {}

  /** Returns a new, empty object. */
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns a new, empty array. */
  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  /** Returns an enum constant as it appears in output, such as {@code not-eligible}. */
  public static String enumName(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the result with which a command reports what it did to an election. */
  public static ObjectNode successResult(String election, String description) {
    return object().put("election", election).put("done", true).put("what", description);
  }

  /** Converts a record or a map to a JSON object. */
  public static ObjectNode object(Object record) {
    return Mapper.MAPPER.valueToTree(record);
  }

  /** Parses a line, or returns empty if it is not a JSON object. */
  public static Optional<JsonNode> parse(String line) {
    try {
      JsonNode node = Mapper.MAPPER.readTree(line);
      return node != null && node.isObject() ? Optional.of(node) : Optional.empty();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /** Returns a copy in which every string value has passed through the function. */
  public static JsonNode mapStrings(JsonNode node, UnaryOperator<String> change) {
    if (node.isObject()) {
      ObjectNode copy = object();
      node.properties()
          .forEach(field -> copy.set(field.getKey(), mapStrings(field.getValue(), change)));
      return copy;
    }
    if (node.isArray()) {
      ArrayNode copy = array();
      node.forEach(element -> copy.add(mapStrings(element, change)));
      return copy;
    }
    return node.isString()
        ? JsonNodeFactory.instance.stringNode(change.apply(node.stringValue()))
        : node;
  }

  /** Serializes a value as one line, without a line terminator. */
  public static String toLine(JsonNode node) {
    return Mapper.MAPPER.writeValueAsString(node);
  }
}
