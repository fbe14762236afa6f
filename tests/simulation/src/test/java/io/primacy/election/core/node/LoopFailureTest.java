package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.core.election.LeadershipRunner;
import io.primacy.election.core.loop.NodeLoop;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** An error on the event loop or in the store's client shuts down the whole node. */
class LoopFailureTest extends ManualNodeFixture {

  private static final String WHY =
      "The elections of node 'n1' have failed and stopped: java.lang.OutOfMemoryError: thrown by a test."
          + " Close them and open new ones, or restart the process.";

  private final List<String> told = new ArrayList<>();
  private final Contender contender =
      new Callbacks(
          leadership -> told.add("granted"),
          (leadership, reason) -> told.add("revoked " + reason + " held " + leadership.isHeld()));

  private static void fail() {
    throw new OutOfMemoryError("thrown by a test");
  }

  private Leadership lead(Node leading) {
    leading.election("ledger").campaign(Candidacy.plain(), contender);
    pass(100);
    return leading.election("ledger").leadership().orElseThrow();
  }

  private void requireFailed(Node failed) {
    assertEquals(List.of("granted", "revoked FAILED held false"), told);
    CompletableFuture<ElectionException> reason = failed.failed().toCompletableFuture();
    assertTrue(reason.isDone());
    assertEquals(WHY, reason.join().getMessage());
    assertEquals(SessionView.State.CLOSED, failed.session().state());
    assertEquals(WHY, failed.session().detail());
    assertEquals(WHY, failure(failed.pulse()));
    assertEquals(WHY, failure(failed.election("other").campaign(Candidacy.plain(), nobody)));
    CompletableFuture<Void> closed = failed.closeAsync().toCompletableFuture();
    pass(10);
    assertTrue(closed.isDone());
    assertEquals("The elections of node 'n1' are closed.", failure(failed.pulse()));
  }

  @Test
  void anErrorOnTheLoopEndsEverythingAndSaysSo() {
    Leadership leadership = lead(node);
    CompletableFuture<?> waiting = node.operations().node("n2").toCompletableFuture();
    store.beforeWrites.add(LoopFailureTest::fail);
    pass(1_010); // A renewal.
    assertFalse(leadership.isHeld());
    assertTrue(waiting.isDone());
    requireFailed(node);
  }

  @Test
  void aPersistentLinkageErrorInWritesFailsTheNode() {
    lead(node);
    for (int i = 0; i < 100; i++) {
      store.beforeWrites.add(() -> {
        throw new NoSuchMethodError("thrown by a test");
      });
    }
    pass(120_000);
    assertThat(node.failed().toCompletableFuture().getNow(null))
        .hasCauseInstanceOf(NoSuchMethodError.class);
  }

  /* A class that Java could not initialize for lack of memory is lost for good, logging's too. */
  @Test
  void aFailedNodeShutsDownEvenIfLoggingThrowsAnError() {
    endWithoutLog(() -> {
      throw new NoClassDefFoundError("thrown by a test");
    });
  }

  @Test
  void aFailedNodeShutsDownEvenIfLoggingThrowsAnException() {
    endWithoutLog(() -> {
      throw new IllegalStateException("thrown by a test");
    });
  }

  private void endWithoutLog(Runnable logging) {
    lead(node);
    Logger logger = Logger.getLogger(Node.class.getName());
    Level before = logger.getLevel();
    logger.setLevel(Level.ALL);
    logger.setFilter(line -> {
      logging.run();
      return false;
    });
    store.beforeWrites.add(LoopFailureTest::fail);
    try {
      assertTimeoutPreemptively(Duration.ofSeconds(10), () -> pass(1_010));
    } finally {
      logger.setFilter(null);
      logger.setLevel(before);
    }
    requireFailed(node);
  }

  @Test
  void openCallsFailAfterAnError() {
    lead(node);
    store.silent = true;
    CompletableFuture<?> read = node.operations().node("n2").toCompletableFuture();
    CompletableFuture<?> campaign =
        node.election("other").campaign(Candidacy.plain(), nobody).toCompletableFuture();
    loop.run();
    store.beforeWrites.add(LoopFailureTest::fail);
    pass(1_010);
    assertEquals(WHY, failure(read));
    assertEquals(WHY, failure(campaign));
  }

  @Test
  void anErrorOnTheStoresLoopFailsTheNode() {
    EventLoop[] ofStore = new EventLoop[1];
    Node other =
        Node.open(
            ElectionsConfig.builder()
                .node("n1")
                .timing(node.timing())
                .provider(
                    new TestProvider(context -> {
                      ofStore[0] = context.environment().newLoop("store");
                      return store;
                    }))
                .build(),
            loop.environment(threadsThatStay));
    lead(other);
    ofStore[0].execute(LoopFailureTest::fail);
    assertThrows(OutOfMemoryError.class, loop::run);
    pass(10);
    requireFailed(other);
  }

  @Test
  void anExceptionInOneElectionDoesNotPreventTheEndOfOthers() {
    node.election("first").campaign(Candidacy.plain(), contender);
    node.election("second").campaign(Candidacy.plain(), contender);
    pass(100);
    Logger logger = Logger.getLogger(LeadershipRunner.class.getName());
    logger.setFilter(line -> {
      throw new IllegalStateException("thrown by a test");
    });
    Level before = logger.getLevel();
    logger.setLevel(Level.ALL);
    store.ignoresWrites = true;
    try {
      assertThrows(IllegalStateException.class, () -> loop.pass(5_000));
    } finally {
      logger.setFilter(null);
      logger.setLevel(before);
    }
    threads.run();
    String end = "revoked LEASE_EXPIRED held false";
    assertEquals(List.of("granted", "granted", end, end), told);
  }

  @Test
  void theFailureHandlerIsRetriedAfterRunningOutOfMemory() {
    NodeLoop failing = new NodeLoop(loop, loop);
    int[] tries = {0};
    failing.setFailureHandler(() -> {
      if (++tries[0] < 3) {
        fail();
      }
    });
    failing.execute(LoopFailureTest::fail);
    failing.execute(() -> told.add("ran after the error"));
    loop.run();
    assertEquals(3, tries[0]);
    assertEquals(List.of(), told);
  }

  @Test
  void aTimerIsNotLostToAnException() {
    int[] rung = {0};
    Timer timer =
        new Timer(
            loop,
            loop,
            () -> {
              if (++rung[0] == 1) {
                throw new IllegalStateException("thrown by a test");
              }
            });
    timer.set(loop.nanoTime() + Duration.ofMillis(10).toNanos());
    assertThrows(IllegalStateException.class, () -> loop.pass(10));
    loop.pass(1_000);
    assertEquals(2, rung[0]);
  }
}
