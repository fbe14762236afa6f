package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.fence.jdbc.Ledger.unaware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Tests the fencing of locks with real databases and with nodes in virtual time. Virtual time
 * stands still between the steps of a test, so a node behaves like a frozen process.
 */
@ParameterizedClass
@ValueSource(strings = {"postgresql", "mariadb", "mysql"})
@Timeout(120)
@NeedsMysql
@Tag("service")
class LockFenceTest {

  private static final Duration LEASE = SimulatedStore.LEASE;

  @AutoClose private static final PostgresServer postgres = PostgresServer.start();
  @AutoClose private static final MysqlServer mysql = MysqlServer.start();

  @Parameter String driver;
  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections n1 = store.elections("n1");
  private final Elections n2 = store.elections("n2");
  private final Queue<Connection> nextConnections = new ArrayDeque<>();
  private Ledger ledger;
  private LockFence fence1;
  private LockFence fence2;

  @BeforeEach
  void empty() throws SQLException {
    ledger = isPostgres() ? Ledger.on(postgres) : Ledger.on(url());
    fence1 = fence(url());
    fence2 = fence(url());
  }

  private boolean isPostgres() {
    return driver.equals("postgresql");
  }

  private String url() {
    return isPostgres() ? postgres.url() : driver.equals("mysql") ? mysql.mysqlUrl() : mysql.url();
  }

  private DataSource source(String url) {
    if (!isPostgres()) {
      return MysqlServer.dataSource(url);
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return source;
  }

  private LockFence fence(String url) {
    return LockFence.of(source(url)).withPatience(Duration.ofMillis(1));
  }

  private Optional<HeldLock> tryLock(Elections node, String key, Duration wait) {
    CompletableFuture<Optional<HeldLock>> result =
        node.locks("coins").tryLockAsync(Set.of(key), "flow", wait).toCompletableFuture();
    assertThat(time.runUntil(result::isDone, LEASE.multipliedBy(5))).isTrue();
    return result.join();
  }

  private HeldLock lock(Elections node, String key) {
    return tryLock(node, key, LEASE.multipliedBy(3)).orElseThrow();
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static HeldLock held(String node, long generation, long floor) {
    return unaware(new LockHolder("default", node, generation, Map.of(), floor));
  }

  private static FenceEntry.Work<Boolean> writes(String word) {
    return connection -> {
      Ledger.write(connection, token(1), word);
      return true;
    };
  }

  private static boolean execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }

  private List<String> rows() throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = ledger.open();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery("select election from primacy_fence")) {
      while (found.next()) {
        rows.add(found.getString(1));
      }
    }
    return rows;
  }

  @Test
  void aFrozenHolderCannotCommitAfterTheNextOneHasEntered() throws Exception {
    HeldLock old = lock(n1, "a");
    try (Connection frozen = ledger.open()) {
      LockEntry.Transaction transaction = fence1.enter(old).guard(frozen);
      writes("late").in(frozen);
      store.disconnect("n1");

      fence2.enter(lock(n2, "a")).transact(writes("next"));

      assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
      Jdbc.discard(frozen);
      transaction.close();
    }
    assertThatThrownBy(() -> fence1.enter(unaware(old.holder())).transact(writes("later")))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("of node n1 has been shut out");
    store.reconnect("n1");
    fence1.enter(lock(n1, "b")).transact(writes("new session"));
    assertThat(ledger.lines()).containsExactly("1 next", "1 new session");
  }

  @ParameterizedTest
  @ValueSource(strings = {"update primacy_fence set token = 1", "delete from primacy_fence"})
  void theNextLockWritesAfterTheDatabaseHasLostTheEntry(String loss) throws Exception {
    HeldLock first = lock(n1, "a");
    LockEntry entry = fence1.enter(first);
    ledger.run(loss);

    assertThatThrownBy(() -> entry.transact(writes("refused")))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("has lost commits");

    assertThat(first.isHeld()).isFalse();
    fence1.enter(lock(n1, "a")).transact(writes("next"));
    assertThat(ledger.lines()).containsExactly("1 next");
  }

  @Test
  void aGuardAtRepeatableReadNoticesALostEntry() throws Exception {
    HeldLock first = lock(n1, "a");
    LockEntry entry = fence1.enter(first);
    ledger.run("delete from primacy_fence");

    // A transaction that began just after the entry may still count as an earlier one.
    Await.await("the lock ends")
        .until(() -> {
          try (Connection connection = ledger.open()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            assertThatThrownBy(() -> entry.guard(connection))
                .isInstanceOf(first.isHeld() ? SQLException.class : StaleTokenException.class);
          }
          return !first.isHeld();
        });

    fence1.enter(lock(n1, "a")).transact(writes("next"));
    assertThat(ledger.lines()).containsExactly("1 next");
  }

  @Test
  void aFormerHolderIsFencedAgainAfterAFailoverUndidItsFencing() throws Exception {
    fence2.enter(lock(n2, "b")); // This entry survives the failover.
    LockEntry frozen = fence1.enter(unaware(lock(n1, "a").holder()));
    ledger.run("drop table if exists replicated");
    ledger.run("create table replicated as select * from primacy_fence where node = 'n1'");
    store.disconnect("n1");
    LockEntry next = fence2.enter(lock(n2, "a"));
    changeServer();
    next.transact(writes("nothing is lost"));

    ledger.run(
        "update primacy_fence set token = (select token from replicated), process = (select process from replicated)"
            + " where election = (select election from replicated)");
    changeServer();

    assertThatThrownBy(() -> next.transact(writes("unprotected")))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("has lost commits");
    fence2.enter(lock(n2, "a")).transact(writes("next"));
    assertThatThrownBy(() -> frozen.transact(writes("late")))
        .isInstanceOf(StaleTokenException.class);
    assertThat(ledger.lines()).containsExactly("1 nothing is lost", "1 next");
  }

  @Test
  void aTransactionThatHasCheckedTheRowOfAnotherNodeDoesNotKeepThatNodeOut() throws Exception {
    fence1.enter(lock(n1, "a"));
    store.disconnect("n1");
    LockEntry next = fence2.enter(lock(n2, "a"));
    changeServer();
    store.reconnect("n1");

    try (Connection frozen = ledger.open()) {
      LockEntry.Transaction transaction = next.guard(frozen);
      fence1.enter(lock(n1, "b")).transact(writes("back"));
      Jdbc.discard(frozen);
      transaction.close();
    }

    assertThat(ledger.lines()).containsExactly("1 back");
  }

  /** Changes what the fence recognizes a server by. */
  private void changeServer() throws SQLException {
    if (isPostgres()) {
      ledger.run("checkpoint");
      postgres.crash();
      postgres.restart();
    } else {
      new Ledger(MysqlServer.dataSource(mysql.administratorUrl()))
          .run("set global server_id = @@global.server_id + 1");
    }
  }

  @Test
  void aHolderThatFrozeBeforeItsFirstTransactionCannotEnter() throws Exception {
    HeldLock old = lock(n1, "a");
    store.disconnect("n1");
    fence2.enter(lock(n2, "a"));

    assertThatThrownBy(() -> fence1.enter(unaware(old.holder())))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void otherThreadsStopWaitingForAnEntryThatGetsNoConnection() throws Exception {
    assumeTrue(isPostgres(), "The database plays no part in this.");
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> returned = new CompletableFuture<>();
    DataSource exhausted =
        proxy(
            DataSource.class,
            (self, method, arguments) -> {
              asked.complete(null);
              returned.join();
              return method.invoke(source(url()), arguments);
            });
    LockFence fence = LockFence.of(exhausted).withPatience(Duration.ofMillis(1));
    HeldLock first = lock(n1, "a");
    HeldLock second = lock(n1, "b");
    FutureTask<LockEntry> entering = new FutureTask<>(() -> fence.enter(first));
    new Thread(entering).start();
    asked.join();

    try {
      assertThatThrownBy(() -> fence.enter(second)).isInstanceOf(SQLTransientException.class);
      // A thread that comes later does not wait at all, so it cannot notice an interrupt.
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> fence.enter(second)).isInstanceOf(SQLTransientException.class);
    } finally {
      Thread.interrupted();
      returned.complete(null);
    }

    entering.get().transact(writes("first"));
    fence.enter(second).transact(writes("second"));
    assertThat(ledger.lines()).containsExactly("1 first", "1 second");
  }

  @Test
  void aReleaseWaitsForTheTransactionAndPreventsTheNextOne() throws Exception {
    HeldLock lock = lock(n1, "a");
    LockEntry entry = fence1.enter(lock);
    entry.transact(connection -> {
      lock.close();
      assertThat(tryLock(n2, "a", LEASE)).isEmpty();
      return writes("pinned").in(connection);
    });

    assertThatThrownBy(() -> entry.transact(writes("released")))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageStartingWith("The lock on [a] was released or lost.");
    assertThatThrownBy(() -> fence1.enter(lock)).hasMessageContaining("was released or lost");
    assertThat(lock(n2, "a").holder().lost()).isEmpty();
    assertThat(ledger.lines()).containsExactly("1 pinned");
  }

  @Test
  void aFailureOfTheWorkDoesNotCostTheLock() throws Exception {
    HeldLock lock = lock(n1, "a");
    LockEntry entry = fence1.enter(lock);
    assertThatThrownBy(() -> entry.transact(connection -> execute(connection, "select no_such")))
        .isInstanceOf(SQLException.class);
    try (Connection connection = ledger.open()) {
      LockEntry.Transaction transaction = entry.guard(connection);
      writes("rolled back").in(connection);
      transaction.close();
      connection.commit();
    }

    assertThat(lock.isHeld()).isTrue();
    assertThat(ledger.lines()).isEmpty();
  }

  @Test
  void aCommitInFlightCannotLandAfterTheNextHolderEnters() throws Exception {
    try (Connection real = ledger.open()) {
      HeldLock lock = lock(n1, "a");
      LockEntry entry = entryThatFirstUses(brokenDuringItsCommit(real), lock);

      assertThatThrownBy(() -> entry.transact(writes("late"))).hasMessage("connection lost");

      requireShutOut(lock, real);
    }
  }

  @Test
  void anApplicationCommitInFlightCannotLandAfterTheNextHolderEnters() throws Exception {
    try (Connection real = ledger.open()) {
      Connection broken = brokenDuringItsCommit(real);
      HeldLock lock = lock(n1, "a");
      try (LockEntry.Transaction transaction = fence1.enter(lock).guard(broken)) {
        writes("late").in(broken);
        transaction.check();
        assertThatThrownBy(broken::commit).hasMessage("connection lost");
      }

      requireShutOut(lock, real);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "commit, HY000, nothing",
    "commit, HY000, prepareStatement",
    "createStatement, 08006, nothing",
    "createStatement, HY000, isValid"
  })
  void transactGivesUpTheLockIfItsTransactionMayStillBeOpen(
      String failingCall, String state, String nextFailingCall) throws Exception {
    try (Connection real = ledger.open()) {
      HeldLock lock = lock(n1, "a");
      LockEntry entry =
          entryThatFirstUses(reconnecting(real, failingCall, state, nextFailingCall), lock);

      assertThatThrownBy(() -> entry.transact(connection -> execute(connection, "select 1")))
          .hasMessage("connection lost");

      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  void transactGivesUpTheLockIfALibraryWrapsTheLossOfItsConnection() throws Exception {
    HeldLock lock = lock(n1, "a");
    Exception wrapped = new IllegalStateException(new SQLException("connection lost", "08006"));
    FenceEntry.Work<Boolean> work =
        connection -> {
          throw wrapped; // The connection works again, as after the driver has reconnected.
        };

    assertThatThrownBy(() -> fence1.enter(lock).transact(work)).isSameAs(wrapped);

    assertThat(lock.isHeld()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, nothing", "true, prepareStatement", "false, isValid"})
  void closeGivesUpTheLockIfItsTransactionMayStillBeOpen(boolean isInDoubt, String nextFailingCall)
      throws Exception {
    HeldLock lock = lock(n1, "a");
    try (Connection real = ledger.open();
        Connection connection = reconnecting(real, "commit", "08006", nextFailingCall);
        LockEntry.Transaction transaction = fence1.enter(lock).guard(connection)) {
      assertThatThrownBy(connection::commit).hasMessage("connection lost");
      if (isInDoubt) {
        transaction.inDoubt();
      }
    }
    assertThat(lock.isHeld()).isFalse();
  }

  /* A StaleTokenException promises a rollback, so the caller would repeat the work. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommitWhoseAnswerIsLostIsNotCalledRefused(boolean canAsk) throws Exception {
    DataSource answerless =
        Pool.intercepting(
            source(url()),
            "commit",
            real -> {
              real.commit();
              real.close();
              fence2.enter(held("n2", 20, 10));
              throw new SQLException("connection lost", "08006");
            });
    LockEntry entry = entryThatFirstUses(answerless.getConnection(), held("n1", 10, 0));
    if (!canAsk) {
      Connection closed = ledger.open();
      closed.close();
      nextConnections.add(closed);
    }

    Throwable failure = catchThrowable(() -> entry.transact(writes("booked")));

    if (isPostgres() && canAsk) {
      assertThat(failure).isNull(); // Only PostgreSQL can confirm the commit.
    } else {
      assertThat(failure).hasMessage("connection lost");
    }
    assertThat(ledger.lines()).containsExactly("1 booked");
  }

  /** Enters on working connections, and returns an entry whose first transaction gets this one. */
  private LockEntry entryThatFirstUses(Connection first, HeldLock lock) throws Exception {
    DataSource source = source(url());
    DataSource pool =
        proxy(
            DataSource.class,
            (self, method, none) ->
                nextConnections.isEmpty() ? source.getConnection() : nextConnections.remove());
    LockEntry entry = LockFence.of(pool).enter(lock);
    nextConnections.add(first);
    return entry;
  }

  /**
   * After the failing call, the driver continues in a new session, while the server keeps the
   * transaction open. The new session is lost at the next failing call.
   */
  private Connection reconnecting(
      Connection real, String failingCall, String state, String nextFailingCall) {
    AtomicReference<Connection> session = new AtomicReference<>(real);
    return Forwarding.proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (session.get().equals(real) && method.getName().equals(failingCall)) {
            session.set(
                Pool.intercepting(source(url()), nextFailingCall, Connection::close)
                    .getConnection());
            session.get().setAutoCommit(false);
            throw new SQLException("connection lost", state);
          }
          return Forwarding.call(session.get(), method, arguments);
        });
  }

  private void requireShutOut(HeldLock lock, Connection pending) throws Exception {
    long session = n1.session().incarnation();
    lock.close();
    fence2.enter(lock(n2, "a")).transact(writes("next"));
    assertThatThrownBy(pending::commit).isInstanceOf(SQLException.class);
    Jdbc.discard(pending);

    fence1.enter(lock(n1, "b")).transact(writes("goes on"));
    assertThat(ledger.lines()).containsExactly("1 next", "1 goes on");
    assertThat(n1.session().incarnation()).isEqualTo(session);
  }

  /** The driver gives up the connection, while the server keeps its transaction open. */
  private static Connection brokenDuringItsCommit(Connection real) {
    AtomicBoolean isBroken = new AtomicBoolean();
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (!isBroken.get() && !method.getName().equals("commit")) {
            return method.invoke(real, arguments);
          }
          isBroken.set(true);
          return switch (method.getName()) {
            case "isClosed" -> true;
            case "isValid" -> false;
            case "close", "abort" -> null;
            default -> throw new SQLException("connection lost", "08006");
          };
        });
  }

  @Test
  void afterARecoveryAllEarlierSessionsAreShutOutEvenWithoutAClaimOrARow() throws Exception {
    LockEntry idle = fence1.enter(held("idle", 90, 0));
    LockEntry elsewhere = fence1.enter(unaware(new LockHolder("other", "n1", 5, Map.of(), 0)));
    try (Connection frozen = ledger.open()) {
      fence1.enter(held("frozen", 100, 0)).guard(frozen);
      writes("late").in(frozen);

      fence2.enter(held("n2", 101, 100)).transact(writes("next"));

      assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
      Jdbc.discard(frozen);
    }
    assertThatThrownBy(() -> idle.transact(writes("late"))).isInstanceOf(StaleTokenException.class);
    assertThatThrownBy(() -> fence1.enter(held("unknown", 100, 0)))
        .isInstanceOf(StaleTokenException.class);
    fence1.enter(held("frozen", 101, 100)).transact(writes("new session"));
    elsewhere.transact(writes("other namespace"));
    assertThat(ledger.lines()).containsExactly("1 next", "1 new session", "1 other namespace");
  }

  @Test
  void enteringCompletesTheFencingThatADeadNodeBegan() throws Exception {
    assumeFalse(isPostgres(), "only MySQL and MariaDB need a second step");
    try (Connection frozen = ledger.open()) {
      fence1.enter(held("n1", 10, 0)).guard(frozen);
      frozen.commit(); // As a stored procedure does. The work goes on without a guard.
      ledger.run("update primacy_fence set token = 21 where election = 'locks:default/n1'");

      fence2.enter(unaware(new LockHolder("default", "n2", 20, Map.of("n1", 10L), 0)));

      assertThatThrownBy(() -> writes("late").in(frozen)).isInstanceOf(SQLException.class);
      Jdbc.discard(frozen);
    }
  }

  @Test
  void aNodeThatWasShutOutByMistakeGoesOnWithItsNextLock() throws Exception {
    HeldLock lock = lock(n1, "a");
    LockEntry entry = fence1.enter(lock);
    Map<String, Long> lost = Map.of("n1", lock.holder().generation());
    fence2.enter(unaware(new LockHolder("default", "n2", 20, lost, 0)));

    assertThatThrownBy(() -> entry.transact(writes("refused")))
        .isInstanceOf(StaleTokenException.class);
    assertThat(lock.isHeld()).isFalse();
    fence1.enter(lock(n1, "a")).transact(writes("accepted"));
  }

  @Test
  void eachNodeHasOneRowWhateverItsKeysFencesAndName() throws Exception {
    for (int i = 0; i < 10; i++) {
      (i % 2 == 0 ? fence1 : fence2).enter(lock(n1, "key " + i)).transact(writes("ok"));
    }
    assertThat(rows()).containsExactly("locks:default/n1");

    String longest = "n".repeat(119);
    fence1.enter(unaware(new LockHolder(longest + 1, longest + 1, 9, Map.of(), 0)));
    fence1.enter(unaware(new LockHolder(longest + 1, longest + 2, 8, Map.of(), 0)));
    fence1.enter(unaware(new LockHolder(longest + 2, longest + 1, 7, Map.of(), 0)));
    assertThat(rows()).hasSize(4);
  }
}
