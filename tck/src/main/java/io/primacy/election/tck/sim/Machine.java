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
 * VirtualTime}, a callback that is waiting in {@link VirtualTime#runUntil} or {@link
 * VirtualTime#advance} does not resume either. With real threads, a task that has begun is not
 * suspended.
 */
public final class Machine implements Environment {

  private final Environment world;
  private final EventLoop timers;
  private final List<Runnable> onThaw = new ArrayList<>(); // Guarded by this.
  private int activeFreezes; // Guarded by this.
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
      activeFreezes++;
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
    Executor delegate =
        world instanceof VirtualTime time
            ? time.newCallbacks(this::isFrozen)
            : world.newCallbacks(name);
    FreezableCallbacks callbacks = new FreezableCallbacks(delegate);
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
    return activeFreezes > 0;
  }

  private void thaw() {
    List<Runnable> toWake;
    synchronized (this) {
      activeFreezes--;
      toWake = isFrozen() ? List.of() : List.copyOf(onThaw);
    }
    toWake.forEach(Runnable::run);
  }

  private final class FreezableLoop implements EventLoop {

    private final EventLoop delegate;
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>(); // Confined to the loop.

    FreezableLoop(EventLoop delegate) {
      this.delegate = delegate;
    }

    @Override
    public void execute(Runnable task) {
      delegate.execute(() -> runOrDefer(task));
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
      Registration timer = delegate.schedule(delay, () -> runOrDefer(unlessCancelled));
      return () -> {
        cancelled.set(true);
        timer.close();
      };
    }

    @Override
    public void close() {
      delegate.close();
    }

    void wake() {
      delegate.execute(this::drain);
    }

    private void runOrDefer(Runnable task) {
      deferred.add(task);
      drain();
    }

    private void drain() {
      while (!deferred.isEmpty() && !isFrozen()) {
        deferred.remove().run();
      }
    }
  }

  private final class FreezableCallbacks implements Executor, AutoCloseable {

    private final Executor delegate;
    private final List<Runnable> deferred = new ArrayList<>(); // Guarded by this.

    FreezableCallbacks(Executor delegate) {
      this.delegate = delegate;
    }

    @Override
    public void execute(Runnable task) {
      delegate.execute(() -> runOrDefer(task));
    }

    @Override
    public void close() {
      if (delegate instanceof AutoCloseable closeable) {
        try {
          closeable.close();
        } catch (Exception e) {
          throw new IllegalStateException("The callback threads cannot be stopped", e);
        }
      }
    }

    synchronized void wake() {
      deferred.forEach(this::execute);
      deferred.clear();
    }

    private void runOrDefer(Runnable task) {
      synchronized (this) {
        if (isFrozen()) {
          deferred.add(task);
          return;
        }
      }
      task.run();
    }
  }
}
