package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.postgres.PostgresServer;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests that concurrent transactions create no MultiXacts in PostgreSQL, and are still fenced. */
@Timeout(300)
@Tag("service")
class SlotsTest {

  /* The update with which a leader enters, here without the advisory lock. */
  private static final String BARE_ENTER =
      "set lock_timeout = '100ms'; update primacy_fence set token = 42, process = gen_random_uuid()";

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;

  @BeforeAll
  static void configure() throws SQLException {
    Ledger owner = Ledger.on(server);
    owner.run("create role shop login");
    owner.run("alter system set max_prepared_transactions = 1");
    owner.run("alter system set idle_in_transaction_session_timeout = '5min'");
    server.crash();
    server.restart();
  }

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE
      })
  void overlappingTransactionsCreateNoMultiXacts(int level) throws Exception {
    assertEquals(0, multiXacts(ledger, 32, level));
  }

  @Test
  void withoutSlotsEachOverlappingTransactionCreatesAMultiXact() throws Exception {
    removeSlots();
    assertThat(multiXacts(ledger)).isGreaterThanOrEqualTo(2 * 4 - 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        BARE_ENTER,
        "set session_replication_role = replica; " + BARE_ENTER,
        "set role shop; " + BARE_ENTER,
        "set lock_timeout = '100ms'; delete from primacy_fence"
      })
  void aChangeOfTheRowWaitsForTheHolderOfASlot(String change) throws Exception {
    ledger.run("grant select, insert, update on primacy_fence to shop");
    try (Connection open = ledger.openGuarded(enterFirstLeader())) {
      open.rollback(open.setSavepoint());
      assertEquals(1, number("select count(*) from primacy_fence_slot where xmax::text <> '0'"));
      assertBlocked(change);
      open.commit();
      ledger.run(change);
      assertEquals(0, number("select count(*) from primacy_fence_slot"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {Connection.TRANSACTION_REPEATABLE_READ, Connection.TRANSACTION_SERIALIZABLE})
  void anOldSnapshotDoesNotHideALeaderThatKnowsNoSlots(int level) throws Exception {
    FenceEntry first = enterFirstLeader();
    try (Connection guarded = ledger.open();
        Connection committed = ledger.open()) {
      for (Connection each : List.of(guarded, committed)) {
        each.setTransactionIsolation(level);
        Ledger.write(each, token(41), "late");
      }
      ledger.run(BARE_ENTER);
      assertEquals(
          "40001", assertThrows(SQLException.class, () -> first.guard(guarded)).getSQLState());
      assertThrows(StaleTokenException.class, () -> first.commit(committed));
    }
    assertEquals(List.of(), ledger.lines());
  }

  @Test
  void aTransactionThatFindsNoFreeSlotLocksTheRow() throws Exception {
    FenceEntry first = enterFirstLeader();
    try (Connection others = ledger.open();
        Connection open = ledger.open()) {
      execute(others, "select from primacy_fence_slot for update");
      Ledger.write(open, token(41), "in time");
      first.commit(open);
      first.guard(open);
      others.rollback();
      assertBlocked(BARE_ENTER);
    }
    assertEquals(List.of("41 in time"), ledger.lines());
  }

  /* PostgreSQL no longer lists the id of a released savepoint, which has locked the slot. */
  @Test
  void aTransactionThatWasGuardedInASavepointIsEnded() throws Exception {
    FenceEntry first = enterFirstLeader();
    try (Connection suspended = ledger.open()) {
      execute(suspended, "savepoint nested");
      first.guard(suspended);
      execute(suspended, "release nested");
      assertBlocked(BARE_ENTER);
      assertEndedByNextLeader(ledger, suspended);
    }
  }

  /* With autosave, the driver runs each statement of the new leader in a savepoint. */
  @ParameterizedTest
  @CsvSource({
    "autosave=always, true",
    "autosave=always, false",
    "autosave=conservative, true",
    "autosave=always&cleanupSavepoints=true, true",
    "autosave=always&preferQueryMode=simple, true"
  })
  void aLeaderWhoseDriverSetsSavepointsEndsASuspendedOne(String options, boolean hasSlots)
      throws Exception {
    if (!hasSlots) {
      removeSlots();
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url() + "&" + options);
    Ledger application = new Ledger(source);
    FenceEntry first = application.fence().enter(token(41), "n1");
    try (Connection suspended = application.openGuarded(first)) {
      assertEndedByNextLeader(application, suspended);
    }
  }

  @Test
  void aPreparedTransactionKeepsItsSlotAfterACrash() throws Exception {
    try (Connection open = ledger.openGuarded(enterFirstLeader())) {
      execute(open, "prepare transaction 'open'");
    }
    server.crash();
    server.restart();
    try {
      assertBlocked(BARE_ENTER);
    } finally {
      ledger.run("rollback prepared 'open'");
    }
  }

  @Test
  void slotsAreAddedWhileALeaderWorksWithoutThem() throws Exception {
    removeSlots();
    ledger.run("grant select, insert, update on primacy_fence to shop");
    FenceEntry first = ledger.fence().enter(token(40), "n1");
    try (Connection open = ledger.openGuarded(first)) {
      migrate(ledger);
      assertBlocked(BARE_ENTER);
      open.commit();
    }
    assertEquals(0, multiXacts(Ledger.as(server, "shop")));
  }

  @Test
  void aRoleWithoutRightsOnTheSlotsGetsThemFromTheScript() throws Exception {
    ledger.run("grant select, insert, update on primacy_fence, primacy_fence_version to shop");
    Ledger shop = Ledger.as(server, "shop");
    migrate(shop);
    assertThat(multiXacts(shop)).isGreaterThan(0);
    try (InputStream script = JdbcFence.class.getResourceAsStream("primacy_fence_slots.sql");
        Connection open = ledger.open()) {
      ledger.fence().enter(token(50), "n1").guard(open); // The script must not wait for it.
      ledger.run("set lock_timeout = '10s'; " + new String(script.readAllBytes(), UTF_8));
    }
    assertEquals(0, multiXacts(shop));
  }

  @Test
  void slotsAreNotUsedWithoutTheirTrigger() throws Exception {
    ledger.run("alter table primacy_fence disable trigger all");
    FenceEntry first = enterFirstLeader();
    try (Connection open = ledger.open()) {
      first.guard(open);
      assertBlocked(BARE_ENTER);
    }
    migrate(ledger);
    assertEquals(0, multiXacts(ledger));
  }

  /* An administrator's "enable trigger all" does this. Replication would then skip the trigger. */
  @Test
  void slotsAreNotUsedUnlessTheirTriggerAlwaysFires() throws Exception {
    ledger.run("alter table primacy_fence enable trigger all");
    assertFalse(enterFirstLeader().row().hasSlots());
  }

  @Test
  void migrateAddsNoTableToAPublication() throws Exception {
    removeSlots();
    ledger.run("create publication everything for all tables");
    try {
      migrate(ledger);
      assertEquals(0, number("select count(to_regclass('primacy_fence_slot'))"));
    } finally {
      ledger.run("drop publication everything");
    }
  }

  @Test
  void aFenceInAnotherSchemaHasItsOwnSlots() throws Exception {
    ledger.run("create schema \"Shop's\"");
    Ledger other = Ledger.with(server, "search_path=%22Shop's%22");
    migrate(other);
    assertEquals(0, multiXacts(other));
    assertEquals(0, number("select count(*) from public.primacy_fence_slot"));
  }

  @Test
  void aRenamedSchemaKeepsItsSlots() throws Exception {
    Ledger blue = Ledger.with(server, "search_path=blue");
    Ledger green = Ledger.with(server, "search_path=green");
    ledger.run("create schema blue");
    migrate(blue);
    ledger.run("alter schema blue rename to green; create schema blue");
    migrate(blue);
    assertEquals(0, multiXacts(green));
    try (Connection open = green.open()) {
      green.fence().enter(token(50), "n1").guard(open);
      assertBlocked("set search_path = green; " + BARE_ENTER);
    }
  }

  /* The function has the rights of the owner. */
  @Test
  void theFunctionOfTheTriggerRefusesOtherTables() throws Exception {
    String attempt =
        "create temporary table primacy_fence as select 'ledger' election;"
            + " create trigger other after delete on primacy_fence for each row"
            + " execute procedure public.primacy_fence_revoke_slots(); delete from primacy_fence";
    String message = assertThrows(SQLException.class, () -> ledger.run(attempt)).getMessage();
    assertThat(message).contains("is only for the table primacy_fence");
  }

  private FenceEntry enterFirstLeader() throws Exception {
    return ledger.fence().enter(token(41), "n1");
  }

  private static void assertEndedByNextLeader(Ledger application, Connection suspended)
      throws Exception {
    application.fence().withPatience(Duration.ofMillis(1)).enter(token(42), "n2");
    assertThrows(SQLException.class, suspended::commit);
  }

  private void removeSlots() throws SQLException {
    ledger.run("drop function primacy_fence_revoke_slots cascade; drop table primacy_fence_slot");
  }

  private static void migrate(Ledger ledger) throws SQLException {
    try (Connection connection = ledger.open()) {
      JdbcFence.migrate(connection);
    }
  }

  private void assertBlocked(String change) {
    assertEquals("55P03", assertThrows(SQLException.class, () -> ledger.run(change)).getSQLState());
  }

  private long multiXacts(Ledger application) throws Exception {
    return multiXacts(application, 4, Connection.TRANSACTION_READ_COMMITTED);
  }

  /** Counts the MultiXacts of a new leader that keeps a transaction open on each connection. */
  private long multiXacts(Ledger application, int connections, int level) throws Exception {
    JdbcFence fence = application.fence();
    FenceEntry entry = fence.enter(token(fence.floor().orElse(token(40)).value() + 1), "n1");
    long before = nextMultiXact();
    List<Connection> all = new ArrayList<>();
    try {
      for (int i = 0; i < connections; i++) {
        Connection connection = application.open();
        all.add(connection);
        connection.setTransactionIsolation(level);
        entry.guard(connection);
      }
      for (Connection connection : all) {
        connection.commit();
        entry.commit(connection); // Without a guard.
        entry.guard(connection);
        entry.commit(connection);
        entry.guard(connection);
      }
    } finally {
      for (Connection connection : all) {
        connection.close();
      }
    }
    return nextMultiXact() - before;
  }

  private long nextMultiXact() throws SQLException {
    return number("select mxid_age('1')");
  }

  private long number(String query) throws SQLException {
    try (Connection connection = ledger.open()) {
      return Ledger.number(connection, query);
    }
  }
}
