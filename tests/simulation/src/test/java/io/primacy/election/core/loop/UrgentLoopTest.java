package io.primacy.election.core.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Urgent tasks and timers overtake ordinary tasks without starving them. */
class UrgentLoopTest {

  private final ManualLoop hand = new ManualLoop();
  private final NodeLoop loop = new NodeLoop(hand, hand);
  private final EventLoop urgent = loop.urgent();
  private final List<String> ran = new ArrayList<>();

  @Test
  void urgentTasksOvertakeOthersAndKeepTheirOrder() {
    loop.execute(() -> ran.add("a"));
    loop.execute(() -> ran.add("b"));
    urgent.execute(() -> ran.add("urgent 1"));
    urgent.execute(() -> ran.add("urgent 2"));
    hand.run();
    assertEquals(List.of("urgent 1", "a", "urgent 2", "b"), ran);
  }

  @Test
  void endlessUrgentTasksDoNotStarveOtherTasks() {
    Runnable[] endless = new Runnable[1];
    endless[0] = () -> urgent.execute(endless[0]);
    urgent.execute(endless[0]);
    loop.execute(() -> ran.add("a"));
    loop.execute(() -> ran.add("b"));
    for (int i = 0; i < 3; i++) {
      hand.step();
    }
    assertEquals(List.of("a", "b"), ran);
  }

  @Test
  void aDueTimerOvertakesTasksAndFiresOnce() {
    urgent.schedule(Duration.ofMillis(10), () -> ran.add("rang"));
    urgent.schedule(Duration.ofMillis(10), () -> ran.add("was cancelled")).close();
    loop.schedule(Duration.ofMillis(5), () -> hand.freezeAfter(0, Duration.ofMillis(20)));
    loop.schedule(Duration.ofMillis(5), hand::nanoTime);
    loop.schedule(Duration.ofMillis(6), () -> ran.add("a"));
    hand.pass(100);
    assertEquals(List.of("rang", "a"), ran);
  }

  @Test
  void noExceptionIsLostIfTwoTasksFail() {
    loop.execute(() -> fail("other"));
    urgent.execute(() -> fail("urgent"));
    List<String> reported = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      try {
        hand.step();
      } catch (IllegalStateException e) {
        reported.add(e.getMessage());
        for (Throwable suppressed : e.getSuppressed()) {
          reported.add(suppressed.getMessage());
        }
      }
    }
    assertEquals(List.of("urgent", "other"), reported);
  }

  @Test
  void aFailedUrgentTaskDoesNotPreventTheNextTask() {
    loop.execute(() -> ran.add("a"));
    urgent.execute(() -> fail("urgent"));
    assertThrows(IllegalStateException.class, hand::step);
    assertEquals(List.of("a"), ran);
  }

  private static void fail(String why) {
    throw new IllegalStateException(why);
  }
}
