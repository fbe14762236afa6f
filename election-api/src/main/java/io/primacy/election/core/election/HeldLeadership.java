package io.primacy.election.core.election;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.core.safety.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A leadership of this process. The event loop ends it, and any thread may query it. */
public final class HeldLeadership implements Leadership {

  private final String election;
  private final FencingToken token;
  private final Lease lease;
  private final Contender contender;
  private final CompletableFuture<EndReason> ending = new CompletableFuture<>();
  private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
  private volatile boolean over; // Written by the event loop.
  private final AtomicBoolean isGrantPending = new AtomicBoolean(true);
  private volatile boolean hasCallsLeft = true;
  private volatile String startError = "";
  private @Nullable EndReason endReason; // Guarded by ending.

  public HeldLeadership(String election, long epoch, Lease lease, Contender contender) {
    this.election = election;
    this.token = new FencingToken(epoch);
    this.lease = lease;
    this.contender = contender;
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
    return !over && lease.holds();
  }

  @Override
  public Duration remaining() {
    return over ? Duration.ZERO : Duration.ofNanos(lease.remainingNanos());
  }

  @Override
  public CompletionStage<EndReason> ending() {
    return ending.minimalCompletionStage();
  }

  @Override
  public CompletionStage<EndReason> ended() {
    return ended.minimalCompletionStage();
  }

  Contender contender() {
    return contender;
  }

  /** From now on, {@link #isHeld} returns false. */
  public void end() {
    over = true;
  }

  /** The first reason that the event loop or the guard has given. The work gets no other. */
  EndReason settleReason(EndReason reason) {
    synchronized (ending) { // Not on this object, which user code could lock.
      if (endReason == null) {
        endReason = reason;
      }
      return endReason;
    }
  }

  /** Returns true only once: either to call {@code granted}, or to prevent that call. */
  boolean takeGrant() {
    return isGrantPending.getAndSet(false);
  }

  /** Whether the contender has yet to return from a call for this leadership or an earlier one. */
  boolean hasCallsLeft() {
    return hasCallsLeft;
  }

  void lastCallReturned() {
    hasCallsLeft = false;
  }

  /** What {@code granted} has thrown. */
  String startError() {
    return startError;
  }

  void startFailed(String error) {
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
