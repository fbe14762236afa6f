package io.primacy.election.tck.sim;

import io.primacy.testing.Seeds;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The true time and the random numbers of one simulated run. The seed determines the whole run.
 *
 * <p>Unlike {@link VirtualTime}, it runs callbacks on the calling thread as well. They cannot wait,
 * but a run takes only milliseconds. All times are in nanoseconds.
 */
public final class SeededScheduler {

  public final RandomGenerator random;
  private final EventQueue events = new EventQueue();

  public SeededScheduler(long seed) {
    // The first numbers of java.util.Random are almost the same for neighbouring seeds.
    random = new SplittableRandom(Seeds.shifted(seed));
  }

  /** The time since the start of the run. */
  public long now() {
    return events.now();
  }

  /** What a correct wall clock shows. */
  public long wallMillis() {
    return EventQueue.WALL_START_MILLIS + now() / 1_000_000;
  }

  public void schedule(long delay, Runnable task) {
    events.add(now() + Math.max(0, delay), task);
  }

  /** Runs the next event and returns true, or advances to {@code until} if none is due by then. */
  public boolean step(long until) {
    Runnable next = events.takeUntil(until);
    if (next == null) {
      return false;
    }
    next.run();
    return true;
  }

  /** Advances the time, and runs a check after each event. */
  public void runFor(long time, Runnable check) {
    long until = now() + time;
    while (step(until)) {
      check.run();
    }
  }

  /** A random delay with an exponential distribution, so some are much longer than the mean. */
  public long delay(long mean) {
    return (long) (-mean * Math.log(1 - random.nextDouble()));
  }

  /** Returns true with this probability. */
  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }
}
