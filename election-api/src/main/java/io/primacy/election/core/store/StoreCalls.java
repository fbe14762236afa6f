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
  private final long limitNanos;
  private final ArrayDeque<Call<?>> waiting = new ArrayDeque<>();
  private final ArrayDeque<Call<?>> inFlight = new ArrayDeque<>(); // Ordered by deadline.
  // Can be less than inFlight.size(), because answered calls leave that queue only from its head.
  private int calls;
  private boolean limitWatched;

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
    this.limitNanos = callTimeout.toNanos() + callTimeout.toNanos() / 4;
  }

  /** Receives the response to a call, or its failure. */
  interface Answered<T> {
    void accept(@Nullable T answer, @Nullable Throwable failure);
  }

  /** Starts a call to the backend. */
  interface Sending<T> {
    CompletionStage<T> send();
  }

  <T> void submit(boolean urgent, Sending<T> sending, Answered<T> then) {
    Call<T> call = new Call<>(sending, urgent ? urgentLoop : loop, then);
    if (urgent || calls < MAX_IN_FLIGHT) {
      send(call);
    } else if (waiting.size() >= MAX_WAITING) {
      loop.execute(
          () ->
              then.accept(
                  null, BackendException.refused(MAX_WAITING + " calls are already queued")));
    } else {
      waiting.add(call);
    }
  }

  private void send(Call<?> call) {
    calls++;
    call.limit = time.nanoTime() + limitNanos;
    inFlight.add(call);
    call.send();
    watchLimits();
  }

  private void sendNext() {
    while (calls < MAX_IN_FLIGHT && !waiting.isEmpty()) {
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
  private void watchLimits() {
    if (limitWatched || inFlight.isEmpty()) {
      return;
    }
    limitWatched = true;
    long limit = inFlight.peek().limit;
    long left = Math.max(0, limit - time.nanoTime());
    loop.schedule(Duration.ofNanos(left), () -> giveUpOverdue(limit));
  }

  /*
   * Compares with the timer's deadline, not with the current time. If the loop lags, answers to
   * later calls may still be queued, and the next timer runs after them.
   */
  private void giveUpOverdue(long due) {
    limitWatched = false;
    try {
      while (!inFlight.isEmpty() && due - inFlight.peek().limit >= 0) {
        inFlight.remove().giveUp();
      }
    } finally {
      watchLimits();
    }
  }

  private final class Call<T> {
    private final Sending<T> sending;
    private final EventLoop answers;
    private final Answered<T> then;
    private long limit;
    private boolean answered;

    Call(Sending<T> sending, EventLoop answers, Answered<T> then) {
      this.sending = sending;
      this.answers = answers;
      this.then = then;
    }

    void send() {
      try {
        sending
            .send()
            .whenComplete((answer, error) -> answers.execute(() -> answer(answer, error)));
      } catch (VirtualMachineError e) {
        throw e; // The backend may be in any state now, so the loop ends all leaderships.
      } catch (RuntimeException | Error e) {
        answers.execute(() -> answer(null, e));
      }
    }

    void giveUp() {
      if (!answered) {
        answer(null, new BackendException("The backend did not answer within its call timeout"));
      }
    }

    private void answer(@Nullable T answer, @Nullable Throwable failure) {
      if (answered) {
        return;
      }
      answered = true;
      calls--;
      forgetAnswered();
      sendNext();
      then.accept(answer, failure);
    }
  }
}
