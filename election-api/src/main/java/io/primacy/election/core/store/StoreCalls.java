package io.primacy.election.core.store;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and duration of calls to the backend. Each call's result is delivered on the
 * event loop, exactly once and within a timeout, whatever the backend does. Confined to the event
 * loop.
 *
 * <p>While {@link #MAX_IN_FLIGHT} calls are in flight, further calls are queued, and once {@link
 * #MAX_WAITING} are queued, further calls fail. <em>Urgent</em> calls, such as the renewals of the
 * session, bypass both limits.
 */
final class StoreCalls {

  /**
   * Enough to saturate a connection, but few enough for answers to arrive within the call timeout.
   */
  static final int MAX_IN_FLIGHT = 512;

  /** Enough for a node with 10,000 elections, each with a read and a write. */
  static final int MAX_WAITING = 100_000;

  private final EventLoop loop;
  private final EventLoop urgentLoop;
  private final TimeSource time;
  private final long timeoutNanos;
  private final ArrayDeque<Call<?>> waiting = new ArrayDeque<>();
  private final ArrayDeque<Call<?>> inFlight = new ArrayDeque<>(); // Ordered by deadline.
  // Can be less than inFlight.size(), because answered calls leave that queue only from its head.
  private int unansweredCount;
  private boolean timeoutScheduled;

  /**
   * Creates an instance that has no calls in flight.
   *
   * @param urgentLoop receives the answers to urgent calls
   */
  StoreCalls(EventLoop loop, EventLoop urgentLoop, TimeSource time, Duration callTimeout) {
    this.loop = loop;
    this.urgentLoop = urgentLoop;
    this.time = time;
    // The backend enforces the call timeout itself. This limit is a safety net in case it does not.
    this.timeoutNanos = callTimeout.toNanos() + callTimeout.toNanos() / 4;
  }

  /** Receives the response to a call, or its failure. */
  interface Answered<T> {
    void accept(@Nullable T response, @Nullable Throwable failure);
  }

  /** Starts a call to the backend. */
  interface Sending<T> {
    CompletionStage<T> send();
  }

  <T> void submit(boolean urgent, Sending<T> request, Answered<T> callback) {
    Call<T> call = new Call<>(request, urgent ? urgentLoop : loop, callback);
    if (urgent || unansweredCount < MAX_IN_FLIGHT) {
      send(call);
    } else if (waiting.size() >= MAX_WAITING) {
      loop.execute(() ->
          callback.accept(
              null, BackendException.refused(MAX_WAITING + " calls are already queued")));
    } else {
      waiting.add(call);
    }
  }

  private void send(Call<?> call) {
    unansweredCount++;
    call.deadline = time.nanoTime() + timeoutNanos;
    inFlight.add(call);
    call.send();
    scheduleTimeout();
  }

  private void sendNext() {
    while (unansweredCount < MAX_IN_FLIGHT && !waiting.isEmpty()) {
      send(waiting.remove());
    }
  }

  /* Runs after each answer, so that finished calls do not keep their data in memory. */
  private void forgetAnswered() {
    while (!inFlight.isEmpty() && inFlight.peek().answered) {
      inFlight.remove();
    }
  }

  /** Keeps a single timer running, for the deadline of the oldest call. */
  private void scheduleTimeout() {
    if (timeoutScheduled || inFlight.isEmpty()) {
      return;
    }
    timeoutScheduled = true;
    long deadline = inFlight.peek().deadline;
    long remainingNanos = Math.max(0, deadline - time.nanoTime());
    loop.schedule(Duration.ofNanos(remainingNanos), () -> timeOutOverdueCalls(deadline));
  }

  /*
   * Compares with the timer's deadline, not with the current time. If the loop lags, answers to
   * later calls may still be queued, and the next timer runs after them.
   */
  private void timeOutOverdueCalls(long due) {
    timeoutScheduled = false;
    try {
      while (!inFlight.isEmpty() && due - inFlight.peek().deadline >= 0) {
        inFlight.remove().timeOut();
      }
    } finally {
      scheduleTimeout();
    }
  }

  private final class Call<T> {
    private final Sending<T> request;
    private final EventLoop callbackLoop;
    private final Answered<T> callback;
    private long deadline;
    private boolean answered;

    Call(Sending<T> request, EventLoop callbackLoop, Answered<T> callback) {
      this.request = request;
      this.callbackLoop = callbackLoop;
      this.callback = callback;
    }

    void send() {
      try {
        request
            .send()
            .whenComplete(
                (response, error) -> callbackLoop.execute(() -> complete(response, error)));
      } catch (VirtualMachineError e) {
        throw e; // The backend may be in any state now, so the loop ends all leaderships.
      } catch (RuntimeException | Error e) {
        callbackLoop.execute(() -> complete(null, e));
      }
    }

    void timeOut() {
      if (!answered) {
        complete(null, new BackendException("The backend did not answer within its call timeout"));
      }
    }

    private void complete(@Nullable T response, @Nullable Throwable failure) {
      if (answered) {
        return;
      }
      answered = true;
      unansweredCount--;
      forgetAnswered();
      sendNext();
      callback.accept(response, failure);
    }
  }
}
