package io.primacy.election.tck.internal.timing;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.tck.internal.timing.SlowdownMeter.Sample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SlowdownMeterTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MILLI = SECOND / 1_000;

  private final List<Sample> samples = new ArrayList<>();
  private long now = -5 * SECOND; // System.nanoTime can be negative.

  /* Four times in a second, with 5 ms of work. */
  private void measure(int seconds, int slowdown) {
    for (int i = 0; i < 4 * seconds; i++) {
      now += SECOND / 4;
      samples.add(new Sample(now, 0, 5 * MILLI * slowdown, 5 * MILLI));
    }
  }

  private long highest(int last, int part) {
    return Math.round(SlowdownMeter.highest(samples, now, last * SECOND, part * SECOND));
  }

  @Test
  void theSlowdownIsZeroWithoutAMeasurement() {
    assertEquals(0, highest(10, 10));
  }

  @Test
  void theSlowdownIsAveragedOverTheMostRecentPeriod() {
    measure(10, 20);
    measure(10, 4);

    assertEquals(4, highest(10, 10));
    assertEquals(12, highest(20, 20), "The average of 20 and 4");
  }

  @Test
  void theSlowestPartIsFound() {
    measure(10, 1);
    measure(3, 20);
    measure(10, 1);

    assertEquals(1, highest(5, 3));
    assertEquals(20, highest(20, 3));
  }

  @Test
  void aProcessThatStoodStillForHalfOfTheTimeIsTwiceAsSlow() {
    measure(5, 1);
    now += 5 * SECOND;
    samples.add(new Sample(now, 5 * SECOND, 5 * MILLI, 5 * MILLI));

    assertEquals(2, highest(10, 10));
  }

  @Test
  void aProcessThatStandsStillNowIsSlow() {
    measure(5, 1);
    now += 10 * SECOND;

    assertThat(highest(5, 5)).isGreaterThan(50);
  }

  @Test
  void aMachineThatWasSuspendedForALeaseIsSlowAtOnce() {
    Duration lease = Duration.ofMinutes(10);
    AtomicLong jump = new AtomicLong();
    try (SlowdownMeter meter = SlowdownMeter.start(() -> System.currentTimeMillis() + jump.get())) {
      await("a measurement").until(() -> meter.average(lease).slowdown() > 0);

      jump.set(lease.toMillis());

      assertThat(meter.average(lease).slowdown()).isEqualTo(100);
    }
  }

  @Test
  @Timeout(60)
  void aMachineWithTooManyBusyThreadsIsSlow() throws InterruptedException {
    AtomicBoolean isDone = new AtomicBoolean();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 6 * Runtime.getRuntime().availableProcessors(); i++) {
      Thread thread =
          new Thread(() -> {
            while (!isDone.get()) {
              Thread.onSpinWait();
            }
          });
      thread.start();
      threads.add(thread);
    }
    try (SlowdownMeter meter = SlowdownMeter.start()) {
      Duration second = Duration.ofSeconds(1);
      await().until(() -> meter.average(second).isTooHigh());
    } finally {
      isDone.set(true);
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }
}
