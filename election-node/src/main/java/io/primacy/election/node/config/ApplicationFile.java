package io.primacy.election.node.config;

import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigValue;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Providers;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.internal.config.ByteOrderMark;
import io.primacy.election.service.internal.config.FlatSettings;
import io.primacy.election.service.internal.config.MisplacedKeys;
import io.primacy.election.service.internal.config.SettingTree;
import io.primacy.election.spi.Excerpt;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads a file as HOCON or as Java properties. A command also accepts an application's own file. A
 * node accepts fewer files, but never reads one in another way than its commands do.
 */
final class ApplicationFile {

  /** Not in a comment, and not after the = of a setting, whose value can begin with a brace. */
  private static final Pattern HOCON_OBJECT =
      Pattern.compile("(?m)^[^\\w#!\\n]*primacy((\\.\\w+)?[ =:\\[]*|[\\w.-]* *)\\{");

  /** A substitution, a quoted value, a list or an include, outside a comment. */
  private static final Pattern HOCON_VALUE =
      Pattern.compile("(?m)^(\\s*+include\\s|[^#!\\n]*?(\\$\\{|[=:] *+[\"\\[{]))");

  private static final Pattern LOOKS_INTERPRETED = Pattern.compile("\\$\\{|^\".*\"$");

  /** What follows the first sentence of a warning, if that advises HOCON's quotes. */
  private static final Pattern QUOTING_ADVICE = Pattern.compile("(?<=\\.) [A-Z].*(\"|quotes).*");

  private static final Pattern OF_STARTER =
      Pattern.compile("(?i)primacy\\.(candidate|lock[-_]?registry|test\\.isolated)");

  /** Advice for a file that is valid both as HOCON and as properties. */
  private static final String IF_PROPERTIES =
      " This file is also valid HOCON, so standalone nodes and commands read it as such, unlike an"
          + " application. If you mean properties, add no quotes, but add the comment line '! properties'."
          + " If that changes a name for standalone nodes, stop all of them first.";

  /** The keys that only a standalone node has, except those that applications often have too. */
  private static final Pattern OF_NODE =
      Pattern.compile(
          "statistics\\.file|watchdog\\.(stall-limit|start-limit|device)|exec\\.(stop-)?command\\[0]");

  private final Path file;
  private final Providers providers = InstalledBackends.providers();

  ApplicationFile(Path file) {
    this.file = file;
  }

  CommandConfig read() {
    if (!mayBeProperties()) {
      return read(reader(this::hocon), NodeConfigReader::readForCommands);
    }
    try {
      // A node reads HOCON whatever the file is called, and its commands must agree with it.
      return read(reader(NodeConfigReader::wholeFile), NodeConfigReader::readForCommands);
    } catch (ConfigurationException notOfNode) {
      String text = SourceFiles.of(file).propertiesText();
      return read(
          HOCON_OBJECT.matcher(text).find() ? reader(this::hocon) : properties(text),
          NodeConfigReader::readForCommands);
    }
  }

  /** Reads the file of a node or a witness, which has no other keys than ours. */
  <T> T readOwn(Function<NodeConfigReader, T> role) {
    try {
      return read(reader(NodeConfigReader::wholeFile), role);
    } catch (ConfigurationException asHocon) {
      if (!mayBeProperties()) {
        throw asHocon;
      }
      String text = SourceFiles.of(file).propertiesText();
      if (isHocon(text) || commandsAccept(reader(NodeConfigReader::wholeFile))) {
        throw asHocon;
      }
      checkOwnProperties(text);
      return read(properties(text), role);
    }
  }

  private boolean mayBeProperties() {
    return SourceFiles.isNamedProperties(file) && Files.isRegularFile(file);
  }

  /* Otherwise a node that lacks a variable would take ${NAME} literally, and could lead elsewhere. */
  private boolean isHocon(String text) {
    return HOCON_OBJECT.matcher(text).find()
        || (HOCON_VALUE.matcher(text).find()
            && new ConfigFile(SourceFiles.of(file)).isWellFormed());
  }

  private static boolean commandsAccept(NodeConfigReader reader) {
    try {
      reader.readForCommands();
      return true;
    } catch (ConfigurationException e) {
      return false;
    }
  }

  private NodeConfigReader reader(NodeConfigReader.Format hocon) {
    return new NodeConfigReader(file, SourceFiles.of(file), () -> providers, hocon, false);
  }

  private <T> T read(NodeConfigReader reader, Function<NodeConfigReader, T> role) {
    T config = role.apply(reader);
    for (String warning : reader.warnings()) {
      boolean isAmbiguous =
          !reader.isFlat() && mayBeProperties() && !isHocon(SourceFiles.of(file).propertiesText());
      NodeConfig.warn(
          isAmbiguous ? QUOTING_ADVICE.matcher(warning).replaceFirst(IF_PROPERTIES) : warning);
    }
    return config;
  }

  private SettingTree hocon(SourceFiles files, ConfigProblems problems) {
    Map<String, Object> all = new TreeMap<>();
    SettingTree root = new ConfigFile(files).parseOurs(all::putAll);
    root.dropEmptyParts();
    files.reportWarnings(
        (key, place, sentence) -> {
          String first = key.split("\\.", 2)[0];
          if (first.equals(FlatSettings.ROOT) || !all.containsKey(first)) {
            problems.warnAt(key, place, sentence);
          }
        });
    Map<String, Object> values = MisplacedKeys.flatten(all);
    Map<String, ConfigOrigin> origins = new HashMap<>();
    values.forEach((key, value) -> origins.put(key, ((ConfigValue) value).origin()));
    all.keySet().stream()
        .filter(key -> key.startsWith("primacy."))
        .forEach(
            key ->
                problems.add(
                    key, origins.get(key), Excerpt.of(key) + ": write this key without quotes."));
    reportMisplaced(values, origins, problems);
    return root;
  }

  private void checkOwnProperties(String text) {
    Map<String, ConfigOrigin> origins = origins(text);
    ConfigProblems problems = new ConfigProblems(SourceFiles.of(file), true);
    load(ByteOrderMark.strip(text))
        .forEach(
            (name, value) -> {
              String key = name.toString();
              if (!FlatSettings.isIn(FlatSettings.ROOT, key) || OF_STARTER.matcher(key).matches()) {
                problems.add(
                    key,
                    origins.get(key),
                    Excerpt.of(key) + " is not a setting." + NodeConfigReader.ONLY_OWN_KEYS);
              } else if (LOOKS_INTERPRETED.matcher(value.toString()).find()
                  && !key.contains("command[") // A shell may interpret it.
                  && FlatSettings.misreadDirectory(key, value.toString()).isEmpty()) {
                problems.warn(
                    key,
                    origins.get(key),
                    key
                        + ": Java properties take \" and ${...} literally. For variables, use a HOCON file.");
              }
            });
    problems.throwIfAny();
    problems.warnings().forEach(NodeConfig::warn);
  }

  private Map<String, ConfigOrigin> origins(String text) {
    ConfigOrigin whole = ConfigOriginFactory.newSimple(String.valueOf(file.getFileName()));
    Map<String, ConfigOrigin> origins = new HashMap<>();
    WrittenText.ofProperties(ByteOrderMark.strip(text))
        .values()
        .forEach(value -> origins.put(value.key(), whole.withLineNumber(value.line())));
    return origins;
  }

  private Properties load(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw SourceFiles.refused(
          file.getFileName()
              + ": \\u must be followed by four hexadecimal digits. For a backslash, write two.");
    }
    return properties;
  }

  private NodeConfigReader properties(String text) {
    Properties properties = load(text);
    Map<String, Object> all = new ByteOrderMark(properties).all();
    if (all.get("spring.application.name") instanceof String name) {
      TrailingComment.warning("spring.application.name", name).ifPresent(NodeConfig::warn);
      properties.putAll(all); // Spring sees past a byte-order mark.
      // The starter's default. In "default", a command would miss the nodes.
      properties.putIfAbsent(
          "primacy.election.namespace", name.strip().replaceAll("[^\\w.${}-]+", "-"));
    }
    properties
        .keySet()
        .removeIf(key -> OF_STARTER.matcher(ByteOrderMark.strip(key.toString())).matches());
    Map<String, ConfigOrigin> origins = origins(text);
    // For a node too, it depends on the commands whether the line after a byte-order mark counts.
    ByteOrderMark marked = new ByteOrderMark(properties);
    return marked.read(
        values -> {
          if (!values.equals(marked.all())) {
            flatReader(values, origins).readForCommands();
          }
          return flatReader(values, origins);
        },
        warning -> NodeConfig.warn(file.getFileName() + ":1: " + warning));
  }

  private NodeConfigReader flatReader(
      Map<String, Object> values, Map<String, ConfigOrigin> origins) {
    NodeConfigReader.Format format =
        (files, problems) -> {
          reportMisplaced(values, origins, problems);
          return new FlatSettings(values, origins).root();
        };
    return new NodeConfigReader(file, SourceFiles.of(file), () -> providers, format, true);
  }

  /* It is an error if the command could act on other elections than the author meant. */
  private void reportMisplaced(
      Map<String, Object> values, Map<String, ConfigOrigin> origins, ConfigProblems problems) {
    values.keySet().stream()
        .filter(OF_NODE.asMatchPredicate())
        .forEach(
            key ->
                problems.warn(
                    key,
                    origins.get(key),
                    key + " has no effect on Primacy. In a node's file, move it below primacy."));
    MisplacedKeys.find(
        values,
        providers::available,
        (key, meant, sentence) -> {
          boolean isProfile =
              key.contains(".primacy.") && values.containsKey("primacy.election.provider");
          if (!isProfile
              && meant.matches("primacy\\.election.*\\..+")
              && !values.containsKey(meant)) {
            problems.add(key, origins.get(key), sentence);
          } else {
            problems.warn(key, origins.get(key), sentence);
          }
        });
  }
}
