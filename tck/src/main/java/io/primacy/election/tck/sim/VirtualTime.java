package io.primacy.election.tck.sim;

import static java.util.Objects.requireNonNull;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An environment whose clock advances only in {@link #advance} and {@link #runUntil}, on the thread
 * that calls them.
 *
 * <p>Event loops, timers and callbacks run one at a time inside these methods. A seed determines
 * the order of simultaneous events, so one seed always gives the same run. Code in this environment
 * must not block by other means. A callback that has to wait calls {@link #runUntil} or {@link
 * #advance} itself; other events continue meanwhile.
 */
public final class VirtualTime implements Environment {

  /** The largest random delay that is added to simultaneous events. */
  private static final int JITTER_NANOS = 50_000;

  /**
   * The minimum timer delay. Without it, code that keeps setting expired timers would stop the
   * clock.
   */
  private static final int MIN_DELAY_NANOS = 1_000;

  private final Random random;
  private final Callbacks callbacks = new Callbacks();
  private final EventQueue events = new EventQueue(); // Guarded by this, except for its time.

  private final TimeSource clock =
      new TimeSource() {
        @Override
        public long nanoTime() {
          return events.now();
        }

        @Override
        public long wallMillis() {
          return EventQueue.WALL_START_MILLIS + TimeUnit.NANOSECONDS.toMillis(events.now());
        }
      };

  private VirtualTime(long seed) {
    this.random = new Random(seed);
  }

  /** Creates an environment. */
  public static VirtualTime seeded(long seed) {
    return new VirtualTime(seed);
  }

  /** Advances the clock and runs everything that is due. */
  public void advance(Duration duration) {
    runUntil(() -> false, duration);
  }

  /**
   * Advances the clock until a condition holds.
   *
   * @param condition evaluated between any two events
   * @param limit the longest virtual time to wait
   * @return whether the condition holds
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = events.now() + limit.toNanos();
    BooleanSupplier wakeCondition = () -> condition.getAsBoolean() || events.now() >= end;
    if (callbacks.isCallbackThread()) {
      synchronized (this) {
        events.add(end, () -> {}); // Makes the clock reach the end.
      }
      callbacks.park(wakeCondition);
      return condition.getAsBoolean();
    }
    while (!condition.getAsBoolean()) {
      if (callbacks.resumeOne()) {
        continue;
      }
      Runnable next = takeUntil(end);
      if (next == null) {
        return condition.getAsBoolean();
      }
      next.run();
    }
    return true;
  }

  @Override
  public TimeSource time() {
    return clock;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new Loop();
  }

  @Override
  public Executor newCallbacks(String name) {
    return newCallbacks(() -> false);
  }

  /**
   * Creates an executor for the callbacks of a machine.
   *
   * @param frozen tells whether the machine is frozen, in which case a waiting callback is not
   *     resumed
   */
  Executor newCallbacks(BooleanSupplier frozen) {
    return task -> addWithJitter(() -> callbacks.run(task, frozen));
  }

  @Override
  public synchronized long nonce() {
    return random.nextLong();
  }

  private synchronized @Nullable Runnable takeUntil(long end) {
    return events.takeUntil(end);
  }

  private synchronized void addWithJitter(Runnable task) {
    events.add(events.now() + random.nextInt(JITTER_NANOS), task);
  }

  private synchronized void cancel(EventQueue.Event event) {
    events.cancel(event);
  }

  /*
   * An event loop in virtual time. Each posted task schedules one event, and each event runs the
   * oldest task, so jitter cannot reorder tasks.
   */
  private final class Loop implements EventLoop {

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(); // Guarded by VirtualTime.this.
    private boolean closed; // Guarded by VirtualTime.this.

    @Override
    public void execute(Runnable task) {
      synchronized (VirtualTime.this) {
        if (!closed) {
          tasks.add(task);
          addWithJitter(this::runOldestTask);
        }
      }
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      synchronized (VirtualTime.this) {
        long when = events.now() + Math.max(MIN_DELAY_NANOS, delay.toNanos());
        EventQueue.Event timer = events.add(when, () -> runUnlessClosed(task));
        return () -> cancel(timer);
      }
    }

    @Override
    public void close() {
      synchronized (VirtualTime.this) {
        closed = true;
        tasks.clear();
      }
    }

    private void runOldestTask() {
      Runnable task;
      synchronized (VirtualTime.this) {
        task = tasks.poll();
      }
      if (task != null) {
        runUnlessClosed(task);
      }
    }

    private void runUnlessClosed(Runnable task) {
      boolean open;
      synchronized (VirtualTime.this) {
        open = !closed;
      }
      if (open) {
        task.run();
      }
    }
  }

  /**
   * Runs each callback on its own thread, but at most one at a time and only while the thread that
   * advances the clock waits for it. A callback that never returns therefore blocks nothing else,
   * and the run stays deterministic.
   */
  private static final class Callbacks {

    /** The real time after which a callback is assumed to be blocked outside virtual time. */
    private static final long STUCK_TIMEOUT_SECONDS = 20;

    private final ExecutorService threads =
        Executors.newCachedThreadPool(task -> {
          Thread thread = new Thread(task, "virtual-callback");
          thread.setDaemon(true);
          return thread;
        });
    // Released when the running callback ends or parks.
    private final Semaphore yielded = new Semaphore(0);

    /*
     * This list needs no lock, because the clock's thread and the callbacks never run at the same
     * time.
     */
    private final List<Callback> parked = new ArrayList<>();

    private volatile @Nullable Callback running;

    boolean isCallbackThread() {
      Callback callback = running;
      return callback != null && callback.thread == Thread.currentThread();
    }

    /** Runs a callback until it ends or parks. */
    void run(Runnable task, BooleanSupplier frozen) {
      Callback callback = new Callback(task, frozen);
      running = callback;
      threads.execute(callback);
      await(callback);
    }

    /** Parks the calling callback until a condition holds. */
    void park(BooleanSupplier wakeCondition) {
      Callback callback = requireNonNull(running);
      callback.wakeCondition = wakeCondition;
      parked.add(callback);
      yielded.release();
      callback.resume.acquireUninterruptibly();
    }

    /**
     * Resumes one parked callback whose condition holds, and waits until it ends or parks again.
     * Returns false if there is no such callback.
     */
    boolean resumeOne() {
      for (Callback callback : parked) {
        if (!callback.frozen.getAsBoolean() && callback.wakeCondition.getAsBoolean()) {
          parked.remove(callback);
          running = callback;
          callback.resume.release();
          await(callback);
          return true;
        }
      }
      return false;
    }

    private void await(Callback callback) {
      try {
        if (!yielded.tryAcquire(STUCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              "A callback blocks its thread, but only virtual time can pass here. It must wait with"
                  + " VirtualTime.runUntil or VirtualTime.advance.");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("Interrupted while a callback ran", e);
      }
      running = null;
      Throwable failure = callback.failure;
      if (failure != null) {
        throw new IllegalStateException("A callback's task failed", failure);
      }
    }

    private final class Callback implements Runnable {

      private final Runnable task;
      private final BooleanSupplier frozen;
      private final Semaphore resume = new Semaphore(0);
      private BooleanSupplier wakeCondition = () -> true; // Confined like the parked list.
      private volatile @Nullable Thread thread;
      private @Nullable Throwable failure; // Confined like the parked list.

      Callback(Runnable task, BooleanSupplier frozen) {
        this.task = task;
        this.frozen = frozen;
      }

      @Override
      public void run() {
        thread = Thread.currentThread();
        try {
          task.run();
        } catch (RuntimeException | Error e) {
          failure = e;
        } finally {
          yielded.release();
        }
      }
    }
  }
}
