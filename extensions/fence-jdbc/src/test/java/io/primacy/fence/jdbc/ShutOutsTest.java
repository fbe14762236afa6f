package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.unaware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a former holder of a lock is shut out, whatever happens between the steps of {@link
 * LockFence#enter}. On MariaDB, because one statement can make it look like another server.
 */
@Timeout(300)
@NeedsMysql
@Tag("service")
class ShutOutsTest {

  private static final HeldLock FORMER = held("n1", 10, Map.of(), 0);

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  private Ledger ledger;
  private int connectionsBeforeEvent;

  private static HeldLock held(String node, long generation, Map<String, Long> lost, long floor) {
    return unaware(new LockHolder("default", node, generation, lost, floor));
  }

  /** After a recovery, the floor replaces the list of the nodes that have lost locks. */
  private static HeldLock successor(boolean isAfterRecovery) {
    return isAfterRecovery ? held("n2", 20, Map.of(), 10) : held("n2", 20, Map.of("n1", 10L), 0);
  }

  private static LockFence fence(DataSource source) {
    return LockFence.of(source).withPatience(Duration.ofMillis(1));
  }

  private static LockFence fence() {
    return fence(server.dataSource());
  }

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server.url());
  }

  @Test
  void eachNewFormerHolderIsShutOutAlthoughOthersAreCached() throws Exception {
    LockFence fence = fence();
    fence.enter(successor(false));
    LockEntry laterGeneration = fence().enter(held("n1", 11, Map.of(), 0));
    LockEntry otherNode = fence().enter(held("n3", 5, Map.of(), 0));

    fence.enter(held("n2", 20, Map.of("n1", 10L, "n3", 5L), 0));
    assertThat(canWrite(otherNode)).isFalse();
    fence.enter(held("n2", 20, Map.of("n1", 11L), 0));
    assertThat(canWrite(laterGeneration)).isFalse();
  }

  @Test
  void aNewGenerationShutsOutItsNodesEarlierOne() throws Exception {
    LockFence fence = fence();
    LockEntry former = fence.enter(FORMER);
    assertThat(canWrite(fence.enter(held("n1", 11, Map.of(), 0)))).isTrue();
    assertThat(canWrite(former)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryCompletesAShutOutThatHasFailed(boolean isAfterRecovery) throws Exception {
    atEachStep(
        () -> {
          throw new SQLException("The pool is exhausted.");
        },
        eventful -> {
          LockEntry former = fence().enter(FORMER);
          LockFence fence = fence(eventful);
          assertThat(catchThrowable(() -> fence.enter(successor(isAfterRecovery))) != null)
              .isEqualTo(hasHappened());
          if (hasHappened()) {
            fence.enter(successor(isAfterRecovery));
          }
          assertThat(canWrite(former)).isFalse();
        });
  }

  @Test
  void aFloorStopsANodeThatIsStillEntering() throws Exception {
    atEachStep(
        () -> fence().enter(successor(true)),
        eventful -> {
          Throwable refusal = catchThrowable(() -> write(fence(eventful).enter(FORMER)));
          assertThat(refusal instanceof StaleTokenException).isEqualTo(hasHappened());
        });
  }

  /* The rival stores its token, and dies before it has ended the former holder's connection. */
  @Test
  void aRivalThatOvertakesAShutOutDoesNotCompleteIt() throws Exception {
    atEachStep(
        () -> setToken("n1", 23),
        eventful -> {
          try (Connection frozen = ledger.open()) {
            fence().enter(FORMER).guard(frozen);
            frozen.commit(); // As a stored procedure does. The work goes on without a guard.
            fence(eventful).enter(successor(false));
            assertThatThrownBy(() -> execute(frozen, "select 1")).isInstanceOf(SQLException.class);
            Jdbc.discard(frozen);
          }
        });
  }

  @Test
  void aFailoverThatLosesAShutOutWhileItIsStoredLetsOnlyOneHolderWrite() throws Exception {
    atEachStep(
        () -> {
          ledger.run("replace into primacy_fence select * from replicated");
          changeServer();
        },
        eventful -> {
          LockEntry former = fence().enter(FORMER);
          replicate();
          LockFence fence = fence(eventful);
          // Entering fails if it notices the loss.
          boolean hasWritten = catchThrowable(() -> write(fence.enter(successor(false)))) == null;
          assertThat(hasWritten && canWrite(former)).isFalse();
        });
  }

  @Test
  void aFailoverThatKeepsOnlyTheBeginningOfAFloorIsNoticed() throws Exception {
    LockEntry next = fence().enter(successor(true));
    setToken("", 21);
    changeServer();
    assertThatThrownBy(() -> write(next)).hasMessageContaining("has lost commits");
  }

  @Test
  void aFailoverIsNoticedIfOnlyTheLastOfSeveralShutOutsIsLost() throws Exception {
    LockFence fence = fence();
    LockEntry needsFloor = fence.enter(held("n2", 20, Map.of(), 5));
    LockEntry needsBoth = fence.enter(held("n2", 20, Map.of("n1", 10L), 5));
    setToken("n1", 20);
    changeServer();
    write(needsFloor);
    assertThatThrownBy(() -> write(needsBoth)).hasMessageContaining("has lost commits");
  }

  /* The server's id stays the same, so only the loss of the node's own token reveals the restore. */
  @Test
  void theShutOutsAreRepeatedAfterARestore() throws Exception {
    LockEntry former = fence().enter(FORMER);
    replicate();
    LockFence fence = fence();
    LockEntry next = fence.enter(successor(false));
    ledger.run("delete from primacy_fence");
    ledger.run("insert into primacy_fence select * from replicated");

    assertThat(canWrite(next)).isFalse();
    write(fence.enter(held("n2", 21, Map.of("n1", 10L), 0)));
    assertThat(canWrite(former)).isFalse();
  }

  private interface Scenario {
    void run(DataSource eventful) throws Exception;
  }

  /**
   * Repeats a scenario, with the event before its first connection, before its second, and so on.
   * Each step of the fence takes a connection of its own.
   */
  private void atEachStep(Ledger.Task event, Scenario scenario) throws Exception {
    DataSource eventful =
        Forwarding.proxy(
            DataSource.class,
            (source, getConnection, none) -> {
              if (connectionsBeforeEvent-- == 0) {
                event.run();
              }
              return server.dataSource().getConnection();
            });
    int steps = 0;
    do {
      ledger.run("delete from primacy_fence");
      connectionsBeforeEvent = steps++;
      scenario.run(eventful);
    } while (hasHappened());
    assertThat(steps).isGreaterThan(4);
  }

  private boolean hasHappened() {
    return connectionsBeforeEvent < 0;
  }

  private static void write(LockEntry entry) throws Exception {
    entry.transact(connection -> execute(connection, "delete from line"));
  }

  private static boolean canWrite(LockEntry entry) throws Exception {
    try {
      write(entry);
      return true;
    } catch (StaleTokenException refused) {
      return false;
    }
  }

  private void setToken(String node, long token) throws SQLException {
    ledger.run(
        "update primacy_fence set token = %d where election = 'locks:default/%s'"
            .formatted(token, node));
  }

  private void replicate() throws SQLException {
    ledger.run("drop table if exists replicated");
    ledger.run("create table replicated as select * from primacy_fence");
  }

  private static void changeServer() throws SQLException {
    new Ledger(MysqlServer.dataSource(server.administratorUrl()))
        .run("set global server_id = @@global.server_id + 1");
  }
}
