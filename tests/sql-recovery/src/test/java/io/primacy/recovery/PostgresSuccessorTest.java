package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.ELECTION;
import static io.primacy.recovery.CheckedNodes.OPERATOR;
import static io.primacy.recovery.CheckedNodes.get;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.HeldLock;
import io.primacy.election.Leadership;
import io.primacy.postgres.PostgresServer;
import io.primacy.recovery.CheckedNodes.Node;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary with two standbys, of which commits wait for one. */
final class PostgresSuccessorTest extends SuccessorScenarios {

  private static final String STANDBYS = "ANY 1 (walreceiver)"; // The default name of both.

  private Server other;

  @Override
  void startServers() throws Exception {
    primary = closing(new Postgres(PostgresServer.start()));
    successor = closing(primary.replica());
    other = closing(primary.replica());
    primary.sql("ALTER SYSTEM SET synchronous_standby_names = '" + STANDBYS + "'");
    primary.sql("SELECT pg_reload_conf()");
    await("commits wait")
        .until(() -> primary.sql("SHOW synchronous_standby_names").equals(STANDBYS));
  }

  @Override
  long versionsPerMilli() {
    return 100;
  }

  @Override
  void copy() throws Exception {
    successor.catchUp(primary);
    successor.stopReplication();
  }

  @Override
  void failOver() throws Exception {
    primary.crash();
    successor.promote();
  }

  @Test
  @Tag("soak")
  void theLeaderAndItsLockSurviveThePromotionOfTheSynchronousStandby() throws Exception {
    other.crash();
    Duration lease = Duration.ofSeconds(15);
    try (CheckedNodes patient = new CheckedNodes("postgres", lease, directory.resolve("patient"))) {
      String both = primary.url(primary.address(), successor.address());
      patient.start("n1", both);
      patient.start("n2", both);
      Node leader = patient.awaitAll();
      Leadership leadership = leader.held().orElseThrow();
      HeldLock lock = lock(leader);

      failOver();
      CheckedNodes.pass(lease.plusSeconds(1));

      assertThat(leadership.isHeld()).isTrue();
      assertThat(lock.isHeld()).isTrue();
      assertThat(get(leader.election().jobs(Set.of("pay")).refresh())).isEmpty();
      assertThat(successor.sql("SELECT version FROM primacy.record WHERE path = 'raised'"))
          .isEqualTo("1");
      patient.changeLeader();
      assertThat(patient.lastToken()).isGreaterThan(leadership.token().value() + 100_000);
    }
  }

  @Test
  @Tag("soak")
  void manualWaitsEvenIfACommandWithDefaultSettingsWritesFirst() throws Exception {
    leadOnce();
    copy();
    failOver();
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("operator")
            .provider("postgres")
            .lease(RecoveryScenarios.LEASE)
            .set("election.postgres.url", url(successor))
            .set("election.postgres.user", "primacy")
            .build();
    try (Elections command = Elections.open(config.asClientOnly())) {
      get(
          command
              .operations()
              .set(ELECTION, Directive.drain("creator", OPERATOR, command.wallMillis())));

      cluster.start("n1", url(successor), "recovery", "manual").awaitReport("manual");
      cluster.requireNoNewLeader();

      get(command.operations().accept(OPERATOR, false));
    }
    cluster.awaitAll();
  }

  @Test
  @Tag("soak")
  void withoutTheGrantForTheSequenceNobodyLeadsUntilItIsGiven() throws Exception {
    leadOnce();
    primary.sql(
        """
        CREATE ROLE node LOGIN;
        GRANT USAGE ON SCHEMA primacy TO node;
        GRANT SELECT, INSERT, UPDATE ON primacy.record TO node;
        GRANT SELECT, UPDATE ON primacy.server TO node;
        GRANT SELECT, USAGE ON SEQUENCE primacy.version TO node;
        """);
    copy();
    failOver();

    Node node = cluster.start("n1", url(successor), "user", "node");
    String grant = "GRANT UPDATE ON SEQUENCE primacy.version TO node;";
    await("the refusal").until(() -> node.elections.session().refusal().orElse("").contains(grant));
    cluster.requireNoNewLeader();

    successor.sql(grant);
    cluster.awaitAll();
  }
}
