package io.primacy.election.core.election;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.internal.admin.WorkReports;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A leadership of this process. The event loop ends it, and any thread may query it. */
public final class HeldLeadership implements Leadership {

  /** What has become of the call of {@code granted}. */
  private enum Grant {
    PENDING,
    CALLED,
    CANCELLED
  }

  private final String election;
  private final FencingToken token;
  private final Lease lease;
  private final Work work;
  private final CompletableFuture<EndReason> ending = new CompletableFuture<>();
  private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
  private volatile boolean hasEnded; // Written by the event loop.
  private final AtomicReference<Grant> grant = new AtomicReference<>(Grant.PENDING);
  private volatile boolean hasCallsLeft = true;
  private volatile String startError = "";
  private @Nullable EndReason endReason; // Guarded by ending.

  public HeldLeadership(String election, long epoch, Lease lease, Work work) {
    this.election = election;
    this.token = new FencingToken(epoch);
    this.lease = lease;
    this.work = work;
  }

  @Override
  public String election() {
    return election;
  }

  @Override
  public FencingToken token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return !hasEnded && lease.holds();
  }

  @Override
  public Duration remaining() {
    return hasEnded ? Duration.ZERO : Duration.ofNanos(lease.remainingNanos());
  }

  @Override
  public CompletionStage<EndReason> ending() {
    return ending.minimalCompletionStage();
  }

  @Override
  public CompletionStage<EndReason> ended() {
    return ended.minimalCompletionStage();
  }

  /**
   * Returns whether the session of this leadership is still valid, which outlasts a planned end.
   */
  boolean hasLease() {
    return lease.holds();
  }

  Contender contender() {
    return work.contender();
  }

  WorkReports reports() {
    return work.reports();
  }

  /** Ends the leadership, so that {@link #isHeld} returns false. */
  public void end() {
    hasEnded = true;
  }

  /**
   * Sets the end reason unless one is set already, and returns the reason in effect. The event loop
   * and the lease's watchdog ({@code LeaseGuard}) can both report the end, and the work must see
   * only one reason.
   */
  EndReason setEndReasonIfAbsent(EndReason reason) {
    synchronized (ending) { // Avoids "this", which user code could lock.
      if (endReason == null) {
        endReason = reason;
      }
      return endReason;
    }
  }

  /** Returns whether the caller may call {@code granted}, which it may unless that is cancelled. */
  boolean tryTakeGrant() {
    return grant.compareAndSet(Grant.PENDING, Grant.CALLED);
  }

  /** Cancels the call of {@code granted} unless it has begun, and returns whether it never will. */
  boolean tryCancelGrant() {
    return grant.compareAndExchange(Grant.PENDING, Grant.CANCELLED) != Grant.CALLED;
  }

  /**
   * Returns whether the contender has yet to return from a call for this leadership or an earlier
   * one.
   */
  boolean hasCallsLeft() {
    return hasCallsLeft;
  }

  void markLastCallReturned() {
    hasCallsLeft = false;
  }

  /** Returns a description of what {@code granted} has thrown, or an empty string. */
  String startError() {
    return startError;
  }

  void setStartError(String error) {
    startError = error;
  }

  /** Completes {@link #ending}, on a thread for user code. */
  void publishEnding(EndReason reason) {
    ending.complete(reason);
  }

  /** Completes {@link #ended}, on a thread for user code. */
  void publishEnd(EndReason reason) {
    ending.complete(reason);
    ended.complete(reason);
  }

  @Override
  public String toString() {
    return "leadership " + token + " of '" + election + "'" + (isHeld() ? "" : " (over)");
  }
}
