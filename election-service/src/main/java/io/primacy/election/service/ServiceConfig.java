package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.health.CheckConfig;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.internal.config.ByteOrderMark;
import io.primacy.election.service.internal.config.MisplacedKeys;
import io.primacy.election.spi.ElectionProvider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An application's store, candidacies, health checks, database and lifecycle limits, read from the
 * same settings as those of a standalone node. Immutable.
 *
 * <pre>
 * primacy.election.namespace = payments
 * primacy.election.provider = zookeeper
 * primacy.election.zookeeper.connect = zk1:2181,zk2:2181,zk3:2181
 * primacy.elections[0].name = ledger
 * primacy.elections[0].failback.hold-off = 30s
 * primacy.health.checks.disk.type = disk
 * primacy.health.checks.disk.directory = /var/lib/ledger
 * # The other machine changes only these two.
 * primacy.election.node = big
 * primacy.elections[0].priority = 10
 * </pre>
 *
 * <pre>{@code
 * ServiceConfig config = ServiceConfig.parse(properties);
 * ElectionService service =
 *     ElectionService.builder(Elections.open(config.elections()))
 *         .configure(config)
 *         .components("ledger", bookkeeper)
 *         .build();
 * service.start();
 * }</pre>
 */
public final class ServiceConfig {

  private static final Logger LOG = System.getLogger(ServiceConfig.class.getName());

  private final ServiceConfigReader.Result parsed;

  /** The candidacies, including any whose key is hidden by a byte-order mark at its start. */
  private final Map<String, Candidacy> candidaciesWithHidden;

  ServiceConfig(Map<?, ?> settings, @Nullable ElectionProvider store, Set<String> variables) {
    ByteOrderMark given = new ByteOrderMark(settings);
    HostVariables host = new HostVariables(variables);
    host.warnings(given.all().keySet()).forEach(ServiceConfig::warn);
    MisplacedKeys.find(
        MisplacedKeys.flatten(given.all()),
        () -> store == null ? Elections.providers() : List.of(store),
        (key, meant, message) -> warn(message));
    parsed =
        given.read(
            values -> new ServiceConfigReader(host.removeFrom(values)).read(store),
            key -> warn(ByteOrderMark.warning(key)));
    parsed.warnings().forEach(ServiceConfig::warn);
    candidaciesWithHidden = new ServiceConfigReader(given.all()).candidaciesWithoutThrowing();
  }

  private static void warn(String message) {
    LOG.log(Level.WARNING, "{0}", message);
  }

  /**
   * Reads the sections {@code election}, {@code elections}, {@code health}, {@code database} and
   * {@code lifecycle} of {@code primacy}. Does not contact the store. The last three take effect
   * only through {@link ElectionService.Builder#configure}, and {@code elections} also through
   * {@link #candidacy}. A node that campaigns without them logs a warning.
   *
   * @param settings flat keys, as in {@link java.util.Properties}, or the nested maps and lists of
   *     a HOCON, YAML or JSON parser. Keys outside {@code primacy} are ignored, and so are keys
   *     outside these sections that a framework has made from environment variables, such as {@code
   *     PRIMACY_OPTS}
   * @throws ConfigurationException listing all problems
   */
  public static ServiceConfig parse(Map<?, ?> settings) {
    return new ServiceConfig(settings, null, System.getenv().keySet());
  }

  /**
   * Reads the settings as {@link #parse(Map)} does, with a store that replaces the configured one.
   * The compatibility kit's simulated store also replaces {@code move-from}, so that a test
   * contacts no real store.
   */
  public static ServiceConfig parse(Map<?, ?> settings, ElectionProvider store) {
    return new ServiceConfig(settings, requireNonNull(store, "store"), System.getenv().keySet());
  }

  /**
   * Reads only {@code primacy.elections}, for an application that builds its own {@link
   * ElectionsConfig}.
   *
   * @param settings as for {@link #parse(Map)}
   * @return as {@link #candidacies}
   * @throws ConfigurationException listing all problems
   */
  public static Map<String, Candidacy> parseCandidacies(Map<?, ?> settings) {
    return new ByteOrderMark(settings)
        .read(
            values -> new ServiceConfigReader(values).candidacies(),
            key -> {
              if (key.startsWith("primacy.elections")) {
                warn(ByteOrderMark.warning(key));
              }
            });
  }

  /**
   * Returns the valid names in {@code primacy.elections}, without checking the other settings. A
   * dependency injector can bind these, so that a wrong priority does not also look like a missing
   * election.
   *
   * @throws ConfigurationException if a value is null, or is set twice
   */
  public static List<String> electionNames(Map<?, ?> settings) {
    return List.copyOf(
        new ServiceConfigReader(new ByteOrderMark(settings).all())
            .candidaciesWithoutThrowing()
            .keySet());
  }

  /** Returns the node, namespace, store and timing, for {@link Elections#open}. */
  public ElectionsConfig elections() {
    return parsed.elections();
  }

  /**
   * Returns the candidacies by election, in the configured order. A witness or an observer has
   * none.
   */
  public Map<String, Candidacy> candidacies() {
    return parsed.candidacies();
  }

  /**
   * Returns the candidacy in one election.
   *
   * @throws ConfigurationException if {@code primacy.elections} does not list it
   */
  public Candidacy candidacy(String election) {
    Candidacy candidacy = findRequiredCandidacy(election);
    if (candidacy == null) {
      throw new ConfigurationException(
          List.of(
              "primacy.elections lists %s, but not '%s'. Add it there, or correct the name."
                  .formatted(candidacies().keySet(), election)));
    }
    return candidacy;
  }

  /**
   * Returns the candidacy in an election without which the application cannot start, even if a
   * byte-order mark hides its key. Returns null if there is none.
   */
  @Nullable Candidacy findRequiredCandidacy(String election) {
    return candidacies().getOrDefault(election, candidaciesWithHidden.get(election));
  }

  List<CheckConfig> checks() {
    return parsed.checks();
  }

  Optional<DatabaseConfig> database() {
    return parsed.database();
  }

  /**
   * Returns the configured limits. A stop limit that equals the configured drain limit is replaced
   * by the given drain limit, which the application may have changed in code.
   */
  Optional<LifecycleSettings> lifecycle(Duration drainLimit) {
    return parsed
        .lifecycle()
        .map(limits ->
            limits.stopLimit().equals(elections().timing().drainLimit())
                ? new LifecycleSettings(limits.startLimit(), drainLimit, limits.whenStuck())
                : limits);
  }
}
