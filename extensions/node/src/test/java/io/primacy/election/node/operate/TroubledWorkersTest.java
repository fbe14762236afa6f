package io.primacy.election.node.operate;

import static io.primacy.election.node.operate.SimulatedWorkers.GROUP;
import static io.primacy.election.node.operate.SimulatedWorkers.SHARDS;
import static io.primacy.election.node.operate.SimulatedWorkers.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Where shards run while checks or work fail, and what the workers log, in virtual time. */
class TroubledWorkersTest {

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.primacy.election.shards.LocalShards");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  private final SimulatedWorkers workers = new SimulatedWorkers();

  @BeforeEach
  void captureLog() {
    logger.setLevel(Level.WARN); // A command in an earlier test may have limited the log to errors.
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void close() {
    logger.detachAppender(log);
    logger.setLevel(null);
    workers.close();
  }

  private List<String> messages() {
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void shardsLeaveASickWorkerWithin35SecondsAndReturnAfterTheQuietPeriod() {
    workers.settle(THREE);
    workers.failsCheck.add("n1");
    workers.pass(35);
    assertThat(workers.owned()).containsExactly(0, 6, 6);
    assertThat(messages())
        .singleElement()
        .asString()
        .contains("away from n1", "data: no login", "primacy.health.checks.NAME.elections");
    workers.repair();
    workers.pass(60);
    assertThat(workers.owned()).containsExactly(0, 6, 6);
    workers.pass(15);
    assertThat(workers.owned()).containsExactly(4, 4, 4);
    assertThat(workers.starts).isEqualTo(8);
  }

  @Test
  @Tag("slow")
  void aBusyShardStopsWanderingAndThePlannerSaysWhy() {
    workers.settle(THREE);
    workers.busyShard = "7";
    for (int second = 0; second < 600; second += 5) {
      workers.pass(5);
      assertThat(workers.owned()).allMatch(count -> count <= SHARDS / 2);
    }
    assertThat(workers.owned()).containsExactly(4, 4, 4);
    assertThat(workers.starts).isLessThanOrEqualTo(3 * SHARDS);
    assertThat(messages())
        .filteredOn(text -> text.contains("does not depend on the load"))
        .allMatch(text -> text.contains("(data: no login)"))
        .map(text -> text.replaceAll(".*must now fail for (\\d+) s.*", "$1"))
        .containsExactly("40", "120", "600");
  }

  @ParameterizedTest
  @CsvSource({"false, 35", "true, 600"})
  @Tag("slow")
  void shardsStillLeaveALostWorkerWhileTheBrakeIsOn(boolean isBusy, int seconds) {
    workers.settle(THREE);
    workers.busyShard = "7";
    workers.pass(600);
    String busy = workers.owner("7").orElseThrow();
    String lost =
        THREE.stream().filter(node -> node.equals(busy) == isBusy).findFirst().orElseThrow();
    workers.failsCheck.add(lost);
    workers.pass(seconds);
    assertThat(workers.owned().get(THREE.indexOf(lost))).isZero();
  }

  @Test
  void aCheckThatNamesAnElectionMovesNoShard() {
    workers.checkedElections = Set.of("reports");
    workers.failsCheck.add("n1");
    workers.settle(THREE);
    assertThat(workers.owned()).containsExactly(4, 4, 4);
  }

  @Test
  void aSickWorkerStandsInIfNobodyElseCan() {
    workers.failsCheck.add("n2");
    workers.settle(List.of("n1", "n2"));
    assertThat(workers.owned()).containsExactly(SHARDS, 0);

    workers.breakWork((node, shard) -> node.equals("n1"));
    workers.pass(10);
    assertThat(workers.owned()).containsExactly(0, SHARDS);
  }

  @Test
  void deadWorkStartsAgainAndALateReportChangesNothing() {
    workers.settle(List.of("n1"));
    OwnedShard dead = workers.running.get("0");
    for (int report = 0; report < 2; report++) {
      dead.fail(new IllegalStateException("the stream ended"));
      workers.pass(10);
      assertThat(workers.starts).isEqualTo(1);
    }
    assertThat(dead.ended()).isCompletedWithValue(EndReason.CONTENDER_FAILED);
    assertThat(workers.doctor()).anyMatch(each -> each.message().contains("the stream ended"));
  }

  @Test
  void aFailureReportedDuringAHandoverIsIgnored() {
    workers.settle(List.of("n1"));
    workers.whileStopping = owned -> owned.fail(new InterruptedException());
    workers.settle(List.of("n2"));
    assertThat(workers.owned()).containsExactly(6, 6);
    assertThat(workers.snapshot().troubledShards()).isEmpty();
  }

  @Test
  void aBrokenWorkerInterruptsTheOthersLessAndLessUntilItRestarts() {
    workers.settle(THREE);
    workers.breakWork((node, shard) -> node.equals("n1"));
    workers.pass(30);
    workers.starts = 0;
    workers.pass(7 * 60);
    assertThat(workers.starts).as("after one, three and seven minutes").isEqualTo(3 * 4);

    workers.stop("n1");
    workers.repair();
    workers.settle(List.of("n1"));
    assertThat(workers.owned()).containsExactly(4, 4, 4);
  }

  @Test
  void aStandbyThatFallsSickHandsBackWithoutWaiting() {
    workers.failsStart = (node, shard) -> node.equals("n1");
    workers.settle(List.of("n1", "n2"));
    workers.pass(150);
    workers.repair();
    workers.failsCheck.add("n2");
    workers.pass(35);
    assertThat(workers.owned()).containsExactly(SHARDS, 0);
  }

  @Test
  void theFirstNodeBackAfterAnOutageWaitsForTheOthers() {
    returnAloneAfterAnOutage();
    workers.store.reconnect("n2");
    workers.store.reconnect("n3");
    workers.pass(20);
    assertThat(workers.owned()).containsExactly(4, 4, 4);
  }

  @Test
  void theFirstNodeBackTakesAllShardsIfTheOthersStayAway() {
    returnAloneAfterAnOutage();
    workers.pass(20);
    assertThat(workers.owned()).containsExactly(SHARDS, 0, 0);
  }

  private void returnAloneAfterAnOutage() {
    workers.settle(THREE);
    THREE.forEach(workers.store::disconnect);
    workers.pass(30);
    workers.store.reconnect("n1");
    workers.pass(7);
    assertThat(workers.owned()).containsExactly(4, 0, 0);
    assertThat(workers.planned()).containsExactly(4, 4, 4);
  }

  @Test
  void aNamedShardThatThePlanDropsIsReported() {
    workers.group = ShardGroup.named(GROUP, Map.of("bank-a", 1, "bank-b", 1));
    workers.settle(List.of("n1"));
    workers.group = ShardGroup.named(GROUP, Map.of("bank-a", 1));
    workers.settle(List.of("n2"));
    workers.drain("n1");
    workers.pass(30);
    assertThat(messages()).singleElement().asString().contains("n1 lists", "bank-b");
    assertThat(workers.doctor())
        .anyMatch(each -> each.message().contains("the plan has 1, but n1 lists 2"))
        .noneMatch(each -> each.verdict() == Verdict.BAD);
  }

  @Test
  void aDifferentShardCountIsLoggedWithAdviceToStopAllNodesFirst() {
    workers.settle(List.of("n1", "n2"));
    workers.group = ShardGroup.numbered(GROUP, SHARDS + 1);
    workers.start("n3");
    workers.pass(5);
    workers.stop("n2"); // The plan changes.
    workers.pass(15);
    assertThat(messages()).singleElement().asString().contains("stop all nodes first");
  }
}
