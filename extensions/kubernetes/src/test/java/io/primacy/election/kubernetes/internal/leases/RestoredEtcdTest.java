package io.primacy.election.kubernetes.internal.leases;

import static io.primacy.election.kubernetes.Stores.join;
import static io.primacy.election.kubernetes.Stores.text;
import static io.primacy.election.kubernetes.internal.leases.RecoveringNodes.awaitRecovery;
import static io.primacy.election.kubernetes.internal.leases.RecoveringNodes.lead;
import static io.primacy.election.kubernetes.internal.leases.RecoveringNodes.token;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.LastRecovery;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the Role of the example, on a real API server whose etcd is restored. */
@Tag("soak")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class RestoredEtcdTest {

  private static final Actor ALICE = new Actor("alice", "restored etcd");
  private static final RecordKey JOB = new RecordKey("jobs", "payday");

  @TempDir Path directory;
  private KubernetesProcesses cluster;
  private RecoveringNodes processes;

  @BeforeEach
  void start() throws Exception {
    cluster = new KubernetesProcesses(directory);
    KubernetesServer server = cluster.server();
    Path kubeconfig = directory.resolve("store");
    processes = new RecoveringNodes(kubeconfig, Duration.ofSeconds(6));
    cluster.start();
    Files.writeString(kubeconfig, server.kubeconfig(server.address()));
  }

  @AfterEach
  void stop() {
    try {
      processes.close();
    } finally {
      cluster.close();
    }
  }

  private void restore() throws Exception {
    cluster.stop();
    cluster.server().restoreSnapshot();
    cluster.start();
  }

  private void create(RecordKey key, String value) {
    WriteOutcome outcome = join(processes.store().write(key, 0, value.getBytes(UTF_8)));
    assertInstanceOf(WriteOutcome.Committed.class, outcome);
  }

  /* A node notices a restore only if something that it has seen is lost. */
  private void loseAWriteOf(Elections node) {
    join(node.operations().set("ledger", Directive.drain("lost", ALICE, 1)));
  }

  @Test
  void nodesLeadAgainAndKeepTheirRecordsAlsoIfTheSameSnapshotIsRestoredAgain() throws Exception {
    Elections n1 = processes.node("n1", "when-safe");
    long token = lead(n1);
    Elections n2 = processes.node("n2", "when-safe");
    Directive drain = Directive.drain("n2", ALICE, 1);
    join(n1.operations().set("ledger", drain));
    n2.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    create(JOB, "paid");
    cluster.server().saveSnapshot();

    for (int restores = 0; restores < 2; restores++) {
      loseAWriteOf(n1);
      restore();

      LastRecovery recovery = awaitRecovery(n1, token);
      token = token(n1);
      assertThat(token).as(token + " after " + recovery).isGreaterThan(recovery.floor());
      assertEquals("it is the same server as before", recovery.evidence());
      assertEquals(recovery, awaitRecovery(n2, recovery.floor() - 1));
      assertEquals(List.of(drain), join(n2.operations().election("ledger")).directives().all());
      assertEquals("paid", text(join(processes.store().read(JOB))));
    }

    processes.close(); // Nobody witnesses the third restore.
    restore();
    Elections n3 = processes.node("n3", "when-safe");
    assertEquals(Optional.empty(), join(n3.operations().pendingRecovery()));
    join(n3.operations().accept(ALICE, true));
    assertThat(lead(n3)).isGreaterThan(token);
  }
}
