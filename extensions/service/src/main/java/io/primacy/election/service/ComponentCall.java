package io.primacy.election.service;

import io.primacy.election.internal.admin.LowMemory;
import io.primacy.election.internal.stores.DaemonThreads;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A call of application code on its own thread, so that it can be interrupted and abandoned. */
final class ComponentCall {

  private static final int MAX_FRAMES = 5;

  /** The application code. */
  interface Body {
    void run() throws Exception;
  }

  /** Completes when the call returns, with what it has thrown, or with null on success. */
  private final CompletableFuture<@Nullable Throwable> completion = new CompletableFuture<>();

  private final ThreadFactory threads;
  private final String name;
  private final Thread thread;

  private ComponentCall(String name, Body body, ThreadFactory threads) {
    this.threads = threads;
    this.name = name;
    this.thread = DaemonThreads.create(threads, "primacy-" + name, () -> run(body));
  }

  static ComponentCall begin(String name, Body body, ThreadFactory threads) {
    ComponentCall call = new ComponentCall(name, body, threads);
    call.thread.start();
    return call;
  }

  /**
   * Waits uninterruptibly until the call returns or the timeout expires.
   *
   * @param cancellation ends the wait early when it completes
   * @return whether the call has returned
   */
  boolean await(Duration timeout, CompletableFuture<?> cancellation) {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          CompletableFuture.anyOf(completion, cancellation)
              .get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
          return completion.isDone();
        } catch (InterruptedException _) {
          interrupted = true; // Keeps waiting. The flag is restored below.
        } catch (TimeoutException | ExecutionException _) {
          return completion.isDone();
        } catch (OutOfMemoryError _) { // Retry, because throwing would lose track of the call.
          if (completion.isDone() || cancellation.isDone() || deadline - System.nanoTime() <= 0) {
            return completion.isDone();
          }
          LowMemory.pause();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  boolean await(Duration timeout) {
    return await(timeout, new CompletableFuture<>());
  }

  void interrupt() {
    thread.interrupt();
  }

  /** Returns what the call has thrown, or empty if it succeeded or is still running. */
  Optional<Throwable> thrown() {
    return Optional.ofNullable(completion.getNow(null));
  }

  /**
   * Runs an action on a new thread as soon as the call has returned. This serves to clean up after
   * an abandoned call that returns late.
   */
  void whenReturned(Consumer<Optional<Throwable>> action) {
    completion.thenRunAsync(() -> action.accept(thrown()), this::runOnNewThread);
  }

  private void runOnNewThread(Runnable task) {
    try {
      DaemonThreads.create(threads, "primacy-" + name + "-late", task).start();
    } catch (OutOfMemoryError _) { // No thread can be created, so use this one.
      task.run();
    }
  }

  /** Returns the thread's top stack frames outside the JDK, for the log. */
  String topStackFrames() {
    return Arrays.stream(thread.getStackTrace())
        .filter(frame -> !"java.base".equals(frame.getModuleName()))
        .limit(MAX_FRAMES)
        .map(StackTraceElement::toString)
        .collect(Collectors.joining(" < "));
  }

  /* Allocates nothing, because the call may have used up the memory. */
  private void run(Body body) {
    try {
      body.run();
      completion.complete(null);
    } catch (Throwable e) { // Any failure of application code ends only this call.
      completion.complete(e);
    }
  }
}
