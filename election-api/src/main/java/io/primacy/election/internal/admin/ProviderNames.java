package io.primacy.election.internal.admin;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Resolves alternative spellings of a store's name, such as {@code ZooKeeper} and {@code
 * postgresql}.
 */
public final class ProviderNames {

  private static final Map<String, String> ALIASES =
      Map.of("postgresql", "postgres", "mariadb", "mysql");

  private ProviderNames() {}

  /** Returns the name as Primacy's own stores spell it. */
  public static String canonical(String configured) {
    String name = configured.toLowerCase(Locale.ROOT);
    return ALIASES.getOrDefault(name, name);
  }

  /**
   * Returns the known name that matches the configured name, ignoring case or through an alias. If
   * none or several match, returns the configured name unchanged.
   */
  public static String resolve(String configured, Collection<String> known) {
    List<String> matches = known.stream().filter(configured::equalsIgnoreCase).distinct().toList();
    if (matches.isEmpty() && known.contains(canonical(configured))) {
      return canonical(configured);
    }
    return matches.size() == 1 ? matches.getFirst() : configured;
  }
}
