package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.postgres.PostgresServer;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a token is durable when its leader has entered, whatever the application sets. */
@Timeout(300)
@Tag("service")
class DurableEntryTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  @Test
  void aCrashDoesNotTakeBackTheLastToken() throws Exception {
    ledger.run("alter system set wal_writer_delay = '10s'"); // Nothing is written before a commit.
    ledger.run("select pg_reload_conf()");
    Ledger hasty = Ledger.with(server, "synchronous_commit=off");
    FenceEntry former = hasty.fence().enter(token(5), "n1");
    ledger.run("checkpoint");
    FenceEntry last = hasty.fence().enter(token(6), "n2");
    server.crash();
    server.restart();
    assertThrows(StaleTokenException.class, () -> former.transact(connection -> "late"));
    assertEquals("in time", last.transact(connection -> "in time"));
    assertEquals(Optional.of(token(6)), ledger.fence().floor());
  }

  @ParameterizedTest
  @CsvSource({
    "off, on",
    "local, on",
    "remote_write, on",
    "on, on",
    "remote_apply, remote_apply",
  })
  void enteringNeverWaitsForLessThanTheApplication(String setting, String expected)
      throws Exception {
    ledger.run(
        """
        create or replace function note() returns trigger language plpgsql as $$ begin
          insert into line (token, word) values (new.token, current_setting('synchronous_commit'));
          return null; end $$;
        create trigger note after update on primacy_fence for each row execute function note()
        """);
    Ledger.with(server, "synchronous_commit=" + setting).fence().enter(token(1), "n1");
    assertEquals(List.of("1 " + expected), ledger.lines());
  }

  /* PostgreSQL commits then, and only warns. */
  @ParameterizedTest
  @CsvSource({"warning", "error"})
  void enteringFailsIfItsCommitStopsWaitingForAStandby(String messages) throws Exception {
    ledger.run("alter system set synchronous_standby_names = 'none'");
    ledger.run("select pg_reload_conf()");
    try {
      ledger.run("checkpoint"); // Commits wait only after the checkpointer has read the setting.
      JdbcFence fence = Ledger.with(server, "client_min_messages=" + messages).fence();
      CompletableFuture<Exception> entering = Ledger.later(() -> fence.enter(token(7), "n1"));
      ledger.await(
          "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'");
      SQLException unconfirmed = assertInstanceOf(SQLException.class, entering.get());
      assertEquals(
          "The change of primacy_fence is stored, but the database did not confirm that a failover"
              + " keeps it: canceling wait for synchronous replication due to user request",
          unconfirmed.getMessage());
    } finally {
      ledger.run("alter system reset synchronous_standby_names");
      ledger.run("select pg_reload_conf()");
    }
  }
}
