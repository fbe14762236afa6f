package io.primacy.election.tck.sim;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The environment of one node, which can be frozen independently of the others.
 *
 * <p>While it is frozen, its clocks continue, but no task of its event loops or callbacks begins,
 * as in a process stopped by SIGSTOP. Afterwards everything that is due runs at once. In {@link
 * VirtualTime}, a callback that waits does not continue either. With real threads, a task that has
 * begun is not suspended.
 */
public final class Machine implements Environment {

  private final Environment world;
  private final EventLoop timers;
  private final List<Runnable> onThaw = new ArrayList<>(); // Guarded by this.
  private int freezes; // Guarded by this.
  private volatile long wallOffsetMillis;

  private final TimeSource clock =
      new TimeSource() {
        @Override
        public long nanoTime() {
          return world.time().nanoTime();
        }

        @Override
        public long wallMillis() {
          return world.time().wallMillis() + wallOffsetMillis;
        }
      };

  /**
   * Creates a machine.
   *
   * @param world the clock and threads of the test
   * @param timers the loop that runs the timer that ends each freeze
   */
  public Machine(Environment world, EventLoop timers) {
    this.world = world;
    this.timers = timers;
  }

  /** Stops the machine for some time. */
  public void freeze(Duration duration) {
    synchronized (this) {
      freezes++;
    }
    timers.schedule(duration, this::thaw);
  }

  /** Steps the wall clock, as a time server or a resume from suspend would. */
  public synchronized void stepWallClock(Duration step) {
    wallOffsetMillis += step.toMillis();
  }

  @Override
  public TimeSource time() {
    return clock;
  }

  @Override
  public EventLoop newLoop(String name) {
    FreezableLoop loop = new FreezableLoop(world.newLoop(name));
    synchronized (this) {
      onThaw.add(loop::wake);
    }
    return loop;
  }

  @Override
  public Executor newCallbacks(String name) {
    Executor base =
        world instanceof VirtualTime time
            ? time.newCallbacks(this::isFrozen)
            : world.newCallbacks(name);
    FreezableCallbacks callbacks = new FreezableCallbacks(base);
    synchronized (this) {
      onThaw.add(callbacks::wake);
    }
    return callbacks;
  }

  @Override
  public String process() {
    return world.process();
  }

  @Override
  public long nonce() {
    return world.nonce();
  }

  private synchronized boolean isFrozen() {
    return freezes > 0;
  }

  private void thaw() {
    List<Runnable> toWake;
    synchronized (this) {
      freezes--;
      toWake = isFrozen() ? List.of() : List.copyOf(onThaw);
    }
    toWake.forEach(Runnable::run);
  }

  private final class FreezableLoop implements EventLoop {

    private final EventLoop base;
    private final ArrayDeque<Runnable> due = new ArrayDeque<>(); // Confined to the loop.

    FreezableLoop(EventLoop base) {
      this.base = base;
    }

    @Override
    public void execute(Runnable task) {
      base.execute(() -> pass(task));
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      AtomicBoolean cancelled = new AtomicBoolean();
      Runnable unlessCancelled =
          () -> {
            if (!cancelled.get()) {
              task.run();
            }
          };
      Registration timer = base.schedule(delay, () -> pass(unlessCancelled));
      return () -> {
        cancelled.set(true);
        timer.close();
      };
    }

    @Override
    public void close() {
      base.close();
    }

    void wake() {
      base.execute(this::drain);
    }

    private void pass(Runnable task) {
      due.add(task);
      drain();
    }

    private void drain() {
      while (!due.isEmpty() && !isFrozen()) {
        due.remove().run();
      }
    }
  }

  private final class FreezableCallbacks implements Executor, AutoCloseable {

    private final Executor base;
    private final List<Runnable> due = new ArrayList<>(); // Guarded by this.

    FreezableCallbacks(Executor base) {
      this.base = base;
    }

    @Override
    public void execute(Runnable task) {
      base.execute(() -> pass(task));
    }

    @Override
    public void close() {
      if (base instanceof AutoCloseable closeable) {
        try {
          closeable.close();
        } catch (Exception e) {
          throw new IllegalStateException("The callback threads cannot be stopped", e);
        }
      }
    }

    synchronized void wake() {
      due.forEach(this::execute);
      due.clear();
    }

    private void pass(Runnable task) {
      synchronized (this) {
        if (isFrozen()) {
          due.add(task);
          return;
        }
      }
      task.run();
    }
  }
}
