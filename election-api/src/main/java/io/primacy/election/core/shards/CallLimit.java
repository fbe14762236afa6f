package io.primacy.election.core.shards;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Limits how many calls of a shard group wait for the store at the same time. Otherwise the calls
 * for many shards could delay the renewals of all sessions for longer than a lease. Confined to the
 * serial executor of the group.
 */
final class CallLimit {

  /** The maximum total weight of the calls in flight. An ordinary call has weight 1. */
  private static final int MAX_WEIGHT = 4;

  /**
   * Taking a shard over from another node counts double, so that fewer calls compete with it while
   * the shard has no owner.
   */
  private static final int TAKEOVER_WEIGHT = 2;

  private final Executor serial;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private int runningWeight;

  private record Waiting(BooleanSupplier takesOver, Consumer<Runnable> call) {}

  CallLimit(Executor serial) {
    this.serial = serial;
  }

  /**
   * Runs a call now or later.
   *
   * @param takesOver whether another node still owns the shard when the call begins
   * @param call receives a callback, which it must run once when the store has answered
   */
  void run(BooleanSupplier takesOver, Consumer<Runnable> call) {
    waiting.add(new Waiting(takesOver, call));
    runWaiting();
  }

  /**
   * Starts as many queued calls as fit. Call this when the result of {@code takesOver} may have
   * changed.
   */
  void runWaiting() {
    while (!waiting.isEmpty()) {
      int weight = waiting.element().takesOver().getAsBoolean() ? TAKEOVER_WEIGHT : 1;
      if (runningWeight + weight > MAX_WEIGHT) {
        return;
      }
      runningWeight += weight;
      Consumer<Runnable> next = waiting.remove().call();
      serial.execute(() -> next.accept(() -> release(weight)));
    }
  }

  private void release(int weight) {
    runningWeight -= weight;
    runWaiting();
  }
}
