package io.primacy.election.node.config;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Providers;
import io.primacy.election.Timing;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.service.internal.config.CandidacyReader;
import io.primacy.election.service.internal.config.ElectionSection;
import io.primacy.election.service.internal.config.HealthSections;
import io.primacy.election.service.internal.config.LifecycleSection;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.spi.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the configuration file of a node or a witness, one section after the other. */
final class NodeConfigReader {

  /** The prefix of the old store's keys below {@code primacy.election}, during a move. */
  static final String MOVE_FROM = "move-from.";

  private static final String ELECTION = "election";
  private static final String ELECTIONS = "elections";
  private static final String HEALTH = "health";
  private static final String DATABASE = "database";
  private static final String LIFECYCLE = "lifecycle";
  private static final String WATCHDOG = "watchdog";
  private static final String HTTP = "http";
  private static final String STATISTICS = "statistics";
  private static final String EXEC = "exec";

  /** Sections that a witness cannot have. */
  private static final List<String> NODE_SECTIONS =
      List.of(ELECTIONS, HEALTH, DATABASE, LIFECYCLE, WATCHDOG, STATISTICS, EXEC);

  /** Sections that can change while the node runs, see {@link ConfigChange}. */
  private static final Set<String> RELOADABLE_SECTIONS = Set.of(ELECTIONS, LIFECYCLE);

  private final Path file;
  private final Providers providers;
  private final Map<String, String> keys = new TreeMap<>();

  NodeConfigReader(Path file) {
    this(file, InstalledBackends.providers());
  }

  /**
   * @param providers the stores that the file can name
   */
  NodeConfigReader(Path file, Providers providers) {
    this.file = file;
    this.providers = providers;
  }

  NodeConfig read() {
    return read(ConfigFile.ofNode(file, providers), /* forCommands= */ false);
  }

  /** Reads a file in which the node and the elections are optional. */
  CommandConfig readForCommands() {
    NodeConfig parsed = read(ConfigFile.forCommand(file, providers), /* forCommands= */ true);
    return new CommandConfig(keys, providers, parsed.elections(), Optional.of(parsed));
  }

  private NodeConfig read(Source source, boolean forCommands) {
    Section primacy = rootSection(source);
    Optional<ElectionsConfig> elections = readElectionSection(source, primacy, forCommands);
    Map<String, Candidacy> listed = CandidacyReader.read(primacy);
    if (!forCommands && CandidacyReader.isEmpty(primacy)) {
      reportMissingElections(primacy);
    }
    List<CandidacyConfig> candidacies = new ArrayList<>();
    listed.forEach((name, candidacy) -> candidacies.add(new CandidacyConfig(name, candidacy)));
    HealthSections health = new HealthSections(primacy, listed, !forCommands);
    List<CheckConfig> checks = health.checks();
    Optional<DatabaseConfig> database = health.database();
    Optional<Timing> timing = elections.map(ElectionsConfig::timing);
    LifecycleSettings lifecycle = LifecycleSection.read(primacy, timing);
    // If the election section is invalid, a long placeholder lease avoids follow-up errors.
    Duration lease = timing.map(Timing::lease).orElse(Duration.ofDays(1));
    WatchdogConfig watchdog = WatchdogConfig.read(primacy, lease);
    Optional<HttpConfig> http = HttpConfig.read(primacy);
    Optional<Path> statistics = statistics(primacy);
    ExecConfig exec = ExecConfig.read(primacy, lease, health);
    source.problems().throwIfAny();
    ElectionsConfig parsed = elections.orElseThrow();
    ConfigSnapshot snapshot =
        ConfigSnapshot.of(file, primacy, RELOADABLE_SECTIONS, parsed.provider());
    return new NodeConfig(
        parsed,
        candidacies,
        checks,
        database,
        lifecycle,
        watchdog,
        http,
        statistics,
        exec,
        snapshot);
  }

  private void reportMissingElections(Section primacy) {
    String form =
        ConfigFile.isProperties(file)
            ? "write, for example, primacy.elections = ledger."
            : "write a list, for example [ { name = ledger, priority = 10 } ].";
    String missing = primacy.has(ELECTIONS) ? "" : " is missing (the elections of this node)";
    primacy.report("primacy.elections", "primacy.elections" + missing + ": " + form);
  }

  /** Returns the configuration of a node without a file, with defaults for all other sections. */
  static NodeConfig withDefaults(ElectionsConfig elections, String election) {
    Section empty = Section.empty();
    Timing timing = elections.timing();
    return new NodeConfig(
        elections,
        List.of(new CandidacyConfig(election, Candidacy.plain())),
        List.of(),
        Optional.empty(),
        LifecycleSection.read(empty, Optional.of(timing)),
        WatchdogConfig.read(empty, timing.lease()),
        Optional.empty(),
        Optional.empty(),
        ExecConfig.defaultsFor(timing.lease()),
        ConfigSnapshot.empty());
  }

  WitnessConfig readAsWitness() {
    Source source = ConfigFile.ofNode(file, providers);
    Section primacy = rootSection(source);
    Optional<ElectionsConfig> elections =
        readElectionSection(source, primacy, /* forCommands= */ false);
    for (String section : NODE_SECTIONS) {
      if (primacy.has(section)) {
        primacy.problem(
            section,
            "primacy."
                + section
                + ": a witness votes and is never a candidate. Leave it out, or start a node with"
                + " 'primacy run --config FILE'.");
      }
    }
    Optional<ElectionsConfig> store = elections.flatMap(both -> storeOfWitness(primacy, both));
    Optional<HttpConfig> http = HttpConfig.read(primacy);
    source.problems().throwIfAny();
    return new WitnessConfig(store.orElseThrow(), http);
  }

  /*
   * Returns the one store in which the witness votes. A witness takes no part in a move, but it may
   * share a file with the nodes, which do.
   */
  private Optional<ElectionsConfig> storeOfWitness(Section primacy, ElectionsConfig config) {
    if (config.moveFrom().isEmpty()) {
      return Optional.of(config);
    }
    Map<String, String> newStoreKeys = new TreeMap<>(keys);
    newStoreKeys.keySet().removeIf(key -> key.startsWith(ELECTION + "." + MOVE_FROM));
    List<ElectionsConfig> stores =
        Stream.of(config.moveFrom().get(), ElectionsConfig.parse(newStoreKeys, providers))
            .filter(CommandConfig::isVoter)
            .toList();
    if (stores.size() == 1) {
      return Optional.of(stores.get(0));
    }
    primacy
        .section(ELECTION, "")
        .problem(
            "move-from",
            "primacy.election.move-from: a witness votes in one store, but "
                + config.node()
                + (stores.isEmpty()
                    ? " is a member of neither. Correct its name or the members."
                    : " is a member of both. Start one witness for each store, with a file that has only that store."));
    return Optional.empty();
  }

  private static Section rootSection(Source source) {
    Section primacy = source.primacy();
    List<String> known = new ArrayList<>(List.of(ELECTION, HTTP));
    known.addAll(NODE_SECTIONS);
    primacy.refuseUnknownKeys(known);
    return primacy;
  }

  private Optional<ElectionsConfig> readElectionSection(
      Source source, Section primacy, boolean forCommands) {
    return ElectionSection.read(
        source,
        primacy,
        found -> {
          keys.putAll(found);
          return forCommands
              ? CommandConfig.parse(keys, providers)
              : ElectionsConfig.parse(keys, providers);
        });
  }

  private static final Setting<Path> STATISTICS_FILE =
      Setting.of(
          "file",
          "the file for the statistics about renewals and pauses",
          "write a path",
          NodeConfigReader::path);

  private static Path path(String text) {
    Section.require(!text.isEmpty(), "write a path");
    return Path.of(text);
  }

  private static Optional<Path> statistics(Section primacy) {
    return primacy
        .find(STATISTICS, "for example { file = /var/lib/primacy/n1.statistics }")
        .flatMap(section -> section.read(List.of(STATISTICS_FILE)))
        .map(settings -> settings.get(STATISTICS_FILE));
  }
}
