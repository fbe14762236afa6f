package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects process pauses: a thread wakes up at short intervals and measures how late it is. This
 * reveals garbage collection pauses, an overloaded or frozen machine and a stopped process, but not
 * a single hung application thread.
 */
final class StallCheck implements HealthCheck {

  private static final Setting<Duration> LIMIT =
      Setting.duration("limit", "the longest tolerated process pause")
          .withDefault(Duration.ofSeconds(1));

  /* A stall shows up in only one result, so a single failure must count. */
  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "stall",
          List.of(LIMIT),
          Schedule.DEFAULT.withFall(1),
          settings -> StallCheck.started(Environment.system().time(), settings.get(LIMIT)));

  private static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final TimeSource time;
  private final long limit;
  private final AtomicLong maxDelayNanos = new AtomicLong(); // Since the last check.

  private volatile long nextBeatNanos; // Written by the heartbeat thread, read by check().
  private final CountDownLatch closed = new CountDownLatch(1);

  private StallCheck(TimeSource time, Duration limit) {
    this.time = time;
    this.limit = limit.toMillis();
    this.nextBeatNanos = time.nanoTime() + BEAT_NANOS;
  }

  static StallCheck started(TimeSource time, Duration limit) {
    StallCheck check = new StallCheck(time, limit);
    Executor thread = Environment.system().newCallbacks("health-heartbeat");
    thread.execute(check::beat);
    Prober.Threads.close(thread); // The thread exits when its only task returns.
    return check;
  }

  @Override
  public HealthCheck.Result check(Duration timeout) {
    long overdue = Math.max(maxDelayNanos.getAndSet(0), time.nanoTime() - nextBeatNanos);
    long delayMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, overdue));
    return delayMillis <= limit
        ? HealthCheck.Result.healthy("at most " + delayMillis + " ms late")
        : HealthCheck.Result.unhealthy(
            "the process did not run for " + delayMillis + " ms, allowed " + limit + " ms");
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void beat() {
    try {
      while (!closed.await(BEAT_NANOS, TimeUnit.NANOSECONDS)) {
        // Read the clock only once, or a pause between two readings would go unnoticed.
        long now = time.nanoTime();
        maxDelayNanos.accumulateAndGet(now - nextBeatNanos, Math::max);
        nextBeatNanos = now + BEAT_NANOS;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
