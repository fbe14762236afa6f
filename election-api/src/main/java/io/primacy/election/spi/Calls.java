package io.primacy.election.spi;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the pending calls of a backend. Each call completes within the call timeout, and at the
 * latest when the backend closes, even if the client library never answers. Thread-safe.
 */
public final class Calls {

  private static final Logger LOG = System.getLogger(Calls.class.getName());

  private final Duration timeout;
  private final EventLoop loop;
  private final Supplier<String> serviceState;
  private final Set<End> pendingCalls = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param loop runs the timers, and completes calls that {@link #follow} starts
   * @param serviceState describes the state of the service, for the message when there is no answer
   */
  public Calls(Duration timeout, EventLoop loop, Supplier<String> serviceState) {
    this.timeout = Durations.capped(timeout);
    this.loop = loop;
    this.serviceState = serviceState;
  }

  /**
   * Starts a call that the backend completes itself.
   *
   * @param request what is requested, for messages: "write elections/ledger"
   * @param unanswered returns the result for a call without an answer, or throws the {@link
   *     BackendException} that the call fails with
   */
  public <T> CompletableFuture<T> begin(String request, Function<BackendException, T> unanswered) {
    CompletableFuture<T> call = new CompletableFuture<>();
    trackWithTimeout(call, request, unanswered);
    return call;
  }

  /**
   * Starts a call that takes its result from another future. It completes on the loop, so that
   * dependent actions never run on the library's threads. The source future is cancelled if the
   * call ends first. If the source fails, its exception is the cause of the call's failure.
   *
   * @param request what is requested, for messages: "write elections/ledger"
   * @param result converts the result, on the loop; a {@link BackendException} that it throws fails
   *     the call
   * @param unanswered see {@link #begin}
   */
  public <S, T> CompletableFuture<T> follow(
      String request,
      CompletableFuture<S> source,
      Function<S, T> result,
      Function<BackendException, T> unanswered) {
    CompletableFuture<T> call = new CompletableFuture<>();
    End end = trackWithTimeout(call, request, unanswered);
    call.whenComplete((_, error) -> source.cancel(/* mayInterruptIfRunning= */ false));
    source.whenComplete((value, error) -> {
      if (error == null) {
        loop.execute(() -> complete(call, () -> result.apply(value)));
      } else {
        loop.execute(() -> end.abort(String.valueOf(error.getMessage()), error));
      }
    });
    return call;
  }

  /**
   * Closes a backend: fails all pending and future calls, then runs {@code release}, and closes the
   * loop. Returns within the call timeout, even if {@code release} takes longer; it then goes on in
   * the background. Idempotent.
   *
   * @param release closes connections and ends threads
   */
  public void close(String thread, Runnable release) {
    if (closed.getAndSet(true)) {
      return;
    }
    pendingCalls.forEach(Calls::endAsClosed);
    Thread closer = Threads.newDaemon(thread, release);
    try {
      closer.start();
      if (!closer.join(timeout)) {
        LOG.log(Level.DEBUG, "The backend is still closing in the background: {0}", thread);
      }
    } catch (OutOfMemoryError _) { // Java reports a thread limit as an OutOfMemoryError.
      release.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      loop.close();
    }
  }

  private <T> End trackWithTimeout(
      CompletableFuture<T> call, String request, Function<BackendException, T> unanswered) {
    End end =
        new End((reason, cause) ->
            complete(call, () -> unanswered.apply(failure(request, reason, cause))));
    pendingCalls.add(end);
    Registration timer =
        loop.schedule(
            timeout,
            () ->
                end.abort(
                    "no answer within " + timeout.toMillis() + " ms; " + serviceState.get(), null));
    call.whenComplete((_, error) -> {
      pendingCalls.remove(end);
      timer.close();
    });
    if (closed.get()) {
      endAsClosed(end);
    }
    return end;
  }

  private static <T> void complete(CompletableFuture<T> call, Supplier<T> result) {
    try {
      call.complete(result.get());
    } catch (BackendException e) {
      call.completeExceptionally(e);
    }
  }

  private static void endAsClosed(End end) {
    end.abort("this backend is closed. Open a new one.", null);
  }

  private static BackendException failure(
      String request, String reason, @Nullable Throwable cause) {
    String message = "Request '" + request + "' failed: " + reason;
    if (cause == null) {
      return new BackendException(message);
    }
    return cause instanceof BackendException e && e.isRefusal()
        ? BackendException.refused(message, cause)
        : new BackendException(message, cause);
  }

  private interface Ending {
    void abort(String reason, @Nullable Throwable cause);
  }

  /** Ends an unanswered call. Compared by identity. */
  private static final class End {

    private final Ending action;

    End(Ending action) {
      this.action = action;
    }

    void abort(String reason, @Nullable Throwable cause) {
      action.abort(reason, cause);
    }
  }
}
