package io.primacy.election.tck.internal.timing;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how slowly threads run on this machine: periodically does a short piece of work, and
 * compares its elapsed time with its CPU time.
 */
public final class SlowdownMeter implements LoadMeter {

  private static final long PAUSE = Duration.ofMillis(200).toNanos();

  /*
   * The CPU time of one measurement. It is longer than a scheduler time slice, so that other
   * runnable threads get to preempt the work.
   */
  private static final long WORK = Duration.ofMillis(5).toNanos();

  /*
   * If the work takes longer than this, the whole process was paused.
   */
  private static final long LONGEST_WORK = 50 * WORK;

  /* This many samples cover the longest rule. */
  private static final int MAX_SAMPLES = 2_000;

  /*
   * The slowdown that is reported for a paused process.
   */
  private static final long MAX_SLOWDOWN = 100;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final EventLoop loop = Environment.system().newLoop("tck-load");
  private final LongSupplier wallMillis;
  private final List<Sample> samples = new ArrayList<>(); // Guarded by this.
  private long lastWallOffset; // Guarded by this.

  /**
   * One measurement: a pause, and the work after it. All times are in nanoseconds.
   *
   * @param end when the work ended
   * @param late how much longer than planned the pause was
   * @param taken how long the work took
   * @param worked the CPU time that the work used
   */
  record Sample(long end, long late, long taken, long worked) {

    /** Returns the time in which the work ran or competed with other threads for a processor. */
    private long shared() {
      return Math.min(taken, LONGEST_WORK);
    }

    /** Returns the time in which the whole process is assumed to have been paused. */
    private long stoodStill() {
      return late + taken - shared();
    }
  }

  private SlowdownMeter(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
    this.lastWallOffset = wallOffset();
  }

  public static SlowdownMeter start() {
    return start(System::currentTimeMillis);
  }

  static SlowdownMeter start(LongSupplier wallMillis) {
    SlowdownMeter meter = new SlowdownMeter(wallMillis);
    if (THREADS.isCurrentThreadCpuTimeSupported()) {
      meter.pause();
    }
    return meter;
  }

  private void pause() {
    long planned = System.nanoTime() + PAUSE;
    loop.schedule(Duration.ofNanos(PAUSE), () -> measure(planned));
  }

  private void measure(long planned) {
    long start = System.nanoTime();
    long before = THREADS.getCurrentThreadCpuTime();
    long worked = 0;
    while (worked < WORK) {
      worked = THREADS.getCurrentThreadCpuTime() - before;
    }
    long end = System.nanoTime();
    add(new Sample(end, Math.max(0, start - planned), end - start, worked));
    noteSuspension();
    pause();
  }

  /*
   * Records a forward jump of the wall clock as a stall. The monotonic clock can stop while a
   * laptop or a virtual machine is suspended. The wall clock then jumps ahead, which ends the
   * nodes' leases just as a stall of that length would.
   */
  private synchronized void noteSuspension() {
    long offset = wallOffset();
    long suspended = offset - lastWallOffset;
    lastWallOffset = offset;
    if (suspended > PAUSE) {
      add(new Sample(System.nanoTime(), suspended, 0, 0));
    }
  }

  private long wallOffset() {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()) - System.nanoTime();
  }

  private synchronized void add(Sample sample) {
    samples.add(sample);
    if (samples.size() > MAX_SAMPLES) {
      samples.remove(0);
    }
  }

  @Override
  public MachineLoad highest(Duration last, Duration part) {
    List<Sample> all;
    synchronized (this) {
      if (!samples.isEmpty()) {
        noteSuspension(); // A rule can fail before the next measurement.
      }
      all = List.copyOf(samples);
    }
    return MachineLoad.now(highest(all, System.nanoTime(), last.toNanos(), part.toNanos()));
  }

  /**
   * Returns how many times slower a thread ran than on a free processor, averaged over the worst
   * {@code window} within the most recent {@code period}.
   *
   * @return 0 if nothing has been measured
   */
  static double highest(List<Sample> samples, long now, long last, long part) {
    double highest = slowdown(samples, now, part);
    for (int i = 0; i < samples.size(); i++) {
      long end = samples.get(i).end();
      if (now - end <= last - part) {
        highest = Math.max(highest, slowdown(samples.subList(0, i + 1), end, part));
      }
    }
    return highest;
  }

  private static double slowdown(List<Sample> samples, long end, long period) {
    if (samples.isEmpty()) {
      return 0;
    }
    // Both sums start at 1, so that their ratio is 1 if the period contains no sample.
    long shared = 1;
    long worked = 1;
    // The next sample may be overdue, which also counts as a stall.
    long stoodStill =
        Math.max(0, end - samples.get(samples.size() - 1).end() - PAUSE - LONGEST_WORK);
    for (Sample sample : samples) {
      if (end - sample.end() < period) {
        shared += sample.shared();
        worked += sample.worked();
        stoodStill += sample.stoodStill();
      }
    }
    long ran = Math.max(period - stoodStill, period / MAX_SLOWDOWN);
    // The slowdown from stalls is multiplied by the slowdown from competing threads.
    return Math.min(MAX_SLOWDOWN, (double) period / ran * shared / worked);
  }

  @Override
  public void close() {
    loop.close();
  }
}
