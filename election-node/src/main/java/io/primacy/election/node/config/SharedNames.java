package io.primacy.election.node.config;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Excerpt;
import io.primacy.election.spi.Setting;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The names that determine who leads: those of the node, the namespace, the elections and the
 * store. If two nodes read the same file differently, both can lead. During an upgrade, one node
 * may still run Primacy's first release, so every later version must read these names as that
 * release did. For example, HOCON reads the unquoted name 0100 as the number 100, so the name must
 * remain 100.
 *
 * @param values the names by their keys
 * @param elections the elections in which the node is a candidate
 */
record SharedNames(Map<String, String> values, List<String> elections) {

  /**
   * The prefix of the old store's keys during a move. Its names must be read exactly as they were
   * before the move, without the prefix.
   */
  static final String MOVE_FROM = "move-from.";

  private static final Set<String> GENERAL_KEYS =
      Set.of("node", "application", "namespace", "provider");

  static SharedNames of(ElectionsConfig config, List<CandidacyConfig> candidacies) {
    Map<String, String> values = new TreeMap<>();
    values.put("primacy.election.node", config.node());
    values.put("primacy.election.namespace", config.namespace());
    ElectionProvider provider = config.provider();
    values.put("primacy.election.provider", provider.name());
    for (Setting<?> setting : provider.settings()) {
      Object value = setting.isVerbatim() ? null : config.settings().find(setting).orElse(null);
      if (value instanceof String || value instanceof Collection) {
        values.put("primacy.election." + provider.name() + "." + setting.name(), value.toString());
      }
    }
    return new SharedNames(values, candidacies.stream().map(CandidacyConfig::election).toList());
  }

  /**
   * Returns the rule that decides which values in the section {@code election} are shared names.
   */
  static Section.NameRule nameRule(
      Optional<ElectionProvider> provider, Optional<ElectionProvider> oldProvider) {
    return (key, written, number) ->
        key.startsWith(MOVE_FROM)
            ? isName(oldProvider, key.substring(MOVE_FROM.length()), written, number)
            : isName(provider, key, written, number);
  }

  private static boolean isName(
      Optional<ElectionProvider> provider, String key, String written, String number) {
    return GENERAL_KEYS.contains(key)
        || provider.stream()
            .flatMap(store -> store.settings().stream().filter(hasKey(store, key)))
            .anyMatch(
                setting -> !setting.isVerbatim() && parseDifferently(setting, written, number));
  }

  /**
   * Reports names and store settings that parsing would silently change, for example by stripping
   * whitespace.
   *
   * @param prefix the prefix of the keys within the section: empty, or {@link #MOVE_FROM}
   */
  static void checkTexts(Section election, String prefix, Optional<ElectionProvider> provider) {
    GENERAL_KEYS.forEach(name -> election.checkText(prefix + name, Setting.text(name, "a name")));
    for (ElectionProvider store : provider.stream().toList()) {
      for (Setting<?> setting : store.settings()) {
        election.checkText(prefix + store.name() + "." + setting.name(), setting);
      }
    }
  }

  private static java.util.function.Predicate<Setting<?>> hasKey(
      ElectionProvider store, String key) {
    return setting -> key.equals(store.name() + "." + setting.name());
  }

  /*
   * Returns whether the text as written and HOCON's normalized number are different values for this
   * setting. 0100 and 100 are the same size, but not the same directory name.
   */
  private static boolean parseDifferently(Setting<?> setting, String written, String number) {
    Object parsedNumber;
    try {
      parsedNumber = setting.parse(number);
    } catch (IllegalArgumentException e) {
      return false; // Keep the original text, so that the error quotes it.
    }
    try {
      return !parsedNumber.equals(setting.parse(written));
    } catch (IllegalArgumentException e) {
      return true;
    }
  }

  /**
   * Returns an error message if the first release reads different names from the same file, in
   * which case this node must not start.
   *
   * @param firstRelease the names that the first release read
   * @param file the configuration file, without a directory
   */
  Optional<String> conflictWith(SharedNames firstRelease, Path file) {
    return firstRelease.values.entrySet().stream()
        .filter(name -> !name.getValue().equals(values.get(name.getKey())))
        .findFirst()
        .map(name ->
            conflict(name.getKey(), name.getValue(), values.getOrDefault(name.getKey(), ""), file))
        .or(() ->
            firstRelease.elections.stream()
                .filter(election -> !elections.contains(election))
                .findFirst()
                .map(lost -> conflict("primacy.elections", lost, elections.toString(), file)));
  }

  private static String conflict(String key, String before, String after, Path file) {
    String old = "'" + Excerpt.of(before) + "'";
    return "An included file changes "
        + key
        + " from "
        + old
        + " to '"
        + Excerpt.of(after)
        + "'. The first release ignored included files if --config named no directory, so a node"
        + " that still runs with "
        + old
        + " could lead at the same time. To use the included file, stop all nodes, and start them"
        + " with --config ./"
        + file
        + ". To keep "
        + old
        + ", write it below the include.";
  }
}
