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

  private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

  /*
   * The CPU time of one measurement. It is longer than a scheduler time slice, so that other
   * runnable threads get to preempt the work.
   */
  private static final long WORK_NANOS = Duration.ofMillis(5).toNanos();

  /*
   * If the work takes longer than this, the whole process was paused.
   */
  private static final long MAX_WORK_NANOS = 50 * WORK_NANOS;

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
   * @param lateness how much longer than planned the pause was
   * @param elapsed how long the work took
   * @param cpuTime the CPU time that the work used
   */
  record Sample(long end, long lateness, long elapsed, long cpuTime) {

    /** Returns the time in which the work ran or competed with other threads for a processor. */
    private long runnableTime() {
      return Math.min(elapsed, MAX_WORK_NANOS);
    }

    /** Returns the time in which the whole process is assumed to have been paused. */
    private long stalledTime() {
      return lateness + elapsed - runnableTime();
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
      meter.scheduleMeasurement();
    }
    return meter;
  }

  private void scheduleMeasurement() {
    long plannedStart = System.nanoTime() + PAUSE_NANOS;
    loop.schedule(Duration.ofNanos(PAUSE_NANOS), () -> measure(plannedStart));
  }

  private void measure(long plannedStart) {
    long start = System.nanoTime();
    long before = THREADS.getCurrentThreadCpuTime();
    long cpuTime = 0;
    while (cpuTime < WORK_NANOS) {
      cpuTime = THREADS.getCurrentThreadCpuTime() - before;
    }
    long end = System.nanoTime();
    add(new Sample(end, Math.max(0, start - plannedStart), end - start, cpuTime));
    detectSuspension();
    scheduleMeasurement();
  }

  /*
   * Records a forward jump of the wall clock as a stall. The monotonic clock can stop while a
   * laptop or a virtual machine is suspended. The wall clock then jumps ahead, which ends the
   * nodes' leases just as a stall of that length would.
   */
  private synchronized void detectSuspension() {
    long offset = wallOffset();
    long suspended = offset - lastWallOffset;
    lastWallOffset = offset;
    if (suspended > PAUSE_NANOS) {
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
  public MachineLoad highest(Duration period, Duration window) {
    List<Sample> all;
    synchronized (this) {
      if (!samples.isEmpty()) {
        detectSuspension(); // A rule can fail before the next measurement.
      }
      all = List.copyOf(samples);
    }
    return MachineLoad.now(highest(all, System.nanoTime(), period.toNanos(), window.toNanos()));
  }

  /**
   * Returns how many times slower a thread ran than on a free processor, averaged over the worst
   * {@code window} within the most recent {@code period}.
   *
   * @return 0 if nothing has been measured
   */
  static double highest(List<Sample> samples, long now, long period, long window) {
    double highest = slowdown(samples, now, window);
    for (int i = 0; i < samples.size(); i++) {
      long end = samples.get(i).end();
      if (now - end <= period - window) {
        highest = Math.max(highest, slowdown(samples.subList(0, i + 1), end, window));
      }
    }
    return highest;
  }

  /** Returns the average slowdown in the period that ends at {@code end}, or 0 without samples. */
  private static double slowdown(List<Sample> samples, long end, long period) {
    if (samples.isEmpty()) {
      return 0;
    }
    // Both sums start at 1, so that their ratio is 1 if the period contains no sample.
    long runnableTime = 1;
    long cpuTime = 1;
    // The next sample may be overdue, which also counts as a stall.
    long stalledTime = Math.max(0, end - samples.getLast().end() - PAUSE_NANOS - MAX_WORK_NANOS);
    for (Sample sample : samples) {
      if (end - sample.end() < period) {
        runnableTime += sample.runnableTime();
        cpuTime += sample.cpuTime();
        stalledTime += sample.stalledTime();
      }
    }
    long unstalledTime = Math.max(period - stalledTime, period / MAX_SLOWDOWN);
    // The slowdown from stalls is multiplied by the slowdown from competing threads.
    return Math.min(MAX_SLOWDOWN, (double) period / unstalledTime * runnableTime / cpuTime);
  }

  @Override
  public void close() {
    loop.close();
  }
}
