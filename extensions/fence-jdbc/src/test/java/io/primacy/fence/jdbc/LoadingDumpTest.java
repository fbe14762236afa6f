package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A PostgreSQL dump has created the fence's table again, and has not yet reached its keys. */
@Timeout(300)
@Tag("service")
class LoadingDumpTest {

  private static final String RESTORING = "A restore seems to be under way";
  private static final String ADD_KEY = "alter table primacy_fence add primary key (election)";

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private final VirtualTime time = VirtualTime.seeded(1);
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete from primacy_fence",
        "update primacy_fence set token = 9",
        "alter table primacy_fence add unique (lock_id)"
      })
  void noLeaderEntersUntilTheTableHasItsKey(String stage) throws Exception {
    ledger.fence().enter(token(1), "n1");
    loadData();
    ledger.run(stage);

    assertThatThrownBy(() -> ledger.fence().enter(token(2), "n2")).hasMessageContaining(RESTORING);

    ledger.run(ADD_KEY);
    assertWorks(ledger.fence().enter(token(10), "n2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaderWhoseEntryIsInTheDumpCannotWrite(boolean hasSlots) throws Exception {
    if (!hasSlots) {
      ledger.run("drop function primacy_fence_revoke_slots cascade");
    }
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    loadData();

    assertThatThrownBy(() -> entry.transact(connection -> "")).hasMessageContaining("is missing");
    try (Connection connection = ledger.open()) {
      assertThatThrownBy(() -> entry.guard(connection)).hasMessageContaining("is missing");
      Ledger.execute(connection, "set idle_in_transaction_session_timeout = '5min'");
      Ledger.write(connection, token(1), "twice");
      assertThatThrownBy(() -> entry.commit(connection)).hasMessageContaining("is missing");
    }

    assertThat(entry.isLost()).isTrue();
    assertThat(ledger.lines()).isEmpty();
  }

  @Test
  void aLeaderCannotWriteEvenIfTheLoadingTableHasTheSameOid() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    ledger.run("alter table primacy_fence drop constraint primacy_fence_pkey");
    ledger.run("alter table primacy_fence drop constraint primacy_fence_lock_id_key");

    assertThatThrownBy(() -> entry.transact(connection -> "")).hasMessageContaining("is missing");
  }

  @Test
  void aLeaderContinuesOnACompleteCopy() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    loadData();
    ledger.run(ADD_KEY);

    assertWorks(entry);
  }

  @Test
  void locksWaitForTheKeyEvenIfTheirNodeHasEnteredBefore() throws Exception {
    Elections node = SimulatedStore.in(time).elections("n1");
    LockFence fence = LockFence.of(server.dataSource());
    fence.enter(lock(node, "a"));
    loadData();

    assertThatThrownBy(() -> fence.enter(lock(node, "b")).transact(connection -> ""))
        .isInstanceOf(StaleTokenException.class);
    assertThatThrownBy(() -> fence.enter(lock(node, "c"))).hasMessageContaining(RESTORING);

    ledger.run(ADD_KEY);
    assertThat(fence.enter(lock(node, "d")).<String>transact(connection -> "booked"))
        .isEqualTo("booked");
  }

  @Test
  void aNodeThatStartsLeavesTheTriggerToTheDump() throws Exception {
    loadData();
    try (Connection connection = ledger.open()) {
      JdbcFence.migrate(connection);

      assertThat(Ledger.number(connection, "select count(*) from pg_trigger")).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"election", "lower(election)"})
  void anAdministratorsUniqueIndexCountsAsTheKey(String indexed) throws Exception {
    loadData();
    ledger.run("create unique index on primacy_fence (" + indexed + ")");

    assertWorks(ledger.fence().enter(token(1), "n1"));
  }

  private void loadData() throws SQLException {
    ledger.run(
        """
        create table copy (like primacy_fence including identity);
        insert into copy overriding user value select * from primacy_fence;
        drop table primacy_fence;
        alter table copy rename to primacy_fence
        """);
  }

  private static void assertWorks(FenceEntry entry) throws Exception {
    assertThat(entry.<String>transact(connection -> "booked")).isEqualTo("booked");
  }

  private HeldLock lock(Elections node, String key) {
    Duration wait = Duration.ofMinutes(1);
    var result = node.locks("coins").tryLockAsync(Set.of(key), "flow", wait).toCompletableFuture();
    assertThat(time.runUntil(result::isDone, wait)).isTrue();
    return result.join().orElseThrow();
  }
}
