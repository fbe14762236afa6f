package io.primacy.election.spi;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The machine as it is. */
enum SystemEnvironment implements Environment {
  INSTANCE;

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final Path UPTIME = Path.of("/proc/uptime");

  private static final TimeSource TIME =
      new TimeSource() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }

        /* Java has no access to CLOCK_BOOTTIME, which Linux also writes into this file. */
        @Override
        public OptionalLong uptimeNanos() {
          try {
            String seconds = Files.readString(UPTIME).split(" ", 2)[0];
            return OptionalLong.of(new BigDecimal(seconds).movePointRight(9).longValueExact());
          } catch (IOException | ArithmeticException | NumberFormatException e) {
            return OptionalLong.empty(); // Not Linux.
          }
        }
      };

  @Override
  public TimeSource time() {
    return TIME;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new ThreadLoop(name);
  }

  @Override
  public Executor newCallbacks(String name) {
    return new CallbackThreads(name, TIME);
  }

  @Override
  public long nonce() {
    return RANDOM.nextLong();
  }

  @Override
  public Registration atShutdown(Runnable task) {
    Thread hook = new Thread(task, "primacy-shutdown");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException shutsDown) {
      return () -> {}; // What is opened now ends with the process.
    }
    return () -> {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shutsDown) {
        // The task runs already.
      }
    };
  }

  @Override
  public String process() {
    String machine = PodToken.machine(PodToken.FILE).map(name -> "/" + name).orElse("");
    return ProcessHandle.current().pid() + "@" + host() + machine;
  }

  /** Asks no name server, which could take long. */
  private static String host() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException | SecurityException notLinux) {
      String windows = System.getenv().getOrDefault("COMPUTERNAME", "unknown-host");
      return System.getenv().getOrDefault("HOSTNAME", windows);
    }
  }

  /**
   * A loop on one daemon thread.
   *
   * <p>The thread exists from the beginning and lasts until the close, whatever a task throws: it
   * alone ends leaderships, also when the process can create no thread and has no memory left. It
   * therefore allocates nothing between two tasks, which no executor of the JDK guarantees.
   */
  static final class ThreadLoop implements EventLoop {

    private static final Logger LOG = System.getLogger(ThreadLoop.class.getName());

    private static final long FOREVER = Long.MAX_VALUE / 2;

    private record Entry(long at, long order, Runnable task) {}

    /* Times of the monotonic clock are compared by difference: they may overflow. */
    private static final Comparator<Entry> BY_TIME =
        (one, other) -> {
          int byTime = Long.compare(one.at - other.at, 0);
          return byTime != 0 ? byTime : Long.compare(one.order, other.order);
        };

    private final Object lock = new Object();
    private final ArrayDeque<Entry> tasks = new ArrayDeque<>(); // Guarded by lock.
    private final TreeSet<Entry> delayed = new TreeSet<>(BY_TIME); // Guarded by lock.
    private long given; // Guarded by lock.
    private boolean closed; // Guarded by lock.
    private boolean sleeps; // Guarded by lock.
    private long wakesAt; // Guarded by lock.
    private final Thread thread;

    ThreadLoop(String name) {
      this.thread = new Thread(this::work, name);
      thread.setDaemon(true);
      thread.start();
    }

    @Override
    public void execute(Runnable task) {
      synchronized (lock) {
        if (closed) {
          LOG.log(Level.TRACE, "Dropped a task: the loop is closed");
          return;
        }
        tasks.add(new Entry(System.nanoTime(), given++, task));
        if (!sleeps) {
          return;
        }
      }
      LockSupport.unpark(thread);
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      long nanos = Math.min(FOREVER, TimeUnit.NANOSECONDS.convert(delay)); // Saturates.
      Entry entry;
      boolean sleepsTooLong;
      synchronized (lock) {
        if (closed) {
          return () -> {};
        }
        entry = new Entry(System.nanoTime() + nanos, given++, task);
        delayed.add(entry);
        // Each call to a store sets a timer, and hardly any of them is the next one.
        sleepsTooLong = sleeps && entry.at - wakesAt < 0;
      }
      if (sleepsTooLong) {
        LockSupport.unpark(thread);
      }
      return () -> cancel(entry);
    }

    private void cancel(Entry entry) {
      synchronized (lock) {
        delayed.remove(entry);
      }
    }

    @Override
    public void close() {
      synchronized (lock) {
        closed = true;
        tasks.clear();
        delayed.clear();
      }
      if (Thread.currentThread() != thread) {
        thread.interrupt(); // It may wait in a task.
      }
      LockSupport.unpark(thread);
    }

    private void work() {
      Runnable task = next();
      while (task != null) {
        run(task);
        task = next();
      }
    }

    /* Null at the end. */
    private @Nullable Runnable next() {
      while (true) {
        long wait;
        synchronized (lock) {
          if (closed) {
            return null;
          }
          sleeps = false;
          Entry first = tasks.peek();
          Entry alarm = delayed.isEmpty() ? null : delayed.first();
          long now = System.nanoTime();
          wait = alarm == null ? FOREVER : alarm.at - now;
          if (alarm != null && wait <= 0 && (first == null || alarm.at - first.at < 0)) {
            delayed.remove(alarm);
            return alarm.task;
          }
          if (first != null) {
            tasks.remove();
            return first.task;
          }
          sleeps = true;
          wakesAt = now + wait;
        }
        LockSupport.parkNanos(this, wait); // Returns at once if something was given meanwhile.
        Thread.interrupted();
      }
    }

    /* An error in one task must not end the loop, and must not go unseen. */
    private static void run(Runnable task) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        try {
          LOG.log(Level.ERROR, "A task of the event loop failed; please report this", e);
        } catch (RuntimeException | Error ignored) {
          // Without memory, logging fails as well.
        }
      } finally {
        Thread.interrupted();
      }
    }
  }

  /**
   * Threads for user code: as few as keep up, one more for each task that does not return.
   *
   * <p>Two workers serve any number of elections. When no task was taken from the queue for {@link
   * #PATIENCE_NANOS}, every worker is stuck in user code and the watcher starts one more, up to
   * {@link #MOST_WORKERS}.
   *
   * <p>A leader must be told that its leadership has ended, also while the process can create no
   * thread. Therefore the watcher exists from the beginning, the first two workers stay until the
   * close, and the watcher runs the tasks itself when it cannot start another worker.
   */
  static final class CallbackThreads implements Executor, AutoCloseable {

    private static final Logger LOG = System.getLogger(CallbackThreads.class.getName());

    private static final int WORKERS = 2;

    /** At this many callbacks that never return, later ones wait. */
    private static final int MOST_WORKERS = 512;

    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long FOREVER = Long.MAX_VALUE;

    private final String name;
    private final TimeSource time;
    private final ThreadFactory factory;

    private final Object lock = new Object();
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>(); // Guarded by lock.
    private int workers; // Guarded by lock.
    private int idle; // Guarded by lock.
    private int started; // Guarded by lock.
    private long lastTaken; // Guarded by lock.
    private boolean watched; // Guarded by lock.
    private @Nullable Thread restingWatcher; // Guarded by lock.
    private boolean closed; // Guarded by lock.
    private boolean warned; // Guarded by lock.

    CallbackThreads(String name, TimeSource time) {
      this(name, time, Thread::new);
    }

    CallbackThreads(String name, TimeSource time, ThreadFactory factory) {
      this.name = name;
      this.time = time;
      this.factory = factory;
      synchronized (lock) {
        newThread("watch", this::watch).start();
        watched = true;
      }
    }

    /**
     * Runs a task later.
     *
     * @throws RejectedExecutionException after the close, if all threads have ended and no other
     *     can be created
     */
    @Override
    public void execute(Runnable task) {
      synchronized (lock) {
        if (queue.isEmpty()) {
          lastTaken = time.nanoTime();
        }
        queue.add(task);
        watched = watched || start("watch", this::watch); // It may have ended after the close.
        if (idle < queue.size() && workers < WORKERS) {
          startWorker();
        }
        if (workers == 0 && !watched) {
          queue.removeLast();
          throw new RejectedExecutionException("The threads " + name + " have ended");
        }
        lock.notify(); // Each thread that wakes up in vain delays the one that works.
        if (idle < queue.size()) {
          wakeWatcher();
        }
      }
    }

    /**
     * Lets threads end as soon as they have nothing to do. What was given still runs, and so does
     * what follows from it: a contender that returns after the close is told that it does not lead.
     */
    @Override
    public void close() {
      synchronized (lock) {
        closed = true;
        lock.notifyAll();
        wakeWatcher();
      }
    }

    /* Called with the lock held. */
    private void wakeWatcher() {
      LockSupport.unpark(restingWatcher);
      restingWatcher = null;
    }

    /* Called with the lock held. Returns whether there is one more. */
    private boolean startWorker() {
      boolean one = start(Integer.toString(started + 1), this::work);
      started += one ? 1 : 0;
      workers += one ? 1 : 0;
      return one;
    }

    /* Called with the lock held. Returns whether it was possible. */
    private boolean start(String suffix, Runnable body) {
      try {
        newThread(suffix, body).start();
        warned = false;
        return true;
      } catch (RuntimeException | Error e) { // Out of memory is how Java reports a thread limit.
        if (!warned) {
          warned = true;
          log("Cannot create another thread for callbacks; the existing ones run them", e);
        }
        return false;
      }
    }

    private Thread newThread(String suffix, Runnable body) {
      Thread thread = factory.newThread(body);
      thread.setName(name + "-" + suffix);
      thread.setDaemon(true);
      return thread;
    }

    private void work() {
      Runnable task = next();
      while (task != null) {
        run(task);
        task = next();
      }
    }

    private void watch() {
      Runnable task = overdue();
      while (task != null) {
        run(task);
        task = overdue();
      }
    }

    /* What a task throws, and an interrupt that it leaves behind, must not meet the next one. */
    private static void run(Runnable task) {
      try {
        task.run();
      } catch (Throwable e) {
        log("A callback failed", e);
      } finally {
        Thread.interrupted();
      }
    }

    private static void log(String what, Throwable why) {
      try {
        LOG.log(Level.WARNING, what, why);
      } catch (RuntimeException | Error ignored) {
        // Without memory, logging fails as well; the thread must outlive that.
      }
    }

    /* A worker leaves by returning null here, and only here. */
    private @Nullable Runnable next() {
      synchronized (lock) {
        while (queue.isEmpty()) {
          if (closed || workers > WORKERS) {
            workers--;
            return null;
          }
          idle++;
          await();
          idle--;
        }
        lastTaken = time.nanoTime();
        return queue.poll();
      }
    }

    /* A task that no worker takes, and for which no other worker can be started; null at the end. */
    private @Nullable Runnable overdue() {
      while (true) {
        boolean rests;
        synchronized (lock) {
          rests = queue.isEmpty();
          restingWatcher = rests ? Thread.currentThread() : null;
          if (rests && closed) {
            watched = false;
            return null;
          }
          boolean stuck = !rests && idle == 0 && time.nanoTime() - lastTaken >= PATIENCE_NANOS;
          if (stuck && workers < MOST_WORKERS) {
            lastTaken = time.nanoTime();
            if (!startWorker()) {
              return queue.poll();
            }
          }
        }
        LockSupport.parkNanos(this, rests ? FOREVER : PATIENCE_NANOS);
        Thread.interrupted();
      }
    }

    /* An interrupt means nothing to us. */
    private void await() {
      try {
        TimeUnit.NANOSECONDS.timedWait(lock, FOREVER);
      } catch (InterruptedException ignored) {
        // The flag is cleared by the throw, and the loop around looks again.
      }
    }
  }
}
