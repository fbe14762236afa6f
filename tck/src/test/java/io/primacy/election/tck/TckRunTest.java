package io.primacy.election.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.rules.store.CallRules;
import io.primacy.election.tck.internal.rules.store.CloseRules;
import io.primacy.election.tck.internal.rules.store.VersionRules;
import io.primacy.election.tck.internal.rules.store.WriteRules;
import io.primacy.election.tck.internal.timing.MachineLoad;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Which rules run at the same time. */
class TckRunTest {

  private static final class TwoAtOnce extends SimulatedHarness {
    TwoAtOnce() {
      super(Environment.system());
    }

    @Override
    public int rulesAtOnce() {
      return 2;
    }
  }

  private final TckRun run =
      new TckRun(new TwoAtOnce(), (last, part) -> MachineLoad.NONE, Pattern.compile(".*"));
  private final Rule plain = rule(WriteRules.class, "aMissingRecordIsCreated");
  private final Rule faultOfServers = rule(VersionRules.class, "committedWritesSurviveARestart");
  private final Rule faultOfOneNode =
      rule(CallRules.class, "everyCallCompletesWhileTheClientIsCutOff");
  private final Rule countsThreads = rule(CloseRules.class, "closingLeavesNoThreads");

  private static Rule rule(Class<?> chapter, String name) {
    try {
      return chapter.getDeclaredMethod(name, TckCluster.class).getAnnotation(Rule.class);
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }

  private Future<Integer> entering(Rule rule) {
    CompletableFuture<Integer> place = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            place.complete(run.acquireSlot(rule));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    thread.setDaemon(true);
    thread.start();
    return place;
  }

  private static void requireWaiting(Future<Integer> entering) {
    assertThrows(TimeoutException.class, () -> entering.get(100, TimeUnit.MILLISECONDS));
  }

  @Test
  void rulesRunConcurrentlyUpToTheLimitOfTheHarness() throws Exception {
    assertEquals(0, run.acquireSlot(plain));
    assertEquals(1, run.acquireSlot(faultOfOneNode));
    Future<Integer> third = entering(plain);
    requireWaiting(third);

    run.releaseSlot(1);

    assertEquals(1, third.get(10, TimeUnit.SECONDS));
  }

  @Test
  void anExclusiveRuleRunsAlone() throws Exception {
    for (Rule alone : List.of(faultOfServers, countsThreads)) {
      int first = run.acquireSlot(plain);
      Future<Integer> entered = entering(alone);
      requireWaiting(entered);
      run.releaseSlot(first);
      int place = entered.get(10, TimeUnit.SECONDS);

      Future<Integer> next = entering(plain);
      requireWaiting(next);
      run.releaseSlot(place);

      run.releaseSlot(next.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void anExclusiveRuleLetsOtherRulesGoFirst() throws Exception {
    int first = run.acquireSlot(plain);
    run.acquireSlot(plain);
    Future<Integer> alone = entering(faultOfServers);
    requireWaiting(alone);
    Future<Integer> later = entering(plain);
    requireWaiting(later);

    run.releaseSlot(first);

    assertEquals(first, later.get(10, TimeUnit.SECONDS));
    requireWaiting(alone);
  }
}
