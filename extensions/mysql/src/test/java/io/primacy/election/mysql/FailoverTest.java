package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.committed;
import static io.primacy.election.mysql.Nodes.read;
import static io.primacy.election.mysql.Nodes.sql;
import static io.primacy.election.mysql.Nodes.unknown;
import static io.primacy.election.mysql.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.mysql.MysqlServer;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that lack commits, or could lose them. */
@Tag("service")
final class FailoverTest {

  private static final String WAITING =
      "SHOW GLOBAL STATUS WHERE Value = 'ON' AND Variable_name IN"
          + " ('Rpl_semi_sync_master_status', 'Rpl_semi_sync_source_status')";

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");

  /* Its replica confirms commits, until it stops. Then commits wait for 10 ms, and no longer. */
  @Test
  void aReplicaThatLacksCommitsAfterTheSilentEndOfSemiSynchronousReplicationIsRefused()
      throws Exception {
    try (MysqlServer primary = MysqlServer.start(MysqlServer.semiSynchronous());
        MysqlServer replica = primary.replica(MysqlServer.semiSynchronous());
        ElectionBackend running = Nodes.open("n1", Nodes.url(primary, replica))) {
      long first = committed(write(running, "ledger", 0, "1"));
      await("the replica has the record")
          .until(() ->
              has(replica, "SELECT COUNT(*) FROM app.primacy_record WHERE path LIKE '%/ledger'"));
      await("commits wait").until(() -> !sql(primary.administratorUrl(), WAITING).isEmpty());
      await("doctor warns")
          .until(() -> Nodes.get(running.warnings("n1")).toString().contains("MySQL has replicas"));
      sql(replica.administratorUrl(), "STOP REPLICA");
      long lost = committed(write(running, "ledger", first, "lost"));
      assertEquals("", sql(primary.administratorUrl(), WAITING));

      promote(primary, replica);
      await("a running node").until(() -> read(running, "ledger").contains("may lack commits"));
      try (ElectionBackend later = Nodes.open("n2", Nodes.url(primary, replica))) {
        await("a new node")
            .until(() -> read(later, "ledger").contains("its tables belong to server "));
        assertThat(unknown(write(later, "ledger", first, "2"))).contains("may lack commits");

        Nodes.accept(Nodes.url(primary, replica));
        await("it is accepted").until(() -> read(later, "ledger").equals("1"));
        long raised = Nodes.get(later.read(LEDGER)).orElseThrow().version();
        assertThat(raised).isGreaterThan(lost);
        committed(write(later, "ledger", raised, "3"));
        await("also by a running node").until(() -> read(running, "ledger").equals("3"));
      }
    }
  }

  /* The node has seen the version of the last record, and nothing else uses the table. */
  @Test
  void afterACrashAServerIsRefusedOnlyIfItLacksTheLastRecord() throws Exception {
    try (MysqlServer server = MysqlServer.start();
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
      committed(write(backend, "ledger", 0, "1"));
      server.crash();
      server.restart();
      await("an answer").until(() -> read(backend, "ledger").matches("(?s)1|.*may lack commits.*"));
      assertEquals("1", read(backend, "ledger"));

      long last = committed(write(backend, "last", 0, "1")) / Origins.VERSIONS_PER_ORIGIN;
      sql(server.url(), "DELETE FROM primacy_record WHERE path LIKE '%/last'");
      sql(server.url(), "ALTER TABLE primacy_record AUTO_INCREMENT = " + last);
      await("the server is refused")
          .until(() -> read(backend, "ledger").contains("has not created all"));
    }
  }

  @Test
  void aServerThatDoesNotSyncItsCommitsIsRefusedUnlessItsStorageKeepsThem() throws Exception {
    try (MysqlServer server = MysqlServer.start("--sync-binlog=0");
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
      String message = unknown(write(backend, "ledger", 0, "1"));
      assertThat(message).contains("MySQL runs with sync_binlog = 0: after a power failure");
      try (ElectionBackend managed = Nodes.open("n2", Nodes.url(server), "durability", "managed")) {
        committed(write(managed, "ledger", 0, "1"));
      }
      sql(server.administratorUrl(), "SET GLOBAL sync_binlog = 1");
      await("it is accepted").until(() -> read(backend, "ledger").equals("1"));
    }
  }

  /* An administrator can write although the server only reads. */
  @Test
  void aReplicaIsNotUsedWithTheRightsOfAnAdministrator() throws Exception {
    try (MysqlServer server = MysqlServer.start();
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server), "user", "root")) {
      long version = committed(write(backend, "ledger", 0, "1"));
      sql(server.administratorUrl(), "SET GLOBAL read_only = 1");
      // Nodes.write would read first, and that read would notice the change.
      assertInstanceOf(
          WriteOutcome.Unknown.class, Nodes.get(backend.write(LEDGER, version, new byte[] {'2'})));
      assertInstanceOf(WriteOutcome.Unknown.class, write(backend, "other", 0, "2"));
      assertEquals(
          "1", sql(server.url(), "SELECT value FROM primacy_record WHERE path LIKE 'test/%'"));
      await("the reason").until(() -> read(backend, "ledger").contains("The server is read-only"));
      sql(server.administratorUrl(), "SET GLOBAL read_only = 0");
      await("it writes again").until(() -> read(backend, "ledger").equals("1"));
    }
  }

  private static void promote(MysqlServer primary, MysqlServer replica) throws Exception {
    primary.crash();
    sql(replica.administratorUrl(), "SET GLOBAL read_only = 0");
  }

  private static boolean has(MysqlServer server, String count) {
    try {
      return !sql(server.administratorUrl(), count).equals("0");
    } catch (SQLException notYet) {
      return false;
    }
  }
}
