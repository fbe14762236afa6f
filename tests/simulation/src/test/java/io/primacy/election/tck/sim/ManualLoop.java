package io.primacy.election.tck.sim;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * An event loop and a clock that the test advances step by step. Nothing is random: tasks run
 * before timers, and take no time unless they call {@link #block}.
 */
public final class ManualLoop implements EventLoop, TimeSource {

  /**
   * Mutation tests cause many endless loops, so they need to notice each one within milliseconds.
   */
  private static final boolean IMPATIENT = Boolean.getBoolean("loop.impatient");

  private static final int MAX_TASKS_AT_ONCE = IMPATIENT ? 1_000 : 100_000;
  private static final int MAX_TIMERS_AT_ONCE = MAX_TASKS_AT_ONCE / 10;
  private static final long MAX_READINGS_PER_TASK = IMPATIENT ? 2_000 : Long.MAX_VALUE;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final EventQueue events = new EventQueue();
  private final Set<Timer> timers = new HashSet<>();
  private final MachineClock clock;
  private long suspended; // Timers do not count this time.
  private int readingsUntilFreeze = -1;
  private Duration freeze = Duration.ZERO;
  private long readingsInTask;
  private boolean closed;

  /** A loop whose monotonic clock starts at this value. */
  public ManualLoop(long origin) {
    clock = new MachineClock(() -> events.now() + suspended, 1, origin);
  }

  /** A loop whose monotonic clock overflows after a little more than a second. */
  public ManualLoop() {
    // The odd offset keeps round times away from Long.MAX_VALUE, which the core uses for "never".
    this(Long.MAX_VALUE - Duration.ofSeconds(1).toNanos() - 7);
  }

  /** An environment in which a node uses this loop and this clock. */
  public Environment environment(Executor callbacks) {
    return new Environment() {
      @Override
      public TimeSource time() {
        return ManualLoop.this;
      }

      @Override
      public EventLoop newLoop(String name) {
        return ManualLoop.this;
      }

      @Override
      public Executor newCallbacks(String name) {
        return callbacks;
      }

      @Override
      public long nonce() {
        return 5;
      }
    };
  }

  /** Runs only the next task. */
  public void step() {
    readingsInTask = 0;
    tasks.remove().run();
  }

  /** Runs the queued tasks and those that they add. No time passes. */
  public ManualLoop run() {
    readingsInTask = 0;
    for (int ran = 0; !tasks.isEmpty(); ran++) {
      if (ran == MAX_TASKS_AT_ONCE) {
        throw new AssertionError("The loop never becomes idle");
      }
      step();
    }
    return this;
  }

  /** Advances the clock, and runs all tasks after each timer. */
  public ManualLoop pass(Duration duration) {
    long end = events.now() + duration.toNanos();
    run();
    int firedAtSameTime = 0;
    while (true) {
      long before = events.now();
      Runnable timer = events.takeUntil(end);
      if (timer == null) {
        return this;
      }
      firedAtSameTime = events.now() > before ? 0 : firedAtSameTime + 1;
      if (firedAtSameTime == MAX_TIMERS_AT_ONCE) {
        throw new AssertionError("A timer fires again and again while no time passes");
      }
      timer.run();
      run();
    }
  }

  public ManualLoop pass(long millis) {
    return pass(Duration.ofMillis(millis));
  }

  /** The running task takes this long. Timers that fire meanwhile queue up behind the tasks. */
  public void block(Duration duration) {
    long end = events.now() + duration.toNanos();
    for (Runnable timer = events.takeUntil(end); timer != null; timer = events.takeUntil(end)) {
      tasks.add(timer);
    }
  }

  /** The number of timers that have neither fired nor been cancelled. */
  public int timers() {
    return timers.size();
  }

  /** Freezes the process right after a reading of the monotonic clock; 0 means the next reading. */
  public void freezeAfter(int readings, Duration duration) {
    readingsUntilFreeze = readings;
    freeze = duration;
  }

  public boolean hasFrozen() {
    return readingsUntilFreeze < 0;
  }

  /** Suspends the machine: the monotonic clock stops, while the other clocks go on. */
  public void suspend(Duration duration) {
    suspended += duration.toNanos();
    clock.suspend(duration.toNanos());
  }

  public void stepWallClock(Duration step) {
    clock.stepWallClock(step.toNanos());
  }

  /** From now on the clock reports the uptime, as on Linux. */
  public void reportUptime() {
    clock.reportsUptime = true;
  }

  @Override
  public long nanoTime() {
    if (++readingsInTask > MAX_READINGS_PER_TASK) {
      readingsInTask = 0;
      throw new AssertionError("A task never ends");
    }
    long now = clock.nanoTime();
    if (readingsUntilFreeze-- == 0) {
      events.advanceTo(events.now() + freeze.toNanos());
    }
    return now;
  }

  @Override
  public long wallMillis() {
    return clock.wallMillis();
  }

  @Override
  public OptionalLong uptimeNanos() {
    return clock.uptimeNanos();
  }

  @Override
  public void execute(Runnable task) {
    if (!closed) {
      tasks.add(task);
    }
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    Timer timer = new Timer(delay, task);
    timers.add(timer);
    return timer;
  }

  @Override
  public void close() {
    closed = true;
    tasks.clear();
    Set.copyOf(timers).forEach(Timer::close);
  }

  private final class Timer implements Registration {

    private final EventQueue.Event event;

    Timer(Duration delay, Runnable task) {
      event =
          events.add(
              events.now() + delay.toNanos(),
              () -> {
                if (timers.remove(this)) {
                  task.run();
                }
              });
    }

    @Override
    public void close() {
      if (timers.remove(this)) {
        events.cancel(event);
      }
    }
  }
}
