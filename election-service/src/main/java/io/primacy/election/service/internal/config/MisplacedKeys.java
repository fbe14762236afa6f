package io.primacy.election.service.internal.config;

import io.primacy.election.internal.GeneralSettings;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Excerpt;
import io.primacy.election.spi.Nearest;
import io.primacy.election.spi.Setting;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys in an application's configuration that look like Primacy's settings but lack the right
 * prefix, such as {@code election.namespace}. Such keys are reported but never applied, because
 * nodes of older releases ignore them, and all nodes must agree.
 */
public final class MisplacedKeys {

  static final String CAUTION =
      " If that changes the namespace, an election or the store, stop all nodes first.";

  private static final int MAX_DEPTH = 8;

  /*
   * Matches Primacy's keys outside the section "election". Leaves out keys that many applications
   * have themselves, such as database.type and http.port.
   */
  private static final Pattern OTHER_SECTIONS =
      Pattern.compile(
          "elections(\\[\\d+]|\\.\\d+)\\.(name|priority|eligible|attributes\\..+|failback\\.(hold-off|moves-per-hour))"
              + "|health\\.checks\\.[^.]+\\.(type|every|fall|rise|elections)"
              + "|database\\.(boost|fall|rise|elections|servers\\.[^.]+\\.(url|near))"
              + "|lifecycle\\.(start-limit|stop-limit|when-stuck)");

  /** Receives a misplaced key, the key that was probably meant, and what to do. */
  public interface Listener {
    void found(String key, String intended, String message);
  }

  private MisplacedKeys() {}

  /**
   * Reports each misplaced key, unless the right key has the same value.
   *
   * @param values from {@link #flatten}
   */
  public static void find(
      Map<String, ?> values, Supplier<List<ElectionProvider>> stores, Listener listener) {
    values.forEach((key, value) ->
        intendedKey(key, stores)
            .filter(intended -> !Objects.equals(value, values.get(intended)))
            .ifPresent(intended -> listener.found(key, intended, warning(key, intended))));
  }

  public static String warning(String key, String intended) {
    return Excerpt.of(key)
        + " has no effect on Primacy. Write "
        + Excerpt.of(intended)
        + "."
        + CAUTION;
  }

  /** Returns the correct key for a Primacy setting whose prefix is missing, misspelt or nested. */
  public static Optional<String> intendedKey(String key, Supplier<List<ElectionProvider>> stores) {
    String[] parts = key.split("\\.", 2);
    boolean isMisspelt = Nearest.to(parts[0], List.of(FlatSettings.ROOT)).isPresent();
    String bare = isMisspelt ? parts[parts.length - 1] : key.replaceFirst("^.*\\.primacy\\.", "");
    return !parts[0].equals(FlatSettings.ROOT) && isPrimacyKey(Section.withoutIndex(bare), stores)
        ? Optional.of("primacy." + bare)
        : Optional.empty();
  }

  private static boolean isPrimacyKey(String key, Supplier<List<ElectionProvider>> stores) {
    if (!key.startsWith("election.")) {
      return key.equals("elections") || OTHER_SECTIONS.matcher(key).matches();
    }
    String name = key.replaceFirst("election\\.(move-from\\.)?", "");
    return declares("", GeneralSettings.ALL, name)
        || stores.get().stream()
            .anyMatch(store ->
                name.startsWith(store.name() + ".")
                    && declares(store.name() + ".", store.settings(), name));
  }

  private static boolean declares(String prefix, List<Setting<?>> settings, String name) {
    return settings.stream()
        .anyMatch(each ->
            each.isPassThrough()
                ? name.startsWith(prefix + each.name() + ".")
                : name.equals(prefix + each.name()));
  }

  /**
   * Returns all values by their full keys. Unlike {@link FlatSettings}, this tolerates nulls and
   * cycles, which the application's own settings may contain.
   */
  public static Map<String, Object> flatten(Map<String, ?> settings) {
    Map<String, Object> values = new TreeMap<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    // Primacy's section goes first, because a map that occurs twice is visited only once.
    flatten(FlatSettings.ROOT, settings.get(FlatSettings.ROOT), 0, seen, values);
    settings.forEach((key, value) -> flatten(key, value, 0, seen, values));
    return values;
  }

  private static void flatten(
      String key, @Nullable Object value, int depth, Set<Object> seen, Map<String, Object> values) {
    if (value == null || depth > MAX_DEPTH || seen.contains(value)) {
      return;
    }
    if (value instanceof Map<?, ?> map) {
      seen.add(map);
      map.forEach((name, inner) -> flatten(key + "." + name, inner, depth + 1, seen, values));
    } else if (value instanceof List<?> list) {
      seen.add(list);
      for (int i = 0; i < list.size(); i++) {
        flatten(key + "[" + i + "]", list.get(i), depth + 1, seen, values);
      }
    } else {
      values.put(key, value);
    }
  }
}
