package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.ELECTION;
import static io.primacy.recovery.CheckedNodes.OPERATOR;
import static io.primacy.recovery.CheckedNodes.get;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.HeldLock;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.LastRecovery;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.recovery.CheckedNodes.Node;
import io.primacy.testing.ThreadShortage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What can happen to each kind of database. {@link CheckedNodes} checks the history of each test.
 */
@Tag("service")
abstract class RecoveryScenarios {

  static final Duration LEASE = Duration.ofSeconds(4);

  private static final String SAME_SERVER = "it is the same server as before";
  private static final String ALL_MOVED = "every node with an open session has moved";

  @TempDir Path directory;

  Server primary;
  CheckedNodes cluster;
  private final List<Server> servers = new ArrayList<>();

  abstract Server startServer();

  @BeforeEach
  final void start() throws Exception {
    primary = started(startServer());
    cluster = new CheckedNodes(primary.store(), LEASE, directory.resolve("history"));
  }

  @AfterEach
  final void stop() throws Exception {
    try {
      cluster.close();
    } finally {
      servers.forEach(Server::close);
    }
  }

  /* The second node cannot check in, and need not. */
  @Test
  final void aSwitchoverKeepsDirectivesAndJobRecords() throws Exception {
    Server replica = started(primary.replica());
    Node node = cluster.start("n1", url(primary, replica));
    cluster.awaitAll();
    cluster.start("n2", url(primary));
    cluster.awaitAll();
    Directive drain = Directive.drain("n2", OPERATOR, node.elections.wallMillis());
    get(node.elections.operations().set(ELECTION, drain));
    await("n1 leads").until(() -> node.held().isPresent());
    Leadership leadership = node.held().orElseThrow();
    JobHistory jobs = node.election().jobs(Set.of("pay"));
    assertEquals(Optional.empty(), get(jobs.refresh()));
    JobRun paid = new JobRun("n1", leadership.token().value(), 5, JobRun.Result.SUCCEEDED, 1, 0, 6);
    assertEquals(paid, get(jobs.replace(leadership, "pay", Optional.empty(), paid)));

    primary.demote(replica);
    replica.promote();

    requireRecovery("the previous server is read-only");
    Node later = cluster.start("n3", url(replica));
    await("n3 sees the election").until(() -> later.election().view().isPresent());
    assertEquals(
        List.of(drain), get(later.elections.operations().election(ELECTION)).directives().all());
    JobHistory stored = later.election().jobs(Set.of("pay"));
    assertTrue(get(stored.refresh()).isPresent());
    assertEquals(Optional.of(Map.of("pay", paid)), stored.latest());
  }

  @Test
  @Tag("soak")
  final void aSwitchoverThatLosesNothingLeavesNoRunInDoubt() throws Exception {
    Server replica = started(primary.replica());
    try (TcpProxy toPrimary = new TcpProxy(primary.port())) {
      startTwo(primary.url(toPrimary.connect(), replica.address()));
      toPrimary.dropAll();
      primary.demote(replica);
      replica.promote();

      requireRecovery(ALL_MOVED);
      assertThat(get(cluster.awaitAll().election().jobs(Set.of("pay")).refresh())).isEmpty();
      cluster.stopNodes();
    }
  }

  @Test
  final void aFailoverThatLosesLeadershipsRepeatsNoToken() throws Exception {
    Server replica = started(primary.replica());
    startTwo(url(primary, replica));
    replica.catchUp(primary);
    replica.stopReplication();
    cluster.changeLeader();
    cluster.changeLeader();

    primary.crash();
    replica.promote();

    LastRecovery recovery = requireRecovery(ALL_MOVED);
    assertThat(firstToken(replica, "new")).isGreaterThan(recovery.floor());
    replica.crash();
    replica.restartAsPrimary();
    assertThat(firstToken(replica, "newer")).isGreaterThan(recovery.floor());
  }

  @Test
  final void nobodyElseLeadsWhileAPartitionLeavesTheOldPrimaryServingTheLeader() throws Exception {
    Server replica = started(primary.replica());
    try (TcpProxy toPrimary = new TcpProxy(primary.port());
        TcpProxy toReplica = new TcpProxy(replica.port())) {
      Node first = cluster.start("n1", primary.url(primary.address(), toReplica.connect()));
      cluster.awaitAll();
      Node second = cluster.start("n2", primary.url(toPrimary.connect(), replica.address()));
      cluster.awaitAll();
      replica.catchUp(primary);

      replica.stopReplication();
      toPrimary.dropAll();
      toReplica.dropAll();
      replica.promote();

      String report = second.awaitReport("did not check in");
      assertThat(report).contains("serving n1 ");
      CheckedNodes.pass(LEASE.multipliedBy(2));
      await("the old primary serves n1").until(() -> first.held().isPresent());
      assertTrue(replica.isMarked());
      assertEquals(Optional.empty(), second.held());

      primary.crash();
      toReplica.heal();
      requireRecovery(ALL_MOVED);
      cluster.stopNodes();
    }
  }

  /* Its records know nothing of the second node, so the check-in of the first proves nothing. */
  @Test
  final void aNodeThatIsLeftWithTheFormerPrimaryDoesNotRecoverIt() throws Exception {
    Server replica = started(primary.replica());
    try (TcpProxy toReplica = new TcpProxy(replica.port())) {
      Node first = cluster.start("n1", primary.url(primary.address(), toReplica.connect()));
      cluster.awaitAll();
      replica.catchUp(primary);
      primary.crash();
      replica.promote();
      requireRecovery(ALL_MOVED);
      Node second = cluster.start("n2", url(replica));
      cluster.awaitAll();

      toReplica.dropAll();
      primary.restart();

      String report = first.awaitReport("may lack commits");
      await("n2 leads").until(() -> second.held().isPresent());
      CheckedNodes.pass(LEASE.multipliedBy(2));
      assertEquals(Optional.empty(), first.held(), report);
      first.awaitReport("or a former primary");
      assertFalse(primary.isMarked());
      toReplica.heal();
      cluster.stopNodes();
    }
  }

  @Test
  @Tag("soak")
  final void aCheckInAtAnAbandonedReplicaDoesNotCountWhenThatComesBack() throws Exception {
    Server abandoned = started(primary.replica());
    Server replica = started(primary.replica());
    try (TcpProxy firstToAbandoned = new TcpProxy(abandoned.port());
        TcpProxy secondToAbandoned = new TcpProxy(abandoned.port());
        TcpProxy secondToReplica = new TcpProxy(replica.port())) {
      Node first =
          cluster.start(
              "n1", primary.url(primary.address(), firstToAbandoned.connect(), replica.address()));
      cluster.awaitAll();
      Node second =
          cluster.start(
              "n2",
              primary.url(
                  primary.address(), secondToAbandoned.connect(), secondToReplica.connect()));
      cluster.awaitAll();
      abandoned.catchUp(primary);
      replica.catchUp(primary);
      secondToAbandoned.dropAll();
      primary.crash();
      abandoned.promote();
      first.awaitReport("serving n2 ");
      firstToAbandoned.dropAll();
      replica.promote();
      requireRecovery(ALL_MOVED);
      cluster.awaitAll();

      secondToReplica.dropAll();
      secondToAbandoned.heal();

      second.awaitReport("serving n1 ");
      CheckedNodes.pass(LEASE.multipliedBy(2));
      assertTrue(abandoned.isMarked());
      assertEquals(Optional.empty(), second.held());
      cluster.stopNodes();
    }
  }

  @Test
  @Tag("soak")
  final void runningNodesRecoverABackupThatIsRestoredInPlace() throws Exception {
    startTwo(url(primary));
    Path backup = directory.resolve("backup");
    primary.backUp(backup);
    cluster.changeLeader();
    cluster.changeLeader();

    primary.restore(backup);

    requireRecovery(SAME_SERVER);
  }

  @Test
  @Tag("soak")
  final void aRecoveryWaitsUntilThreadsCanBeCreatedAgain() throws Exception {
    ThreadShortage shortage = new ThreadShortage();
    startTwo(url(primary));
    shortage.exemptThisThread(); // It restarts the server.
    Path backup = directory.resolve("backup");
    primary.backUp(backup);
    cluster.changeLeader();
    cluster.changeLeader();
    long before = cluster.lastToken();

    shortage.begin();
    primary.restore(backup);
    shortage.awaitRefusals(4);
    shortage.end();

    cluster.awaitLeaderAbove(before);
  }

  @Test
  @Tag("soak")
  final void aRecoveryEndsLocksAndCoversClaimsThatWereLost() throws Exception {
    Node first = cluster.start("n1", url(primary));
    Node second = cluster.start("n2", url(primary));
    cluster.awaitAll();
    Path backup = directory.resolve("backup");
    primary.backUp(backup);
    HeldLock old = lock(first);
    // The server keeps its identity, so only a node that has seen a lost write can notice.
    assertThat(second.elections.locks("coins").tryLock(Set.of("coin"), "flow", Duration.ZERO))
        .isEmpty();

    primary.restore(backup);

    try (HeldLock next = lock(second)) {
      assertThat(old.isHeld()).isFalse();
      assertThat(next.token("coin")).isGreaterThan(old.token("coin"));
      assertThat(next.holder().floor())
          .isGreaterThanOrEqualTo(old.holder().generation())
          .isLessThan(next.holder().generation());
    }
  }

  private static HeldLock lock(Node node) throws InterruptedException {
    Duration wait = Duration.ofMinutes(2);
    return node.elections.locks("coins").tryLock(Set.of("coin"), "flow", wait).orElseThrow();
  }

  @Test
  @Tag("soak")
  final void restoringTheSameBackupTwiceRepeatsNoToken() throws Exception {
    startTwo(url(primary));
    Path backup = directory.resolve("backup");
    primary.backUp(backup);
    for (int i = 0; i < 2; i++) {
      cluster.changeLeader();
      cluster.stopNodes();
      long before = cluster.lastToken();

      primary.restore(backup);
      cluster.acceptByForce(url(primary));

      startTwo(url(primary));
      cluster.awaitLeaderAbove(before);
    }
  }

  @Test
  final void recordsThatTheBackupLacksRepeatNoTokenAfterASecondRestore() throws Exception {
    createTables();
    Path backup = directory.resolve("backup");
    primary.backUp(backup);
    List<Long> tokens = new ArrayList<>();
    for (String newName : List.of("pod-1", "pod-2")) {
      primary.restore(backup);
      cluster.acceptByForce(url(primary));

      try (HeldLock lock = lock(cluster.start(newName, url(primary)))) {
        tokens.add(lock.token("coin").value());
      }
      cluster.stopNodes();
    }
    assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
  }

  @Test
  @Tag("soak")
  final void nodesRecoverADumpOnANewServer() throws Exception {
    Server next = started(startServer());
    startTwo(url(primary));
    cluster.stopNodes();
    primary.dumpInto(next);
    primary.crash();

    cluster.start("n1", url(next));

    requireRecovery(ALL_MOVED);
  }

  /**
   * Requires that the nodes recover the store by themselves, for this reason, and that one leads.
   */
  final LastRecovery requireRecovery(String evidence) throws Exception {
    long before = cluster.lastToken();
    Node leader = cluster.awaitLeaderAbove(before);
    LastRecovery recovery = get(leader.elections.operations().lastRecovery()).orElseThrow();
    assertThat(recovery.evidence()).as(recovery::toString).contains(evidence);
    assertThat(before).as(recovery::toString).isLessThan(recovery.floor());
    assertThat(cluster.lastToken()).as(recovery::toString).isGreaterThan(recovery.floor());
    return recovery;
  }

  /* That of an election without a record, on a node without a memory. */
  private long firstToken(Server server, String name) throws Exception {
    LeaderElection election = cluster.start(name, url(server)).elections.election(name);
    var _ = election.campaign(Candidacy.plain());
    return election.awaitLeadership(Duration.ofMinutes(2)).token().value();
  }

  final void startTwo(String url, String... settings) throws Exception {
    cluster.start("n1", url, settings);
    cluster.start("n2", url, settings);
    cluster.awaitAll();
  }

  /** Lets a node with all rights create the tables. */
  final void createTables() throws Exception {
    cluster.start("creator", url(primary));
    cluster.awaitAll();
    cluster.stopNodes();
  }

  final Server started(Server server) {
    servers.add(server);
    return server;
  }

  final String url(Server... listed) {
    return primary.url(List.of(listed).stream().map(Server::address).toArray(String[]::new));
  }
}
