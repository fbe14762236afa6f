package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.unknown;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.postgres.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** Commits wait for a standby that is stopped and started again. */
@Tag("service")
final class SynchronousStandbyTest {

  /** {@code -Dstandby.down=PT10M} is the outage of the full check. */
  private static final Duration OUTAGE = Duration.parse(System.getProperty("standby.down", "PT6S"));

  private static final String CONNECTIONS =
      "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'primacy %'";
  private static final String WAITING =
      "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

  private static PostgresServer primary;
  private static PostgresServer standby;

  private ElectionBackend a;
  private ElectionBackend b;
  private boolean isDown;

  @BeforeAll
  static void startServers() throws Exception {
    primary = PostgresServer.start();
    standby = primary.standby();
    sql(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'");
    sql(primary, "SELECT pg_reload_conf()");
  }

  @AfterAll
  static void stopServers() {
    standby.close();
    primary.close();
  }

  @BeforeEach
  void open() throws Exception {
    // A standby that has just started accepts clients before it confirms commits.
    String standbys =
        "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync'";
    await("a synchronous standby").until(() -> sql(primary, standbys).equals("1"));
    a = Nodes.connected("a", Nodes.url(primary));
    b = Nodes.connected("b", Nodes.url(primary));
  }

  @AfterEach
  void close() {
    if (isDown) {
      up();
    }
    a.close();
    b.close();
  }

  @Test
  void connectionsStayConstantWhileTheStandbyIsDown(TestReporter reporter) throws Exception {
    long version = committed(write(a, "outage", 0, "before"));
    down();
    Map<Integer, Integer> samples = new TreeMap<>();
    long end = System.nanoTime() + OUTAGE.toNanos();
    while (System.nanoTime() < end) {
      assertThat(unknown(write(a, "outage", version, "during"))).contains("standby");
      // Each run of a node, for example under a supervisor that restarts it, could leave a commit.
      try (ElectionBackend again = Nodes.open("a", Nodes.url(primary))) {
        unknown(write(again, "another", 0, "during"));
      }
      int connections = Integer.parseInt(sql(primary, CONNECTIONS));
      assertThat(connections).as(() -> connections + " connections").isLessThanOrEqualTo(7);
      samples.merge(connections, 1, Integer::sum);
      assertThat(Integer.parseInt(sql(primary, WAITING))).isLessThanOrEqualTo(2);
    }
    reporter.publishEntry("samples by number of connections", samples.toString());
    up();
    await("writes succeed again").until(() -> read(a, "outage").equals("during"));
    committed(write(a, "after", 0, "after"));
  }

  /* Otherwise, nodes would leave a working primary for a standby that was promoted by mistake. */
  @Test
  void aPrimaryWithAConnectedStandbyIsNotStranded() throws Exception {
    try (PostgresConnection database = Nodes.connect(primary)) {
      JdbcLogin login = new JdbcLogin(Nodes.url(primary), new Properties());

      assertThat(Nodes.servers().inspect(database, login).lineage().orElseThrow().isStranded())
          .isFalse();
    }
  }

  @Test
  void aWriteWhoseWaitIsCancelledIsUnknownAndNotShownUntilItIsReplicated() throws Exception {
    long version = committed(write(a, "cancelled", 0, "before"));
    assertEquals("before", read(b, "cancelled"));
    down();
    var outcome =
        a.write(
            new io.primacy.election.spi.ElectionBackend.RecordKey("elections", "cancelled"),
            version,
            new byte[] {'x'});
    await("the write waits").until(() -> !sql(primary, WAITING).equals("0"));
    sql(
        primary,
        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    unknown(Nodes.get(outcome));
    assertEquals(
        "x",
        sql(
            primary,
            "SELECT convert_from(value, 'UTF8') FROM primacy.record WHERE path = 'test/elections/cancelled'"));
    assertThat(read(b, "cancelled")).contains("standby");
    up();
    await("the write is shown").until(() -> read(b, "cancelled").equals("x"));
  }

  /*
   * PostgreSQL commits transactions with notifications one after the other. This one waits until the
   * standby has applied it, which those of a node do not.
   */
  @Test
  void aNotificationOfAnotherRoleThatWaitsDoesNotInterruptTheConnection() throws Exception {
    String connection =
        "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'primacy a.% requests %'";
    String before = sql(primary, connection);
    sql(standby, "SELECT pg_wal_replay_pause()");
    Thread other = new Thread(SynchronousStandbyTest::notifyAndWait);
    other.start();
    try {
      await("the notification waits").until(() -> !sql(primary, WAITING).equals("0"));
      for (int i = 0; i < 3; i++) {
        String record = "notified" + i;
        await("a write is confirmed")
            .until(() ->
                write(a, record, 0, "x") instanceof WriteOutcome.Committed
                    || read(a, record).equals("x"));
      }
      assertEquals(before, sql(primary, connection));
    } finally {
      sql(standby, "SELECT pg_wal_replay_resume()");
      other.join();
    }
  }

  private static void notifyAndWait() {
    try {
      sql(
          primary,
          "SELECT set_config('synchronous_commit', 'remote_apply', true), pg_notify('any', 'x'),"
              + " pg_logical_emit_message(true, 'any', 'x')"); // Waits only if it has written.
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /* Instances of an application share the name of the application. */
  @Test
  void aNodeConnectsWhileOthersOfTheSameNameWriteAllTheTime() throws Exception {
    List<ElectionBackend> others = new ArrayList<>();
    AtomicBoolean done = new AtomicBoolean();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      ElectionBackend other = Nodes.connected("shop", Nodes.url(primary));
      others.add(other);
      String record = "busy" + i;
      writers.add(
          new Thread(() -> {
            for (long version = 0; !done.get(); ) {
              version = replaced(other, record, version);
            }
          }));
    }
    writers.forEach(Thread::start);
    try {
      int connected = 0;
      for (int i = 0; i < 10; i++) {
        try (ElectionBackend one = Nodes.open("shop", Nodes.url(primary))) {
          connected += read(one, "none").equals("nothing") ? 1 : 0;
        }
      }
      assertThat(connected)
          .as(connected + " of 10 connected within the call timeout")
          .isGreaterThanOrEqualTo(8);
    } finally {
      done.set(true);
      for (Thread writer : writers) {
        writer.join();
      }
      others.forEach(ElectionBackend::close);
    }
  }

  private static long replaced(ElectionBackend backend, String record, long version) {
    try {
      return committed(write(backend, record, version, "x"));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private void down() {
    standby.crash();
    isDown = true;
  }

  private void up() {
    standby.restart();
    isDown = false;
  }
}
