package io.primacy.election.internal.admin;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A key below {@code primacy.election} as Primacy or a store declares it. {@code
 * ZooKeeper.Client.zookeeper.sasl.Client} is declared as {@code
 * zookeeper.client.zookeeper.sasl.Client}: the name of a library's option keeps its case.
 *
 * @param key relative to {@code primacy.election}, with any list index
 */
public record DeclaredKey(String key, Setting<?> setting) {

  private static final String MOVE_FROM = "move-from.";

  /**
   * Finds a key in any letter case.
   *
   * @param stores called only for a key that is not general, because the search takes time
   */
  public static Optional<DeclaredKey> find(String key, Supplier<List<ElectionProvider>> stores) {
    String move = begins(key, MOVE_FROM) ? MOVE_FROM : "";
    return among(key, move, GeneralSettings.ALL)
        .or(() ->
            stores.get().stream()
                .filter(store -> begins(key, move + store.name() + "."))
                .flatMap(store -> among(key, move + store.name() + ".", store.settings()).stream())
                .max(exactFirst(key)));
  }

  private static Optional<DeclaredKey> among(String key, String prefix, List<Setting<?>> settings) {
    return settings.stream()
        .flatMap(setting -> match(key, prefix + setting.name(), setting).stream())
        .max(exactFirst(key));
  }

  /* Two stores, or two settings, may differ only in case. */
  private static Comparator<DeclaredKey> exactFirst(String key) {
    return Comparator.comparing(found -> found.key.equals(key));
  }

  private static Optional<DeclaredKey> match(String key, String name, Setting<?> setting) {
    return Optional.of(key)
        .filter(_ -> begins(key, name))
        .map(_ -> key.substring(name.length()))
        .filter(rest -> rest.matches(setting.isPassThrough() ? "\\..+" : "(\\[\\d+])?"))
        .map(rest -> new DeclaredKey(name + rest, setting));
  }

  private static boolean begins(String key, String prefix) {
    return key.regionMatches(/* ignoreCase= */ true, 0, prefix, 0, prefix.length());
  }
}
