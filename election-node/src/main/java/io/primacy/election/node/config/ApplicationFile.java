package io.primacy.election.node.config;

import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigValue;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Providers;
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
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads a file for a command, which may be an application's own: HOCON or Java properties. */
final class ApplicationFile {

  /** Not in a comment, and not after the = of a setting, whose value can begin with a brace. */
  private static final Pattern HOCON_OBJECT =
      Pattern.compile("(?m)^[^\\w#!\\n]*primacy((\\.\\w+)?[ =:\\[]*|[\\w.-]* *)\\{");

  private static final Pattern OF_STARTER =
      Pattern.compile("(?i)primacy\\.(candidate|lock[-_]?registry|test\\.isolated)");

  /** Nothing in a file that is valid in both formats says whose it is. */
  private static final String IF_PROPERTIES =
      " That applies to a standalone node, which reads this file as HOCON. If it is an application's"
          + " file, this command has used the wrong name: add no quotes, but add the comment line"
          + " '! properties'.";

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
    if (!isNamedProperties() || !Files.isRegularFile(file)) {
      return read(false, this::hocon);
    }
    try {
      // A node reads HOCON whatever the file is called, and its commands must agree with it.
      return read(false, NodeConfigReader::wholeFile);
    } catch (ConfigurationException notOfNode) {
      String text = SourceFiles.of(file).propertiesText();
      return HOCON_OBJECT.matcher(text).find() ? read(false, this::hocon) : properties(text);
    }
  }

  private boolean isNamedProperties() {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".properties");
  }

  private CommandConfig read(boolean isFlat, NodeConfigReader.Format format) {
    NodeConfigReader reader =
        new NodeConfigReader(file, SourceFiles.of(file), () -> providers, format, isFlat);
    CommandConfig config = reader.readForCommands();
    for (ConfigProblems.Warning warning : reader.warningDetails()) {
      boolean isAmbiguous = isNamedProperties() && warning.isNumericName();
      NodeConfig.warn(warning.text() + (isAmbiguous ? IF_PROPERTIES : ""));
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

  private CommandConfig properties(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw SourceFiles.refused(
          file.getFileName()
              + ": \\u must be followed by four hexadecimal digits. For a backslash, write two.");
    }
    Map<String, Object> all = new ByteOrderMark(properties).all();
    if (all.get("spring.application.name") instanceof String name) {
      properties.putAll(all); // Spring sees past a byte-order mark.
      // The starter's default. In "default", a command would miss the nodes.
      properties.putIfAbsent(
          "primacy.election.namespace", name.strip().replaceAll("[^\\w.${}-]+", "-"));
    }
    properties
        .keySet()
        .removeIf(key -> OF_STARTER.matcher(ByteOrderMark.strip(key.toString())).matches());
    ConfigOrigin whole = ConfigOriginFactory.newSimple(String.valueOf(file.getFileName()));
    Map<String, ConfigOrigin> origins = new HashMap<>();
    WrittenText.ofProperties(ByteOrderMark.strip(text))
        .values()
        .forEach(value -> origins.put(value.key(), whole.withLineNumber(value.line())));
    return new ByteOrderMark(properties)
        .read(
            values ->
                read(
                    true,
                    (files, problems) -> {
                      reportMisplaced(values, origins, problems);
                      return new FlatSettings(values, origins).root();
                    }),
            warning -> NodeConfig.warn(file.getFileName() + ":1: " + warning));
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
