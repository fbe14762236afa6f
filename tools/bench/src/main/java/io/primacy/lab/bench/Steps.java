package io.primacy.lab.bench;

import io.primacy.lab.cluster.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The order, the random moments and the concurrency of the steps of a measurement. */
final class Steps implements AutoCloseable {

  /** The seed is fixed, so that every run injects its faults at the same moments. */
  static final long SEED = 8;

  private final Random random = new Random(SEED);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Threads.named("bench-step"));

  /** An action on one of several subjects. */
  interface Action<S> {
    void run(S subject) throws Exception;
  }

  /** The order of one round. It changes between rounds, so that no position is an advantage. */
  static <T> List<T> order(int round, List<T> all) {
    List<T> order = new ArrayList<>(all);
    Collections.rotate(order, -(round / 2 % Math.max(1, all.size())));
    if (round % 2 == 1) {
      Collections.reverse(order);
    }
    return order;
  }

  /** A random duration, uniformly distributed between zero and the given one. */
  Duration randomPart(Duration time) {
    return Duration.ofNanos((long) (random.nextDouble() * time.toNanos()));
  }

  /**
   * Runs tasks that mostly wait, each on a thread of its own.
   *
   * @return the results in the order of the tasks
   * @throws Exception if one of them failed
   */
  <T> List<T> together(List<Callable<T>> tasks) throws Exception {
    List<T> results = new ArrayList<>();
    for (Future<T> result : threads.invokeAll(tasks)) {
      try {
        results.add(result.get());
      } catch (ExecutionException e) {
        throw e.getCause() instanceof Exception cause ? cause : e;
      }
    }
    return results;
  }

  /** The same action on several subjects at once. */
  <S> void forEach(List<S> subjects, Action<S> action) throws Exception {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (S subject : subjects) {
      tasks.add(() -> {
        action.run(subject);
        return true;
      });
    }
    together(tasks);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
