package io.primacy.election.node.run;

import io.primacy.election.Elections;
import io.primacy.election.node.config.CandidacyConfig;
import io.primacy.election.node.config.ConfigSnapshot;
import io.primacy.election.node.config.ExecConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.config.WatchdogConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A node within a test, which no file describes and which leads without doing anything. */
final class InProcess {

  private static final WatchdogConfig UNWATCHED =
      new WatchdogConfig(
          Duration.ofSeconds(1),
          Duration.ofMinutes(1),
          new WatchdogConfig.Restarts(
              Duration.ofSeconds(1), Duration.ofMinutes(1), 5, Duration.ofMinutes(10)),
          Optional.empty());

  private InProcess() {}

  static NodeConfig config(
      Elections elections, List<CandidacyConfig> stands, Optional<DatabaseConfig> database) {
    return new NodeConfig(
        elections.config(),
        stands,
        List.of(),
        database,
        LifecycleSettings.defaults(elections.config().timing().drainLimit()),
        UNWATCHED,
        Optional.empty(),
        Optional.empty(),
        ExecConfig.defaultsFor(elections.config().timing().lease()),
        ConfigSnapshot.empty());
  }

  /** The elections are closed by the test, in virtual time. */
  static ElectionService node(
      Elections elections,
      List<CandidacyConfig> stands,
      Optional<DatabaseConfig> database,
      Set<NamedCheck> checks,
      EventSink events,
      Environment environment) {
    ElectionService.Builder node =
        ElectionService.builder(elections)
            .environment(environment)
            .extension(new EventReporter(elections, events));
    stands.forEach(stand -> node.candidate(stand.election(), stand.candidacy()));
    checks.forEach(node::healthCheck);
    database.ifPresent(node::database);
    return node.build();
  }
}
