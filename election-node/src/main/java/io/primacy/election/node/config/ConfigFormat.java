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
 * Detects whether a configuration file is HOCON or Java properties, and reads it.
 *
 * <p>An operator command also accepts an application's file, which has other keys besides
 * Primacy's. A standalone node does not. If both accept a file, they must interpret it in the same
 * way, or a command could act on the wrong elections.
 */
final class ConfigFormat {

  /**
   * Matches the opening brace of a HOCON object under {@code primacy}. Braces in comments and in a
   * setting's value do not count.
   */
  private static final Pattern HOCON_OBJECT =
      Pattern.compile("(?m)^[^\\w#!\\n]*primacy((\\.\\w+)?[ =:\\[]*|[\\w.-]* *)\\{");

  /** Matches a substitution, a quoted value, a list or an include, outside a comment. */
  private static final Pattern HOCON_VALUE =
      Pattern.compile("(?m)^(\\s*+include\\s|[^#!\\n]*?(\\$\\{|[=:] *+[\"\\[{]))");

  /** Matches a substitution or a quoted value, both of which properties take literally. */
  private static final Pattern LOOKS_INTERPRETED = Pattern.compile("\\$\\{|^\".*\"$");

  /** The keys that only the Spring Boot starter has. */
  private static final Pattern STARTER_KEYS =
      Pattern.compile("(?i)primacy\\.(candidate|lock[-_]?registry|test\\.isolated)");

  /**
   * A standalone node's keys with the prefix {@code primacy.} missing. Keys that applications often
   * use themselves are left out.
   */
  private static final Pattern UNPREFIXED_NODE_KEYS =
      Pattern.compile(
          "statistics\\.file|watchdog\\.(stall-limit|start-limit|device)|exec\\.(stop-)?command\\[0]");

  enum Format {
    HOCON,
    PROPERTIES,
    /** The file is valid in both formats, and is read as HOCON. */
    BOTH,
    /**
     * The file has HOCON values, but is not a valid HOCON configuration. A command reads it as an
     * application's properties, while a node reports the HOCON errors.
     */
    MIXED
  }

  private final Path file;
  private final Providers providers = InstalledBackends.providers();

  ConfigFormat(Path file) {
    this.file = file;
  }

  /*
   * Only a file named *.properties can be properties. Its content still decides, because a node
   * accepts HOCON under any file name, and commands must agree with the node.
   */
  Format detect() {
    if (!SourceFiles.isNamedProperties(file) || !Files.isRegularFile(file)) {
      return Format.HOCON;
    }
    String text = text();
    if (HOCON_OBJECT.matcher(text).find()) {
      return Format.HOCON;
    }
    // A node must not fall back to properties just because a variable is unset. It would take
    // ${NAME} literally, and could lead under the wrong names.
    boolean hasHoconValue =
        HOCON_VALUE.matcher(text).find() && new ConfigFile(SourceFiles.of(file)).isWellFormed();
    try {
      reader(NodeConfigReader::parseWholeFile, Format.HOCON).readForCommands();
      return hasHoconValue ? Format.HOCON : Format.BOTH;
    } catch (ConfigurationException invalid) {
      return hasHoconValue ? Format.MIXED : Format.PROPERTIES;
    }
  }

  CommandConfig read() {
    Format format = detect();
    boolean isFlat = format == Format.PROPERTIES || format == Format.MIXED;
    return read(
        isFlat ? propertiesReader(text()) : reader(this::parseApplicationHocon, format),
        NodeConfigReader::readForCommands);
  }

  /** Reads the file of a standalone node or a witness, which may contain only Primacy's keys. */
  <T> T readStandalone(Function<NodeConfigReader, T> readFunction) {
    Format format = detect();
    if (format != Format.PROPERTIES) {
      return read(reader(NodeConfigReader::parseWholeFile, format), readFunction);
    }
    String text = text();
    checkStandaloneProperties(text);
    return read(propertiesReader(text), readFunction);
  }

  private String text() {
    return SourceFiles.of(file).propertiesText();
  }

  private NodeConfigReader reader(NodeConfigReader.Parser parser, Format format) {
    return new NodeConfigReader(file, SourceFiles.of(file), () -> providers, parser, format);
  }

  private static <T> T read(NodeConfigReader reader, Function<NodeConfigReader, T> readFunction) {
    T config = readFunction.apply(reader);
    reader.warnings().forEach(NodeConfig::warn);
    return config;
  }

  private SettingTree parseApplicationHocon(SourceFiles files, ConfigProblems problems) {
    Map<String, Object> all = new TreeMap<>();
    SettingTree root = new ConfigFile(files).parsePrimacySection(all::putAll);
    root.dropEmptyParts();
    files.reportWarnings(problems, key -> key.equals(FlatSettings.ROOT) || !all.containsKey(key));
    Map<String, Object> values = MisplacedKeys.flatten(all);
    Map<String, ConfigOrigin> origins = new HashMap<>();
    values.forEach((key, value) -> origins.put(key, ((ConfigValue) value).origin()));
    all.keySet().stream()
        .filter(key -> key.startsWith("primacy."))
        .forEach(key ->
            problems.add(
                key, origins.get(key), Excerpt.of(key) + ": write this key without quotes."));
    reportMisplaced(values, origins, problems);
    return root;
  }

  private void checkStandaloneProperties(String text) {
    Map<String, ConfigOrigin> origins = origins(text);
    ConfigProblems problems = new ConfigProblems(SourceFiles.of(file), Format.PROPERTIES);
    load(ByteOrderMark.strip(text))
        .forEach((name, value) -> {
          String key = name.toString();
          if (!FlatSettings.isIn(FlatSettings.ROOT, key) || STARTER_KEYS.matcher(key).matches()) {
            problems.add(
                key,
                origins.get(key),
                Excerpt.of(key) + " is not a setting." + NodeConfigReader.APPLICATION_FILE_ADVICE);
          } else if (LOOKS_INTERPRETED.matcher(value.toString()).find()
              && !key.contains("command[") // A shell may interpret a command.
              && FlatSettings.directorySyntaxWarning(key, value.toString()).isEmpty()) {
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
    ConfigOrigin fileOrigin = ConfigOriginFactory.newSimple(String.valueOf(file.getFileName()));
    Map<String, ConfigOrigin> origins = new HashMap<>();
    WrittenText.ofProperties(ByteOrderMark.strip(text))
        .values()
        .forEach(value -> origins.put(value.key(), fileOrigin.withLineNumber(value.line())));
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

  private NodeConfigReader propertiesReader(String text) {
    Properties properties = load(text);
    Map<String, Object> all = new ByteOrderMark(properties).all();
    if (all.get("spring.application.name") instanceof String name) {
      TrailingComment.warning("spring.application.name", name).ifPresent(NodeConfig::warn);
      properties.putAll(all); // Spring ignores a byte-order mark, so all keys count.
      // The starter uses the application's name as the default namespace. A command must do the
      // same, or it would not find the nodes.
      properties.putIfAbsent(
          "primacy.election.namespace", name.strip().replaceAll("[^\\w.${}-]+", "-"));
    }
    properties
        .keySet()
        .removeIf(key -> STARTER_KEYS.matcher(ByteOrderMark.strip(key.toString())).matches());
    Map<String, ConfigOrigin> origins = origins(text);
    // A byte-order mark corrupts the first key. That setting is ignored, unless the file is invalid
    // without it. Nodes and commands must agree on this, so both decide it with the commands'
    // validation.
    ByteOrderMark marked = new ByteOrderMark(properties);
    return marked.read(
        values -> {
          if (!values.equals(marked.all())) {
            flatReader(values, origins).readForCommands();
          }
          return flatReader(values, origins);
        },
        key -> NodeConfig.warn(file.getFileName() + ":1: " + ByteOrderMark.warning(key)));
  }

  private NodeConfigReader flatReader(
      Map<String, Object> values, Map<String, ConfigOrigin> origins) {
    NodeConfigReader.Parser flat =
        (files, problems) -> {
          reportMisplaced(values, origins, problems);
          return new FlatSettings(values, origins).root();
        };
    return reader(flat, Format.PROPERTIES);
  }

  /*
   * Reports Primacy's keys that are in the wrong place. Such a key is an error if ignoring it could
   * make a command act on the wrong elections, and otherwise a warning.
   */
  private void reportMisplaced(
      Map<String, Object> values, Map<String, ConfigOrigin> origins, ConfigProblems problems) {
    values.keySet().stream()
        .filter(UNPREFIXED_NODE_KEYS.asMatchPredicate())
        .forEach(key ->
            problems.warn(
                key,
                origins.get(key),
                key + " has no effect on Primacy. In a node's file, move it below primacy."));
    MisplacedKeys.find(
        values,
        providers::available,
        (key, intendedKey, message) -> {
          // Next to a main configuration, a key such as dev.primacy.* is probably a profile.
          boolean isProfile =
              key.contains(".primacy.") && values.containsKey("primacy.election.provider");
          if (!isProfile
              && intendedKey.matches("primacy\\.election.*\\..+")
              && !values.containsKey(intendedKey)) {
            problems.add(key, origins.get(key), message);
          } else {
            problems.warn(key, origins.get(key), message);
          }
        });
  }
}
