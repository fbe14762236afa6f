package io.primacy.election.node.config;

import io.primacy.election.internal.text.Secrets;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values of a configuration file that cannot change while the node runs. A reload compares two
 * snapshots to find the changes that need a restart. Never prints a value that may be a secret.
 */
public final class ConfigSnapshot {

  /** Sections without secrets. */
  private static final Set<String> NON_SECRET_SECTIONS = Set.of("http", "statistics", "watchdog");

  private static final String HIDDEN = "a value that is not shown";
  private static final String ABSENT = "not there";

  private final Path file;
  private final Map<String, String> values;
  private final Set<String> showableKeys;

  /** Returns the empty snapshot of a node that has no file, and therefore nothing to reload. */
  public static ConfigSnapshot empty() {
    return new ConfigSnapshot(Path.of(""), Map.of(), Set.of());
  }

  private ConfigSnapshot(Path file, Map<String, String> values, Set<String> showableKeys) {
    this.file = file;
    this.values = Map.copyOf(values);
    this.showableKeys = Set.copyOf(showableKeys);
  }

  static ConfigSnapshot of(
      Path file, Section primacy, Set<String> reloadableSections, ElectionProvider provider) {
    Map<String, String> values = new TreeMap<>();
    Set<String> showableKeys = new HashSet<>();
    primacy
        .values()
        .forEach((name, value) -> {
          String section = name.replaceFirst("[.\\[].*", "");
          if (reloadableSections.contains(section) || value.isEmptyObject()) {
            return;
          }
          String key = primacy.key() + "." + name;
          values.put(key, value.text());
          if (NON_SECRET_SECTIONS.contains(section) || isSafeToShow(name, provider)) {
            showableKeys.add(key);
          }
        });
    return new ConfigSnapshot(file, values, showableKeys);
  }

  boolean hasFile() {
    return !file.toString().isEmpty();
  }

  Path file() {
    return file;
  }

  /** Describes each key whose value differs in a later version of the file. */
  Map<String, String> changedIn(ConfigSnapshot later) {
    Map<String, String> changed = new TreeMap<>();
    Set<String> keys = new TreeSet<>(values.keySet());
    keys.addAll(later.values.keySet());
    for (String key : keys) {
      String before = values.getOrDefault(key, ABSENT);
      String after = later.values.getOrDefault(key, ABSENT);
      if (!before.equals(after)) {
        String old = show(key, before);
        String next = later.show(key, after);
        changed.put(key, "was " + old + " and is " + (next.equals(old) ? "another one" : next));
      }
    }
    return changed;
  }

  private String show(String key, String value) {
    return value.equals(ABSENT) || showableKeys.contains(key) ? Secrets.redactValue(value) : HIDDEN;
  }

  /*
   * Returns whether a value may be shown, which is true of general settings, and declared provider
   * settings that are not secret.
   */
  private static boolean isSafeToShow(String key, ElectionProvider provider) {
    if (!key.startsWith("election.")) {
      return false;
    }
    String relativeKey = Section.withoutIndex(key.substring("election.".length()));
    if (relativeKey.startsWith("timing.") || !relativeKey.contains(".")) {
      return true;
    }
    String prefix = provider.name() + ".";
    return relativeKey.startsWith(prefix)
        && provider.settings().stream()
            .filter(setting -> !setting.isSecret() && !setting.isPassThrough())
            .map(Setting::name)
            .anyMatch(relativeKey.substring(prefix.length())::equals);
  }
}
