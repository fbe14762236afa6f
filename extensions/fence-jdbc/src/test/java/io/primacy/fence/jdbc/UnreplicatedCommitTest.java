package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.postgres.PostgresServer;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commit stops waiting for the synchronous standby, so only the primary is known to have it. */
@Timeout(300)
@Tag("service")
class UnreplicatedCommitTest {

  private static final String WAITING = " from pg_stat_activity where wait_event = 'SyncRep'";

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;
  private FenceEntry entry;

  @BeforeAll
  static void createRole() throws SQLException {
    new Ledger(server.dataSource()).run("create role shop login");
  }

  @BeforeEach
  void enterWithTheFewestPermissions() throws Exception {
    ledger = Ledger.on(server);
    ledger.run(
        "grant select, insert, update on primacy_fence, primacy_fence_slot, line to shop; grant usage on line_id_seq to shop");
    entry = Ledger.as(server, "shop").fence().enter(token(7), "n1");
  }

  @AfterEach
  void needNoStandby() throws Exception {
    requireStandby("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"terminate", "cancel"})
  void withoutTheStandbyTheOutcomeIsUnknown(String signal) throws Exception {
    raiseAtEachCommit("notice"); // The driver lists it before the server's warning.
    requireStandby("*");

    assertThat(interruptedBooking(signal).get())
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(Postgres.isOutcomeUnknown(e)).isTrue());
    assertThat(ledger.lines()).containsExactly("7 booked");
  }

  @Test
  void aCommitThatTheStandbyHasIsConfirmedAlthoughItsAnswerWasLost() throws Exception {
    try (PostgresServer standby = server.standby()) {
      requireStandby("*");
      ledger.await(
          "select from pg_stat_replication where sync_state = 'sync' and state = 'streaming'");

      entry.transact(connection -> {
        Ledger.write(connection, entry.token(), "booked");
        connection.commit();
        connection.close(); // So the fence's own commit fails.
        return true;
      });

      new Ledger(standby.dataSource()).await("select from line");
    }
  }

  @Test
  void aWarningOfADeferredTriggerFailsNoCommit() throws Exception {
    raiseAtEachCommit("warning");

    book();

    assertThat(ledger.lines()).containsExactly("7 booked");
  }

  private void raiseAtEachCommit(String level) throws SQLException {
    ledger.run(
        """
        create or replace function warn() returns trigger language plpgsql as $$ begin
          raise %s 'large amount'; return null; end $$;
        create constraint trigger warn after insert on line initially deferred
          for each row execute function warn()
        """
            .formatted(level));
  }

  private CompletableFuture<Exception> interruptedBooking(String signal) throws Exception {
    CompletableFuture<Exception> booking = Ledger.later(this::book);
    ledger.await("select pg_" + signal + "_backend(pid)" + WAITING);
    return booking;
  }

  private void book() throws Exception {
    entry.transact(connection -> {
      Ledger.write(connection, entry.token(), "booked");
      return true;
    });
  }

  private void requireStandby(String names) throws Exception {
    ledger.run("alter system set synchronous_standby_names = '" + names + "'");
    ledger.run("select pg_reload_conf()");
    ledger.await("select where current_setting('synchronous_standby_names') = '" + names + "'");
    ledger.run("checkpoint"); // Commits wait only after the checkpointer has read the setting.
  }
}
