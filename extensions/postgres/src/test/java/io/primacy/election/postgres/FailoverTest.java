package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.tck.internal.history.Event;
import io.primacy.election.tck.internal.history.HistoryChecker;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two nodes, and a primary that fails in different ways. The history of each test is checked. */
@Tag("service")
@Execution(ExecutionMode.CONCURRENT) // The tests wait most of the time.
final class FailoverTest {

  private static final String ELECTION = "ledger";

  /** For tests in which one leadership must last, even on a busy machine. */
  private static final Duration LONG_LEASE = Duration.ofSeconds(8);

  @TempDir Path directory;

  private final List<PostgresServer> servers = new ArrayList<>();
  private final List<Node> nodes = new CopyOnWriteArrayList<>(); // The sampler reads it.
  private HistoryFile history;
  private Thread sampler;
  private PostgresServer primary;
  private Runnable resume = () -> {};
  private String recovery = "when-safe";
  private Duration lease = Duration.ofSeconds(3);

  /** A candidate that records its leaderships. */
  private final class Node implements Contender, AutoCloseable {

    private final String name;
    private final Elections elections;
    private final List<Leadership> leaderships = new CopyOnWriteArrayList<>();

    Node(String name, String url) {
      this.name = name;
      ElectionsConfig config =
          ElectionsConfig.builder()
              .node(name)
              .provider(new PostgresProvider())
              .set("election.postgres.url", url)
              .set("election.postgres.user", "primacy")
              .set("election.postgres.recovery", recovery)
              .lease(lease)
              .build();
      this.elections = Elections.open(config);
      history.add(name, ELECTION, Event.Kind.CAMPAIGNED, Event.NONE, "");
      elections.election(ELECTION).campaign(Candidacy.plain(), this);
    }

    @Override
    public void granted(Leadership leadership) {
      long token = leadership.token().value();
      history.add(name, ELECTION, Event.Kind.GRANTED, token, "");
      leaderships.add(leadership);
      history.add(name, ELECTION, Event.Kind.GRANTED_RETURNED, token, "");
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      long token = leadership.token().value();
      history.add(name, ELECTION, Event.Kind.REVOKED, token, reason.name());
      history.add(name, ELECTION, Event.Kind.REVOKED_RETURNED, token, "");
    }

    boolean leads() {
      return leaderships.stream().anyMatch(Leadership::isHeld);
    }

    @Override
    public void close() {
      elections.close();
    }
  }

  @BeforeEach
  void start() throws Exception {
    history = HistoryFile.open(directory.resolve("history"));
    sampler = new Thread(this::sample, "sampler");
    sampler.start();
    primary = started(PostgresServer.start());
  }

  @AfterEach
  void stop() throws Exception {
    nodes.forEach(Node::close);
    resume.run();
    servers.forEach(PostgresServer::close);
    sampler.interrupt();
    sampler.join();
    history.close();
    assertEquals(
        List.of(), HistoryChecker.check(HistoryFile.read(List.of(directory.resolve("history")))));
  }

  @Test
  void nodesStayWithAPromotedStandbyWhenTheOldPrimaryReturns() throws Exception {
    lease = LONG_LEASE;
    PostgresServer standby = standby();
    open(Nodes.url(primary, standby));
    long first = awaitLeader();
    // The tables must say that commits wait for a standby before the primary fails.
    await("the tables know the standby")
        .until(() -> sql(primary, "SELECT replicated FROM primacy.server").equals("t"));

    resume = Nodes.freeze(primary);
    await("no node leads").until(() -> nodes.stream().noneMatch(Node::leads));
    sql(standby, "SELECT pg_promote()");
    long second = awaitLeader();
    assertThat(second).isGreaterThan(first);

    resume.run();
    leadsOn(second);
    sql(
        primary,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    leadsOn(second);
    primary.crash();
    primary.restart();
    leadsOn(second);

    // Both servers accept connections as a primary. The old one must not be used.
    sql(
        standby,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            + " WHERE application_name LIKE 'primacy %'");
    Node leader = nodes.stream().filter(Node::leads).findAny().orElse(nodes.get(0));
    leader.close();
    nodes.remove(leader);
    assertThat(awaitLeader()).isGreaterThan(first);
    assertEquals(
        "0",
        sql(
            primary,
            "SELECT count(*) FROM primacy.record WHERE path LIKE '%/elections/ledger'"
                + " AND version > (SELECT last_value FROM primacy.version)"));
  }

  @Test
  void nobodyLeadsUntilAFrozenOrKilledPrimaryIsBack() throws Exception {
    open(Nodes.url(primary));
    awaitLeader();
    resume = Nodes.freeze(primary);
    await("no node leads").until(() -> nodes.stream().noneMatch(Node::leads));
    resume.run();
    awaitLeader();
    primary.crash();
    await("no node leads").until(() -> nodes.stream().noneMatch(Node::leads));
    primary.restart();
    awaitLeader();
  }

  @Test
  void anOldBackupIsRefusedUntilAnAdministratorAcceptsItIfRecoveryIsManual() throws Exception {
    recovery = "manual";
    open(Nodes.url(primary));
    awaitLeader();
    Path data = Path.of(sql(primary, "SHOW data_directory"));
    Path backup = data.resolveSibling(data.getFileName() + "-backup");
    primary.crash();
    run("cp", "-a", data.toString(), backup.toString());
    primary.restart();

    long highest = awaitLeader();
    for (int i = 0; i < 3; i++) {
      Node leader =
          await("a node leads")
              .until(() -> nodes.stream().filter(Node::leads).findAny(), Optional::isPresent)
              .orElseThrow();
      Nodes.get(leader.elections.election(ELECTION).stepDown(Duration.ZERO));
      highest = awaitLeader();
    }
    try (ElectionBackend client = Nodes.connected("client", Nodes.url(primary))) {
      committed(write(client, "client", 0, "1"));
      primary.crash();
      run("rm", "-r", data.toString());
      run("mv", backup.toString(), data.toString());
      primary.restart();
      await("no node leads").until(() -> nodes.stream().noneMatch(Node::leads));
      LockSupport.parkNanos(lease.multipliedBy(3).toNanos());
      assertThat(nodes).noneMatch(Node::leads);

      await("the backup is refused")
          .until(() -> read(client, "client").contains("may lack commits"));
      Nodes.accept(Nodes.url(primary));
    }
    assertThat(awaitLeader()).isGreaterThan(highest);
  }

  /* The first nodes cannot check in, so the primary could still be serving them. */
  @Test
  void anAsynchronousStandbyIsRefusedUntilAnAdministratorAcceptsIt() throws Exception {
    PostgresServer standby = started(primary.standby());
    open(Nodes.url(primary));
    long first = awaitLeader();
    awaitReplay(standby);
    primary.crash();
    sql(standby, "SELECT pg_promote()");
    await("no node leads").until(() -> nodes.stream().noneMatch(Node::leads));
    open(Nodes.url(primary, standby), "n3", "n4"); // Nodes without a memory of earlier versions.
    LockSupport.parkNanos(lease.multipliedBy(3).toNanos());
    assertThat(nodes).noneMatch(Node::leads);

    Nodes.accept(Nodes.url(primary, standby));
    assertThat(awaitLeader()).isGreaterThan(first);
  }

  /* Commits wait only for the first of the two standbys, and the second is cut off. */
  @Test
  void anAsynchronousStandbyBesideASynchronousOneIsRefusedToo() throws Exception {
    PostgresServer far = started(primary.standby());
    sql(far, "ALTER SYSTEM SET cluster_name = far");
    far.crash();
    far.restart();
    standby();
    String standbys =
        "SELECT string_agg(sync_state, ' ' ORDER BY sync_state) FROM pg_stat_replication";
    await("both standbys").until(() -> "async sync".equals(sql(primary, standbys)));
    open(Nodes.url(primary), "n1");
    long first = awaitLeader();
    String replicated = "SELECT replicated FROM primacy.server";
    assertEquals("f", sql(primary, replicated));

    sql(primary, "UPDATE primacy.server SET replicated = true"); // As a node of preview 14 does.
    await("the correction").until(() -> sql(primary, replicated).equals("f"));
    awaitReplay(far);
    sql(far, "SELECT pg_promote()");
    await("only a synchronous standby is left").until(() -> sql(primary, replicated).equals("t"));

    try (ElectionBackend newcomer = Nodes.open("n2", Nodes.url(far))) {
      await("the refusal").until(() -> read(newcomer, "any").contains("may lack commits"));
    }
    assertThat(awaitLeader()).isGreaterThanOrEqualTo(first);
  }

  /* The node that leads cannot reach the new server, and the next one has never read a record. */
  @Test
  void anAdministratorWhoAcceptsAServerAtOnceCausesNoSecondLeader() throws Exception {
    PostgresServer standby = started(primary.standby());
    open(Nodes.url(primary), "n1");
    long first = awaitLeader();
    awaitReplay(standby);
    try (ElectionBackend client = Nodes.open("client", Nodes.url(standby))) {
      open(Nodes.url(standby), "n2");
      primary.crash();
      sql(standby, "SELECT pg_promote()");
      await("the server is refused").until(() -> read(client, "any").contains("may lack commits"));
      Nodes.accept(Nodes.url(standby));
    }
    await("the next node leads").until(() -> nodes.get(1).leads());
    assertThat(awaitLeader()).isGreaterThan(first);
  }

  @Test
  void nodesThatStartWhileTheOldPrimaryIsBackFindTheNewOne() throws Exception {
    PostgresServer standby = standby();
    open(Nodes.url(primary, standby));
    awaitLeader();
    await("the tables know the standby")
        .until(() -> sql(primary, "SELECT replicated FROM primacy.server").equals("t"));
    resume = Nodes.freeze(primary);
    sql(standby, "SELECT pg_promote()");
    long second = awaitLeader();
    resume.run();

    nodes.forEach(Node::close);
    nodes.clear();
    for (int i = 3; i < 8; i++) {
      nodes.add(new Node("n" + i, Nodes.url(primary, standby)));
    }
    assertThat(awaitLeader()).isGreaterThan(second);
    for (Node node : nodes) {
      await(node.name + " reaches the new primary")
          .until(() ->
              sql(
                      standby,
                      "SELECT count(*) FROM primacy.record WHERE path LIKE '%/sessions/"
                          + node.name
                          + "'")
                  .equals("1"));
    }
  }

  /* Its records are not read by any other node. */
  @Test
  void aSingleNodeNoticesWhetherCommitsWaitForAStandby() throws Exception {
    lease = LONG_LEASE;
    open(Nodes.url(primary), "n1");
    long first = awaitLeader();
    PostgresServer standby = standby();
    String replicated = "SELECT replicated FROM primacy.server";
    await("commits wait").until(() -> sql(primary, replicated).equals("t"));

    sql(primary, "ALTER SYSTEM SET synchronous_standby_names = ''");
    sql(primary, "SELECT pg_reload_conf()");
    await("commits do not wait").until(() -> sql(primary, replicated).equals("f"));
    await("the standby has this").until(() -> sql(standby, replicated).equals("f"));
    leadsOn(first);
  }

  private void awaitReplay(PostgresServer standby) throws Exception {
    String position = sql(primary, "SELECT pg_current_wal_lsn()");
    String hasIt = "SELECT pg_last_wal_replay_lsn() >= '" + position + "'";
    await("the standby has the records").until(() -> sql(standby, hasIt).equals("t"));
  }

  private static void run(String... command) throws IOException {
    assertEquals(0, new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue());
  }

  private PostgresServer started(PostgresServer server) {
    servers.add(server);
    return server;
  }

  private PostgresServer standby() throws Exception {
    PostgresServer standby = started(primary.standby());
    sql(primary, "ALTER SYSTEM SET synchronous_standby_names = 'walreceiver'");
    sql(primary, "SELECT pg_reload_conf()");
    return standby;
  }

  private void open(String url) {
    open(url, "n1", "n2");
  }

  private void open(String url, String... names) {
    for (String name : names) {
      nodes.add(new Node(name, url));
    }
  }

  /** Returns the token of the leader. */
  private long awaitLeader() throws Exception {
    await("a node leads").until(() -> nodes.stream().anyMatch(Node::leads));
    return nodes.stream()
        .flatMap(node -> node.leaderships.stream())
        .mapToLong(leadership -> leadership.token().value())
        .max()
        .orElseThrow();
  }

  private void leadsOn(long token) {
    LockSupport.parkNanos(lease.toNanos() * 3 / 2);
    assertTrue(
        nodes.stream()
            .flatMap(node -> node.leaderships.stream())
            .anyMatch(held -> held.isHeld() && held.token().value() == token));
  }

  private void sample() {
    while (!Thread.currentThread().isInterrupted()) {
      nodes.forEach(
          node -> node.leaderships.forEach(leadership -> history.sample(node.name, leadership)));
      LockSupport.parkNanos(2_000_000);
    }
  }
}
