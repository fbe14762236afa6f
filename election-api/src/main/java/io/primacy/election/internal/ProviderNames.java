package io.primacy.election.internal;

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
  public static String usual(String written) {
    String name = written.toLowerCase(Locale.ROOT);
    return ALIASES.getOrDefault(name, name);
  }

  /**
   * Returns the known name that matches the configured name, ignoring case or through an alias. If
   * none or several match, returns the configured name unchanged.
   */
  public static String resolve(String written, Collection<String> known) {
    List<String> similar = known.stream().filter(written::equalsIgnoreCase).distinct().toList();
    if (similar.isEmpty() && known.contains(usual(written))) {
      return usual(written);
    }
    return similar.size() == 1 ? similar.get(0) : written;
  }
}
