package io.primacy.election.service;

import static io.primacy.election.service.FlatSettings.ROOT;
import static io.primacy.election.service.FlatSettings.isIn;
import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An application's store and candidacies, read from the same settings as those of a standalone
 * node. Immutable.
 *
 * <pre>
 * primacy.election.node = big
 * primacy.election.provider = zookeeper
 * primacy.election.zookeeper.connect = zk1:2181,zk2:2181,zk3:2181
 * primacy.elections[0].name = ledger
 * primacy.elections[0].priority = 10
 * primacy.elections[0].failback.hold-off = 30s
 * </pre>
 *
 * <pre>{@code
 * ServiceConfig config = ServiceConfig.parse(properties);
 * Elections elections = Elections.open(config.elections());
 * elections.election("ledger").campaign(config.candidacy("ledger"), contender);
 * }</pre>
 */
public final class ServiceConfig {

  private static final String ELECTION = "primacy.election";

  /** The name of the kit's store, on which this module cannot depend. */
  private static final String SIMULATED = "simulated";

  private final ElectionsConfig elections;
  private final Map<String, Candidacy> candidacies;

  private ServiceConfig(ElectionsConfig elections, Map<String, Candidacy> candidacies) {
    this.elections = elections;
    this.candidacies = candidacies;
  }

  /**
   * Reads {@code primacy.election} and {@code primacy.elections}. Does not contact the store.
   *
   * @param settings flat keys, as in {@link java.util.Properties}, or the nested maps and lists of
   *     a HOCON, YAML or JSON parser. Keys outside {@code primacy} are ignored
   * @throws ConfigurationException listing all problems
   */
  public static ServiceConfig parse(Map<?, ?> settings) {
    return read(FlatSettings.of(settings), null);
  }

  /**
   * Reads the settings as {@link #parse(Map)} does, with a store that replaces the configured one.
   * The kit's simulated store also replaces {@code move-from}, so that a test contacts no real
   * store.
   */
  public static ServiceConfig parse(Map<?, ?> settings, ElectionProvider store) {
    return read(FlatSettings.of(settings), requireNonNull(store, "store"));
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
    return new CandidacyReader(FlatSettings.of(settings)).candidacies();
  }

  /**
   * The valid names in {@code primacy.elections}, without checking the other settings. A dependency
   * injector can bind these, so that a wrong priority does not also look like a missing election.
   *
   * @throws ConfigurationException if a value is null, or is set twice
   */
  public static List<String> electionNames(Map<?, ?> settings) {
    return new CandidacyReader(FlatSettings.of(settings)).names();
  }

  /** The node, namespace, store and timing, for {@link Elections#open}. */
  public ElectionsConfig elections() {
    return elections;
  }

  /** The candidacies by election, in the configured order. A witness or an observer has none. */
  public Map<String, Candidacy> candidacies() {
    return candidacies;
  }

  /**
   * The candidacy in one election.
   *
   * @throws ConfigurationException if {@code primacy.elections} does not list it
   */
  public Candidacy candidacy(String election) {
    Candidacy candidacy = candidacies.get(election);
    if (candidacy == null) {
      throw new ConfigurationException(
          List.of(
              "primacy.elections lists %s, but not '%s'. Add it there, or correct the name."
                  .formatted(candidacies.keySet(), election)));
    }
    return candidacy;
  }

  private static ServiceConfig read(FlatSettings settings, @Nullable ElectionProvider store) {
    List<Problem> problems = new ArrayList<>();
    for (String key : settings.section(ROOT).keySet()) {
      if (!isIn(ELECTION, key) && !isIn(CandidacyReader.KEY, key)) {
        problems.add(
            new Problem(
                key,
                Excerpt.of(key)
                    + " is not a setting of an application. Only primacy.election and"
                    + " primacy.elections are read; set up everything else in code."));
      }
    }
    Optional<ElectionsConfig> elections = collect(() -> readElection(settings, store), problems);
    Optional<Map<String, Candidacy>> candidacies =
        collect(new CandidacyReader(settings)::candidacies, problems);
    elections.ifPresent(config -> requireQuotes(settings, ELECTION, config, problems));
    elections
        .flatMap(ElectionsConfig::moveFrom)
        .ifPresent(old -> requireQuotes(settings, ELECTION + ".move-from", old, problems));
    if (!problems.isEmpty()) {
      throw ConfigurationException.of(problems);
    }
    return new ServiceConfig(elections.orElseThrow(), candidacies.orElseThrow());
  }

  private static <T> Optional<T> collect(Supplier<T> reader, List<Problem> problems) {
    try {
      return Optional.of(reader.get());
    } catch (ConfigurationException e) {
      problems.addAll(e.details());
      return Optional.empty();
    }
  }

  private static ElectionsConfig readElection(
      FlatSettings settings, @Nullable ElectionProvider store) {
    Map<String, String> values = settings.section(ELECTION);
    if (store != null) {
      dropReplacedStores(values, store);
    }
    ElectionsConfig.Builder builder = ElectionsConfig.builder();
    values.forEach((key, value) -> builder.set(key.substring(ROOT.length() + 1), value));
    try {
      return (store == null ? builder : builder.provider(store)).build();
    } catch (ConfigurationException e) {
      throw ConfigurationException.of(
          e.details().stream()
              .map(problem -> new Problem(withRoot(problem.key()), withRoot(problem.sentence())))
              .toList());
    }
  }

  /* A replaced store need not be on the class path, so its settings cannot be checked. */
  private static void dropReplacedStores(Map<String, String> values, ElectionProvider store) {
    String configured = values.getOrDefault(ELECTION + ".provider", store.name()).strip();
    if (!configured.equals(store.name())) {
      values.keySet().removeIf(key -> isIn(ELECTION + "." + configured, key));
    }
    if (store.name().equals(SIMULATED)) {
      values.keySet().removeIf(key -> isIn(ELECTION + ".move-from", key));
    }
  }

  private static String withRoot(String text) {
    return text.replaceAll("(?<![\\w.-])election\\.(?=\\w)", ELECTION + ".");
  }

  /* A parser turns the password 0815 into 815, and the failed login would not say why. */
  private static void requireQuotes(
      FlatSettings settings, String section, ElectionsConfig config, List<Problem> problems) {
    config.provider().settings().stream()
        .filter(setting -> setting.isVerbatim())
        .map(setting -> section + "." + config.provider().name() + "." + setting.name())
        .filter(settings::wasConverted)
        .forEach(
            key -> problems.add(new Problem(key, key + " must be a string. Put it in quotes.")));
  }
}
