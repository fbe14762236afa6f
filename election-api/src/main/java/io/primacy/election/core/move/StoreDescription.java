package io.primacy.election.core.move;

import io.primacy.election.ElectionsConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes a store for messages. The description is logged, and saved in the other store of a
 * move, so it must not contain secrets.
 */
public final class StoreDescription {

  /** Captures only the hosts and the database name, because the rest of a URL can hold secrets. */
  private static final Pattern PLAIN_URL =
      Pattern.compile("[\\w:-]+//([\\w.:,\\[\\]-]+(?:/[\\w.-]*)?)(?:\\?[^@]*)?");

  private static final Set<String> PLACES = Set.of("schema", "root", "cluster", "namespace");

  private StoreDescription() {}

  /** Describes where a node holds its elections, so that operators can compare their nodes. */
  public static String ofNode(ElectionsConfig config) {
    return "Store %s%s, node %s, lease %s"
        .formatted(
            of(config) + placeInStore(config),
            config.moveFrom().map(old -> ", moving from " + of(old)).orElse(""),
            config.node() + (config.takesFreeName() ? "-N (the first free number)" : ""),
            config.shortestLease().map(shortest -> text(shortest) + " to ").orElse("")
                + text(config.timing().lease()));
  }

  /* The settings that separate installations within one store, unless they have their defaults. */
  private static String placeInStore(ElectionsConfig config) {
    return config.provider().settings().stream()
        .filter(setting -> PLACES.contains(setting.name()) && !setting.isSecret())
        .flatMap(setting ->
            config.settings().find(setting).stream()
                .filter(value -> !value.equals(setting.defaultValue().orElse(null)))
                .map(value -> ", %s.%s %s".formatted(config.provider().name(), setting, value)))
        .collect(Collectors.joining());
  }

  private static String text(Duration lease) {
    return lease.toMillisPart() == 0 ? lease.toSeconds() + "s" : lease.toMillis() + "ms";
  }

  static String of(ElectionsConfig config) {
    String servers = String.join(",", new TreeSet<>(config.provider().servers(config.settings())));
    Optional<String> address =
        servers.isEmpty() ? url(config).flatMap(StoreDescription::addressIn) : Optional.of(servers);
    return "%s (%snamespace %s)"
        .formatted(
            config.provider().name(),
            address.map(text -> text + ", ").orElse(""),
            config.namespace());
  }

  /* A database provider lists no servers, so only its URL identifies the store. */
  private static Optional<String> url(ElectionsConfig config) {
    return config.provider().settings().stream()
        .filter(setting -> setting.name().equals("url") && !setting.isSecret())
        .findFirst()
        .flatMap(setting -> config.settings().find(setting).map(String::valueOf));
  }

  static Optional<String> addressIn(String url) {
    Matcher parts = PLAIN_URL.matcher(url);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }
}
