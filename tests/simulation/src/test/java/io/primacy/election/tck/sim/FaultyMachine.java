package io.primacy.election.tck.sim;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The environment of one process in a random run. Its clocks drift, its tasks start after random
 * delays, and it can be paused, suspended and killed. All times are in nanoseconds of true time.
 */
public final class FaultyMachine implements Environment {

  private static final long MEAN_TASK_DELAY = 20_000;
  private static final long MEAN_CALLBACK_DELAY = 100_000;

  private final SeededScheduler scheduler;
  private final double rate;
  private final MachineClock clock;
  private long pausedUntil;
  private boolean killed;

  /**
   * @param rate the speed of its monotonic clock; 1 is exact
   */
  public FaultyMachine(SeededScheduler scheduler, double rate) {
    this.scheduler = scheduler;
    this.rate = rate;
    long origin = scheduler.random.nextLong();
    clock = new MachineClock(scheduler::now, rate, origin);
    clock.reportsUptime = origin % 2 == 0; // Not every operating system does.
  }

  /** Stops the process while its clocks go on, like a garbage collection. */
  public void pause(long duration) {
    pausedUntil = Math.max(pausedUntil, scheduler.now() + duration);
  }

  /** Like {@link #pause}, but the monotonic clock stops too. */
  public void suspend(long duration) {
    if (isRunning()) {
      pause(duration);
      clock.suspend(duration);
    }
  }

  /** A defect for mutants: all clocks stop during a suspension. */
  public void hideSuspensions() {
    clock.hidesSuspensions = true;
  }

  /** Changes the wall clock, like an operator or NTP. */
  public void stepWallClock(long step) {
    clock.stepWallClock(step);
  }

  public void kill() {
    killed = true;
  }

  public boolean isKilled() {
    return killed;
  }

  public boolean isRunning() {
    return !killed && pausedUntil <= scheduler.now();
  }

  /** Runs a task after a delay, later if the process is paused, and never if it is killed. */
  public void schedule(long delay, Runnable task) {
    scheduler.schedule(delay, () -> whenRunning(task));
  }

  private void whenRunning(Runnable task) {
    if (isRunning()) {
      task.run();
    } else if (!killed) {
      schedule(pausedUntil - scheduler.now() + 1, task);
    }
  }

  @Override
  public TimeSource time() {
    return clock;
  }

  @Override
  public EventLoop newLoop(String name) {
    // The guard's routine checks draw no random numbers, so they do not change what a seed finds.
    return new Loop(
        name.endsWith("-guard") ? () -> MEAN_TASK_DELAY : () -> scheduler.delay(MEAN_TASK_DELAY));
  }

  /* Callbacks can overtake each other, as if each had its own thread. */
  @Override
  public Executor newCallbacks(String name) {
    return task -> schedule(scheduler.delay(MEAN_CALLBACK_DELAY), task);
  }

  @Override
  public long nonce() {
    return scheduler.random.nextLong();
  }

  /* Each task adds one turn. A turn runs the oldest task, so random delays keep the order. */
  private final class Loop implements EventLoop {

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final LongSupplier taskDelay;
    private boolean closed;

    Loop(LongSupplier taskDelay) {
      this.taskDelay = taskDelay;
    }

    @Override
    public void execute(Runnable task) {
      if (!closed) {
        tasks.add(task);
        FaultyMachine.this.schedule(taskDelay.getAsLong(), this::turn);
      }
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      Timer timer = new Timer();
      FaultyMachine.this.schedule(
          (long) (delay.toNanos() / rate) + 1,
          timer.unlessCancelled(() -> execute(timer.unlessCancelled(task))));
      return timer;
    }

    @Override
    public void close() {
      closed = true;
      tasks.clear();
    }

    private void turn() {
      Runnable task = tasks.poll();
      if (task != null) {
        task.run();
      }
    }
  }

  private static final class Timer implements Registration {

    private boolean cancelled;

    Runnable unlessCancelled(Runnable task) {
      return () -> {
        if (!cancelled) {
          task.run();
        }
      };
    }

    @Override
    public void close() {
      cancelled = true;
    }
  }
}
