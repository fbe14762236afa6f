package io.primacy.election.node.config;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ConfigurationException;
import io.primacy.election.Providers;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.election.service.internal.config.MisplacedKeys;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.service.internal.config.Value;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads a configuration file, whose extension decides its format. An operator command also accepts
 * an application's file, which has other keys besides Primacy's. A standalone node does not.
 */
final class ConfigFile {

  private static final String NAMESPACE = "primacy.election.namespace";
  private static final String SPRING_NAME = "spring.application.name";

  /** The keys that only the Spring Boot starter has. */
  private static final Pattern STARTER_KEYS =
      Pattern.compile("primacy\\.(candidate|lock[-_]?registry|test\\.isolated)");

  private ConfigFile() {}

  static boolean isProperties(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".properties");
  }

  /** Reads the file of a standalone node or a witness, which may contain only Primacy's keys. */
  static Source ofNode(Path file, Providers providers) {
    Source source = read(file, providers);
    Map<String, Value> foreign = new TreeMap<>(source.others());
    source.values().keySet().stream()
        .filter(STARTER_KEYS.asMatchPredicate())
        .forEach(key -> foreign.put(key, source.values().get(key)));
    source.removeIf(STARTER_KEYS.asMatchPredicate());
    // One error for each top-level key is enough.
    Set<String> reported = new HashSet<>();
    foreign.entrySet().stream()
        .sorted(Comparator.comparingInt(each -> each.getValue().origin().line()))
        .filter(each -> reported.add(each.getKey().split("[.\\[]", 2)[0]))
        .forEach(each ->
            source
                .problems()
                .add(
                    each.getKey(),
                    each.getValue().origin(),
                    Excerpt.of(each.getKey())
                        + " is not a setting of a node. All of those begin with 'primacy.'. A"
                        + " standalone node or witness refuses an application's file, because it"
                        + " would take the application's place without doing its work. Correct the"
                        + " key, or use a separate file."));
    return source;
  }

  /** Reads any file for a command, which must find the same elections as the file's owner. */
  static Source forCommand(Path file, Providers providers) {
    Source source = read(file, providers);
    source.removeEmptyParts();
    source.removeIf(STARTER_KEYS.asMatchPredicate());
    // A command does not use attributes, in which the application may replace placeholders.
    source.removeIf(key ->
        key.contains(".attributes.")
            && ValueChecks.placeholder(requireNonNull(source.values().get(key)).text())
                .isPresent());
    MisplacedKeys.refuse(source);
    MisplacedKeys.refuseMixedCase(source);
    if (isProperties(file) && !source.values().containsKey(NAMESPACE)) {
      source
          .others()
          .forEach((key, name) -> {
            if (key.equalsIgnoreCase(SPRING_NAME)) {
              useAsNamespace(name, source);
            }
          });
    }
    return source;
  }

  /* The starter uses the application's name as the default namespace. */
  private static void useAsNamespace(Value name, Source source) {
    ValueChecks.problem(name.text())
        .ifPresentOrElse(
            cure ->
                source.problems().add(SPRING_NAME, name.origin(), SPRING_NAME + ": " + cure + "."),
            () ->
                source.putIfAbsent(
                    NAMESPACE,
                    Value.of(name.text().strip().replaceAll("[^\\w.-]+", "-"), name.origin())));
  }

  private static Source read(Path file, Providers providers) {
    return isProperties(file)
        ? PropertiesFile.read(file, providers)
        : new HoconFile(file).read(providers, Map.of());
  }

  static Origin mainFile(Path file, Origin.Syntax syntax) {
    return new Origin(syntax, /* file= */ 0, String.valueOf(file.getFileName()), /* line= */ 0);
  }

  static ConfigurationException refused(String problem) {
    return new ConfigurationException(List.of(problem));
  }
}
