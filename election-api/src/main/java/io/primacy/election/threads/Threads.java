package io.primacy.election.threads;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates this module's threads and handles their failures. {@link ThreadNames} lists them.
 *
 * <p>All are daemon threads, except the shutdown hook and that of {@link #keepJvmAliveUntil}. A
 * failure is handled in one of three ways:
 *
 * <ul>
 *   <li>A thread that runs many tasks logs it and continues, see {@link #runAll}.
 *   <li>A thread that the node cannot work without reports it, see {@link #newEssential}.
 *   <li>A short-lived thread leaves it to the application's default uncaught exception handler.
 * </ul>
 */
public final class Threads {

  /** Creates ordinary platform threads. */
  public static final ThreadFactory PLATFORM = Thread::new;

  private static final long MEMORY_RETRY_NANOS = 20_000_000;

  private Threads() {}

  /** Creates a daemon thread, but does not start it. */
  public static Thread newDaemon(String name, Runnable body) {
    return newDaemon(PLATFORM, name, body);
  }

  /** Creates the thread with the given factory, so that a test can simulate a limit on threads. */
  public static Thread newDaemon(ThreadFactory factory, String name, Runnable body) {
    Thread thread = factory.newThread(body);
    thread.setName(name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Starts a daemon thread.
   *
   * @throws OutOfMemoryError if the process cannot create another thread
   */
  public static Thread start(String name, Runnable body) {
    Thread thread = newDaemon(name, body);
    thread.start();
    return thread;
  }

  /** Creates a daemon thread whose death must not go unnoticed, but does not start it. */
  public static Thread newEssential(String name, Runnable body, Consumer<Throwable> onFailure) {
    Thread thread = newDaemon(name, body);
    thread.setUncaughtExceptionHandler((dead, error) -> onFailure.accept(error));
    return thread;
  }

  /** Starts a thread that is no daemon, and does nothing but wait for the stage. */
  public static void keepJvmAliveUntil(String name, CompletionStage<?> end) {
    Thread.ofPlatform().name(name).daemon(false).start(end.toCompletableFuture()::join);
  }

  /** Waits until a thread has ended, even if the caller is interrupted or memory has run out. */
  public static void joinUninterruptibly(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException | OutOfMemoryError _) { // The exception itself needs memory.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Creates a thread for {@link Runtime#addShutdownHook}. */
  public static Thread newShutdownHook(Runnable body) {
    return new Thread(body, ThreadNames.SHUTDOWN_HOOK);
  }

  /**
   * Runs tasks until {@code next} returns null. If a task fails or leaves the thread interrupted,
   * the next task is not affected. Allocates no memory between two tasks.
   *
   * @param failureMessage the message that is logged with a failure
   */
  public static void runAll(
      Supplier<@Nullable Runnable> next, Logger log, Level level, String failureMessage) {
    for (Runnable task = next.get(); task != null; task = next.get()) {
      try {
        task.run();
      } catch (Throwable e) {
        tryToLog(log, level, failureMessage, e);
      } finally {
        Thread.interrupted();
      }
    }
  }

  /** Logs a failure and never throws, even if the logger is broken or memory has run out. */
  public static void tryToLog(Logger log, Level level, String message, Throwable failure) {
    try {
      log.log(level, message, failure);
    } catch (RuntimeException | Error _) {
      // The caller's thread must survive: it may still have to end a leadership.
    }
  }

  /**
   * Pauses before a retry after an {@link OutOfMemoryError}. No event signals that memory is free
   * again, so this is the one place where the library sleeps. It parks because {@code sleep} would
   * need memory to throw an {@link InterruptedException}.
   */
  public static void pauseForMemory() {
    LockSupport.parkNanos(MEMORY_RETRY_NANOS);
  }
}
