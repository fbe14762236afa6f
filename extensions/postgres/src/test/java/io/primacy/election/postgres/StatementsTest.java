package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.jdbc.internal.ServerIdentity;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.jdbc.internal.ServerState;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.OwnThread;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The conditions in single statements. They protect the tables from a process that was paused
 * between reading and writing.
 */
@Tag("service")
final class StatementsTest {

  private static final String LOW = "test/elections/low";
  private static final String HIGH = "test/elections/high";
  private static final long FLOOR = 1_000;
  private static final byte[] VALUE = {1};

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @AutoClose private PostgresConnection database;
  private PostgresHistorySql history;
  private RecoverySql recovery;

  @BeforeEach
  void createTables() throws Exception {
    sql(
        server,
        "DROP SCHEMA IF EXISTS primacy CASCADE; ALTER ROLE primacy SET synchronous_commit = off");
    database = Nodes.connect(server);
    history = new PostgresHistorySql(database, StorageRules.DEFAULT);
    history.create();
    history.claim();
    state();
    recovery = history.recovery();
    database.execute("INSERT INTO primacy.record VALUES ('%s', 5, '')".formatted(LOW));
  }

  @ParameterizedTest
  @CsvSource({
    "timeline = 9, true, false",
    "'timeline = 9, replicated = true', true, true",
    "'system = 9, replicated = true', false, false"
  })
  void onlyAStandbyOfAnOwnerWhoseCommitsWaitedHasAllOfThem(
      String owner, boolean isPromoted, boolean hasAllCommits) throws Exception {
    database.execute("UPDATE primacy.server SET " + owner);

    ServerState state = state();

    assertThat(state.isPromoted()).isEqualTo(isPromoted);
    assertThat(state.names().contains(state.owner())).isEqualTo(hasAllCommits);
    assertThat(state.highestStored()).isEqualTo(5);
  }

  @Test
  void aClaimRecordsThatCommitsNoLongerWaitButLeavesAMark() throws Exception {
    assertThat(history.mayHaveChanged(/* mayWrite= */ true)).isFalse();
    database.execute("UPDATE primacy.server SET replicated = true");
    assertThat(history.mayHaveChanged(/* mayWrite= */ true)).isTrue();
    state();
    history.claim();
    assertThat(database.text("SELECT replicated FROM primacy.server")).isEqualTo("f");

    recovery.save(0, VALUE);
    assertThat(history.mayHaveChanged(/* mayWrite= */ true)).isTrue();
    history.claim();

    assertThat(state().isMarked()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE primacy.server SET system = -1",
        "UPDATE primacy.server SET timeline = 9",
        "INSERT INTO primacy.record VALUES ('raised', 1, '')"
      })
  void aRaiseChangesNothingAfterAnotherProcessHasActed(String other) throws Exception {
    database.execute(other);

    assertThat(raise(0, FLOOR)).isFalse();

    assertThat(recovery.versions(9)).containsOnly(entry(LOW, 5L));
    assertThat(nextVersion()).isEqualTo(1);
  }

  @Test
  void aRaiseDoesNotOvertakeAMarkThatIsBeingCommitted() throws Exception {
    try (PostgresConnection other = Nodes.connect(server)) {
      other.execute("BEGIN; UPDATE primacy.server SET system = -1");
      database.execute("SET lock_timeout = '1ms'");

      assertThatThrownBy(() -> raise(0, FLOOR)).isInstanceOf(SQLException.class);
    }
  }

  @Test
  void aRaiseLowersNothingAndLaterVersionsAreHigher() throws Exception {
    recovery.save(0, VALUE);
    recovery.finish(1, 5);

    assertThat(raise(0, FLOOR)).isTrue();
    assertThat(nextVersion()).isEqualTo(FLOOR + 2);
    assertThat(raise(1, FLOOR / 2)).isTrue();

    assertThat(nextVersion()).isEqualTo(FLOOR + 3);
    assertThat(recovery.versions(9)).containsOnly(entry(LOW, FLOOR + 1));
    assertThat(recovery.row(RecoverySql.PROGRESS).version()).isEqualTo(2);
  }

  @Test
  void theStepsOfAPausedRecoveryChangeNothing() throws Exception {
    recovery.save(0, VALUE);
    recovery.finish(0, FLOOR);
    assertThat(state().isMarked()).isTrue();
    recovery.finish(1, 5);

    recovery.save(1, VALUE);
    recovery.rewrite(List.of(new Rewrite(LOW, 4, Optional.of(VALUE))), FLOOR);
    recovery.rewrite(List.of(new Rewrite(LOW, 0, Optional.of(VALUE))), FLOOR);

    assertThat(state().isMarked()).isFalse();
    assertThat(recovery.row(RecoverySql.PROGRESS).value()).isEmpty();
    assertThat(recovery.read(List.of(LOW)))
        .containsOnly(entry(LOW, new StoredRecord(5, new byte[0])));
    assertThat(database.text("SELECT replicated FROM primacy.server")).isEqualTo("f");
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1002", "2000, 1, 2001", "1, 3000, 3001"})
  void aRecoveryEndsAboveItsFloorTheSequenceAndAllRecords(long sequence, long stored, long next)
      throws Exception {
    database.number("SELECT setval('primacy.version', " + sequence + ")");
    recovery.save(0, VALUE);
    recovery.rewrite(List.of(new Rewrite(HIGH, 0, Optional.of(VALUE))), stored);

    recovery.finish(1, FLOOR);

    assertThat(nextVersion()).isEqualTo(next);
  }

  /* A leader from before may still be at work. */
  @ParameterizedTest
  @ValueSource(strings = {"", "TRUNCATE primacy.record; SELECT nextval('primacy.version')"})
  void usedTablesThatLostTheirServerRowAreRecovered(String more) throws Exception {
    database.execute("TRUNCATE primacy.server; " + more);

    assertThat(history.create().isMarked()).isTrue();
  }

  @Test
  void versionsRiseAcrossConnections() throws Exception {
    try (PostgresConnection other = Nodes.connect(server)) {
      long version = 5;
      database.number("SELECT setval('primacy.version', 5)");
      RecordSql first = new PostgresRecordSql(database);
      RecordSql second = new PostgresRecordSql(other);
      for (RecordSql records : List.of(first, second, first)) {
        long next = records.replace(List.of(new Write(LOW, version, VALUE))).get(LOW);
        assertThat(next).isGreaterThan(version);
        version = next;
      }
    }
  }

  @Test
  void aSequenceThatGoesBackIsNoticedAtTheNextWrite() throws Exception {
    database.number("SELECT setval('primacy.version', 9)");
    try (ElectionBackend backend = Nodes.open("n1", Duration.ofHours(1), Nodes.url(server))) {
      await("a connection").until(() -> Nodes.read(backend, "low").isEmpty());

      database.number("SELECT setval('primacy.version', 1)");

      Nodes.unknown(Nodes.write(backend, "next", 0, "1"));
    }
  }

  @Test
  void aServerWhoseTablesCannotBeReadIsAssumedToOwnThem() throws Exception {
    database.execute("CREATE ROLE stranger; SET ROLE stranger");
    JdbcLogin login = new JdbcLogin(Nodes.url(server), new Properties());

    assertThat(Nodes.servers().inspect(database, login).ownsTables()).isTrue();
  }

  /* Connections that were opened before can still renew a lease. */
  @Test
  void aPrimaryIsToldFromItsCopiesAndMayServeALeaderIfReadOnlyByDefault() throws Exception {
    database.execute("SET default_transaction_read_only = on");

    ServerIdentity identity = Nodes.servers().identify(database);

    assertThat(identity.mode()).isEqualTo(Mode.UNCERTAIN);
    assertThat(identity.id())
        .as("all servers may have the same port")
        .contains(database.text("SELECT extract(epoch FROM pg_postmaster_start_time())"));
    // Either address alone can be the same for a primary and its standby.
    assertThat(identity.place()).isEqualTo("127.0.0.1:%1$d at 127.0.0.1:%1$d", server.port());
  }

  /* The role's default is not to wait, and neither do notifications. */
  @Test
  void commitsWaitForANewStandbyAndACancelledWaitIsAFailure() throws Exception {
    RecordSql records = new PostgresRecordSql(database);
    List<Write> writes = List.of(new Write(HIGH, 0, VALUE));
    records.announce(writes, records.create(writes), Map.of());
    assertThat(database.text("SHOW synchronous_commit")).isEqualTo("on");
    try {
      requireStandby("absent");

      assertFailsIfCancelled(() -> {
        history.awaitReplication();
        return "replicated";
      });
      assertFailsIfCancelled(() -> records.replace(List.of(new Write(LOW, 5, VALUE))));
      assertThat(records.read(List.of(LOW)).areReplicated()).isTrue();
      assertThat(history.mayHaveChanged(/* mayWrite= */ true)).isTrue();
    } finally {
      requireStandby("");
    }
  }

  private void requireStandby(String name) throws Exception {
    sql(server, "ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
    sql(server, "SELECT pg_reload_conf()");
    await("the setting").until(() -> database.text("SHOW synchronous_standby_names").equals(name));
  }

  /* Repeats the call, because commits begin to wait only a moment after the setting has changed. */
  private static void assertFailsIfCancelled(Callable<?> call) {
    AtomicReference<FutureTask<?>> running = new AtomicReference<>();
    String cancel =
        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    await("a commit waits")
        .until(() -> {
          if (running.get() == null || running.get().isDone()) {
            running.set(new FutureTask<>(call));
            OwnThread.start(running.get());
          }
          return !sql(server, cancel).isEmpty();
        });
    assertThatThrownBy(running.get()::get).hasCauseInstanceOf(SQLException.class);
  }

  private ServerState state() throws SQLException {
    return history.find().orElseThrow();
  }

  private boolean raise(long noteVersion, long floor) throws SQLException {
    return history.raising().orElseThrow().raise(noteVersion, VALUE, floor);
  }

  private long nextVersion() throws SQLException {
    return database.number("SELECT nextval('primacy.version')");
  }
}
