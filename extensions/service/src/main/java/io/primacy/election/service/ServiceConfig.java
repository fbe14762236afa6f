package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.service.internal.config.CandidacyReader;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.spi.ElectionProvider;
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

  private final ServiceConfigReader.Result parsed;

  ServiceConfig(Map<?, ?> settings, @Nullable ElectionProvider store, Set<String> variables) {
    Source source = ApplicationSettings.read(settings, store, new HostVariables(variables));
    parsed = ServiceConfigReader.read(source, store);
  }

  /**
   * Reads the sections {@code election}, {@code elections}, {@code health}, {@code database} and
   * {@code lifecycle} of {@code primacy}. Does not contact the store. The last three take effect
   * only through {@link ElectionService.Builder#configure}, and {@code elections} also through
   * {@link #candidacy}. A campaign without them throws.
   *
   * @param settings flat keys, as in {@link java.util.Properties}, or the nested maps and lists of
   *     a HOCON, YAML or JSON parser. Keys may be in any letter case. Keys outside {@code primacy}
   *     are ignored, unless they are settings that lack this prefix. Also ignored are keys outside
   *     these sections that a framework has made from environment variables, such as {@code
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
    Source source = source(settings);
    Map<String, Candidacy> candidacies = CandidacyReader.read(source.primacy());
    source.problems().throwIfAny();
    return candidacies;
  }

  /**
   * Returns the valid names in {@code primacy.elections}, without checking the other settings. A
   * dependency injector can bind these, so that a wrong priority does not also look like a missing
   * election.
   *
   * @throws ConfigurationException if the settings are too large, or nested too deeply
   */
  public static List<String> electionNames(Map<?, ?> settings) {
    return List.copyOf(CandidacyReader.read(source(settings).primacy()).keySet());
  }

  private static Source source(Map<?, ?> settings) {
    return ApplicationSettings.read(settings, null, new HostVariables(System.getenv().keySet()));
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
    Candidacy candidacy = candidacies().get(election);
    if (candidacy == null) {
      throw new ConfigurationException(
          List.of(
              "primacy.elections lists %s, but not '%s'. Add it there, or correct the name."
                  .formatted(candidacies().keySet(), election)));
    }
    return candidacy;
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
