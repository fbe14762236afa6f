package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.LastRecovery;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.recovery.CheckedNodes.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A new server that looks as if it had every commit. {@link CheckedNodes} checks that tokens rise.
 */
@Tag("service")
abstract class SuccessorScenarios {

  @TempDir Path directory;

  Server primary;
  Server successor;
  CheckedNodes cluster;
  final List<AutoCloseable> resources = new ArrayList<>();

  /** Starts the primary and its successor. */
  abstract void startServers() throws Exception;

  /** Gives the successor what the primary contains now, and nothing later. */
  abstract void copy() throws Exception;

  /** Stops the primary, and lets the successor accept writes. */
  abstract void failOver() throws Exception;

  abstract long versionsPerMilli();

  @BeforeEach
  final void start() throws Exception {
    startServers();
    cluster =
        new CheckedNodes(primary.store(), RecoveryScenarios.LEASE, directory.resolve("history"));
  }

  @AfterEach
  final void stop() throws Exception {
    try {
      cluster.close();
    } finally {
      for (AutoCloseable each : resources) {
        each.close();
      }
    }
  }

  @Test
  final void nodesThatStartTogetherAfterAnUnwitnessedLossRepeatNoToken() throws Exception {
    leadOnce();
    copy();
    Node lost = cluster.start("n1", url(primary));
    leadAgain();
    long lockToken = lock(lost).token("coin").value();
    cluster.stopNodes();
    long before = cluster.lastToken();
    failOver();

    for (int i = 1; i <= 4; i++) {
      cluster.start("n" + i, url(successor));
    }

    Node leader = cluster.awaitAll();
    assertThat(cluster.lastToken()).isGreaterThan(before);
    assertThat(lock(leader).token("coin").value()).isGreaterThan(lockToken);
    assertThat(get(leader.elections.operations().lastRecovery())).isEmpty();
  }

  @Test
  @Tag("soak")
  final void aWitnessThatArrivesAfterTheRaiseForcesARecovery() throws Exception {
    TcpProxy toSuccessor = closing(new TcpProxy(successor.port()));
    toSuccessor.dropAll();
    cluster.start("n1", primary.url(primary.address(), toSuccessor.connect()));
    cluster.awaitAll();
    copy();
    leadAgain();
    long lost = cluster.lastToken();
    failOver();
    Node fresh = cluster.start("n2", url(successor));
    cluster.awaitLeaderAbove(lost);
    assertThat(get(fresh.elections.operations().lastRecovery())).isEmpty();
    long raised = cluster.lastToken();

    toSuccessor.heal();

    Node leader = cluster.awaitLeaderAbove(raised);
    LastRecovery recovery = get(leader.elections.operations().lastRecovery()).orElseThrow();
    assertThat(recovery.cause()).contains("never received");
    assertThat(get(leader.election().jobs(Set.of("pay")).refresh())).isPresent();
    cluster.awaitAll();
    CheckedNodes.pass(RecoveryScenarios.LEASE.multipliedBy(2));
    assertThat(get(leader.elections.operations().lastRecovery())).contains(recovery);
  }

  /* Otherwise, the tokens would fall if the same backup were restored again. */
  @Test
  final void aRaiseByACommandDoesNotPutTheNextFloorAheadOfTheClock() throws Exception {
    leadOnce();
    copy();
    CheckedNodes.pass(Duration.ofSeconds(3));
    failOver();
    try (Elections command = cluster.openCommand(url(successor))) {
      get(
          command
              .operations()
              .clear(
                  CheckedNodes.ELECTION,
                  Directive.Kind.PAUSE,
                  Optional.empty(),
                  CheckedNodes.OPERATOR));

      get(command.operations().accept(CheckedNodes.OPERATOR, true));

      LastRecovery recovery = get(command.operations().lastRecovery()).orElseThrow();
      Instant ofFloor = RecoverySql.ZERO.plusMillis(recovery.floor() / versionsPerMilli());
      assertThat(ofFloor).isBefore(Instant.ofEpochMilli(recovery.wallMillis()).plusSeconds(1));
    }
  }

  /** Lets the only node lead with a new token. */
  private void leadAgain() throws Exception {
    Node only = cluster.awaitAll();
    long before = cluster.lastToken();
    get(only.election().raiseAbove(new FencingToken(before)));
    cluster.awaitLeaderAbove(before);
  }

  /** Creates the tables and the election, and leaves no open session. */
  final void leadOnce() throws Exception {
    cluster.start("creator", url(primary));
    cluster.awaitAll();
    cluster.stopNodes();
  }

  static HeldLock lock(Node node) throws InterruptedException {
    return node.elections
        .locks("coins")
        .tryLock(Set.of("coin"), "flow", Duration.ofMinutes(1))
        .orElseThrow();
  }

  final <T extends AutoCloseable> T closing(T resource) {
    resources.add(resource);
    return resource;
  }

  static String url(Server server) {
    return server.url(server.address());
  }
}
