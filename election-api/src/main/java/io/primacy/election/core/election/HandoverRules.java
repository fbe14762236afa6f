package io.primacy.election.core.election;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import io.primacy.election.core.election.ElectionState.Transfer;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.HandoverRequest;
import io.primacy.election.core.safety.Peer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a requested change of leader proceeds on the present leader. A pure function: it
 * changes nothing, and its result depends only on its input.
 *
 * <p>A request waits until the next leader is seen to renew its session. Then the work of this
 * leader stops. The handover is complete when the record shows that the next leader has confirmed.
 *
 * @param rules the rules of the election, which include what this node knows about the others
 */
record HandoverRules(ElectionRules rules) {

  /** The stage that a request has reached. */
  sealed interface Handover {

    HandoverRequest request();

    /** Returns this stage, noting that the record has been read since the request. */
    default Handover withFreshRecord() {
      return this;
    }

    /** Returns this stage, noting that the leader's work did not stop within the drain limit. */
    default Handover withLateWork() {
      return this;
    }

    /**
     * The handover has not begun.
     *
     * @param until when this node stops waiting for an obstacle to disappear
     * @param recordIsFresh whether the record was read since the request
     * @param obstacle what has prevented it so far, if anything
     */
    record Waiting(
        HandoverRequest request,
        long requestedAt,
        long until,
        boolean recordIsFresh,
        Optional<HandoverOutcome> obstacle)
        implements Handover {

      @Override
      public Waiting withFreshRecord() {
        return new Waiting(request, requestedAt, until, /* recordIsFresh= */ true, obstacle);
      }
    }

    /**
     * This leader is stopping its work. Afterwards it names the next leader in the record.
     *
     * @param target the next leader, if it can still take over then
     * @param epoch the epoch of the leader that hands over
     * @param late whether its work did not stop within the drain limit
     */
    record Stopping(
        HandoverRequest request,
        Optional<String> target,
        long epoch,
        String oldLeader,
        long until,
        boolean late)
        implements Handover {

      @Override
      public Stopping withLateWork() {
        return new Stopping(request, target, epoch, oldLeader, until, /* late= */ true);
      }

      /** Returns the transfer that the leader writes after its work has stopped. */
      Transfer transfer() {
        String cause =
            switch (request.kind()) {
              case HANDOVER -> Cause.HANDOVER;
              case STEP_DOWN -> Cause.STEP_DOWN;
              case WITHDRAW -> Cause.WITHDRAW;
            };
        Optional<String> id = request.by().map(operator -> request.id());
        return new Transfer(cause, target, request.by(), id, /* late= */ false);
      }
    }

    /** The record names the next leader, which has not confirmed yet. */
    record Named(Stopping before) implements Handover {
      @Override
      public HandoverRequest request() {
        return before.request();
      }
    }

    record Ended(HandoverRequest request, HandoverOutcome outcome) implements Handover {}
  }

  static Handover.Waiting accept(HandoverRequest request, Timing timing, long now) {
    long until = now + timing.lease().toNanos(); // Every live node renews its session by then.
    return new Handover.Waiting(request, now, until, /* recordIsFresh= */ false, Optional.empty());
  }

  Handover next(Handover handover, ElectionState state) {
    return switch (handover) {
      case Handover.Waiting waiting -> start(waiting, state);
      case Handover.Stopping stopping -> trackProgress(stopping, /* wasNamed= */ false, state);
      case Handover.Named(Handover.Stopping before) ->
          trackProgress(before, /* wasNamed= */ true, state);
      case Handover.Ended ended -> ended;
    };
  }

  // ---- Before the work of the leader stops

  private Handover start(Handover.Waiting waiting, ElectionState state) {
    HandoverRequest request = waiting.request();
    if (state.isHeldUp()) {
      return ended(request, HandoverOutcome.HELD_UP);
    }
    boolean leads = state.isLeader() && !state.isStopping() && rules.self().isPresent();
    if (!leads || state.record().isEmpty()) {
      // Only a leader records an obstacle, so this node has led since the request if one is set.
      boolean hasLed = waiting.obstacle().isPresent();
      return ended(request, hasLed ? HandoverOutcome.OVERTAKEN : HandoverOutcome.NOT_LEADER);
    }
    ElectionRecord record = state.record().get();
    if (wasCancelled(request, record)) {
      return ended(request, HandoverOutcome.NO_ANSWER);
    }
    String self = rules.self().get().node();
    if (isPaused(request, state, record, self)) {
      return ended(request, HandoverOutcome.PAUSED);
    }
    long deadline = until(waiting, record);
    boolean beforeDeadline = rules.now() - deadline < 0;
    Optional<String> target =
        request.target().or(() -> bestOtherCandidate(waiting, state, record, self, beforeDeadline));
    Optional<HandoverOutcome> obstacle =
        target.isEmpty()
            ? Optional.of(HandoverOutcome.NOBODY_ELSE)
            : obstacle(waiting, record, target.get(), self);
    if (obstacle.isPresent()) {
      return beforeDeadline && mayDisappear(obstacle.get(), waiting.recordIsFresh())
          ? new Handover.Waiting(
              request, waiting.requestedAt(), deadline, waiting.recordIsFresh(), obstacle)
          : ended(request, obstacle.get());
    }
    // Allow the drain limit for the work to stop, and two leases for the transfer and its
    // confirmation.
    Timing timing = rules.timing();
    return new Handover.Stopping(
        request,
        target,
        state.leadership().epoch(),
        self,
        rules.now() + timing.drainLimit().plus(timing.lease().multipliedBy(2)).toNanos(),
        /* late= */ false);
  }

  /** Returns whether the operator has cancelled this request. */
  private static boolean wasCancelled(HandoverRequest request, ElectionRecord record) {
    return request.by().isPresent()
        && record.request().filter(open -> open.id().equals(request.id())).isEmpty();
  }

  private boolean isPaused(
      HandoverRequest request, ElectionState state, ElectionRecord record, String self) {
    Set<String> nodes = new HashSet<>(Set.of(self));
    request.target().ifPresent(nodes::add);
    return rules.pausedUntil(state, record, nodes).isPresent();
  }

  /**
   * Returns the deadline of the request, extended if the target has a longer lease than this node.
   */
  private static long until(Handover.Waiting waiting, ElectionRecord record) {
    return waiting
        .request()
        .target()
        .flatMap(record::candidate)
        .map(target -> waiting.requestedAt() + MILLISECONDS.toNanos(target.leaseMillis()))
        .filter(renewedBy -> renewedBy - waiting.until() > 0)
        .orElse(waiting.until());
  }

  /**
   * Returns the best other candidate once it has renewed its session. After the deadline, returns
   * the best of those that have renewed.
   */
  private Optional<String> bestOtherCandidate(
      Handover.Waiting waiting,
      ElectionState state,
      ElectionRecord record,
      String self,
      boolean beforeDeadline) {
    List<Candidate> others =
        record.inPrecedence().stream()
            .filter(candidate -> !candidate.node().equals(self) && record.mayLead(candidate))
            .filter(
                candidate -> rules.pausedUntil(state, record, Set.of(candidate.node())).isEmpty())
            .toList();
    return others.stream()
        .limit(beforeDeadline ? 1 : others.size())
        .filter(candidate -> hasRenewedSince(candidate, waiting.requestedAt()))
        .map(Candidate::node)
        .findFirst();
  }

  /** Returns what currently prevents the handover to the target, if anything. */
  private Optional<HandoverOutcome> obstacle(
      Handover.Waiting waiting, ElectionRecord record, String target, String self) {
    if (target.equals(self)) {
      return Optional.of(HandoverOutcome.ALREADY_LEADER);
    }
    Optional<Candidate> candidate = record.candidate(target);
    if (candidate.isEmpty()) {
      boolean wasCandidate =
          waiting.obstacle().filter(before -> before != HandoverOutcome.TARGET_UNKNOWN).isPresent();
      return Optional.of(
          wasCandidate ? HandoverOutcome.TARGET_NOT_ALIVE : HandoverOutcome.TARGET_UNKNOWN);
    }
    if (!record.mayLead(candidate.get())) {
      return Optional.of(HandoverOutcome.TARGET_NOT_ELIGIBLE);
    }
    return hasRenewedSince(candidate.get(), waiting.requestedAt())
        ? Optional.empty()
        : Optional.of(HandoverOutcome.TARGET_NOT_ALIVE);
  }

  /** Returns whether a newer record, or the next renewal of a session, can remove the obstacle. */
  private static boolean mayDisappear(HandoverOutcome obstacle, boolean recordIsFresh) {
    return switch (obstacle) {
      case TARGET_UNKNOWN, TARGET_NOT_ELIGIBLE -> !recordIsFresh;
      case TARGET_NOT_ALIVE, NOBODY_ELSE -> true;
      default -> false;
    };
  }

  /** Returns whether the candidate is alive and has renewed its session since the request. */
  private boolean hasRenewedSince(Candidate candidate, long requestedAt) {
    Peer peer = rules.peers().apply(candidate.node());
    return peer.isAlive(candidate.incarnation(), rules.now())
        && peer.lastWriteSeenAt() - requestedAt >= 0;
  }

  // ---- After the work has started to stop

  private Handover trackProgress(
      Handover.Stopping stopping, boolean wasNamed, ElectionState state) {
    HandoverRequest request = stopping.request();
    if (state.isHeldUp()) {
      // The wait has no limit, so the caller is told now. The transfer still follows.
      return ended(request, HandoverOutcome.HELD_UP);
    }
    boolean beforeDeadline = rules.now() - stopping.until() < 0;
    Optional<ElectionRecord> record = state.record();
    Optional<Holder> next = record.flatMap(ElectionRecord::holder);
    boolean sameEpoch = record.filter(found -> found.epoch() == stopping.epoch()).isPresent();
    if (sameEpoch && next.isPresent()) { // The leadership has not been transferred yet.
      return beforeDeadline ? stopping : ended(request, HandoverOutcome.OVERTAKEN);
    }
    // If the target is gone, the old leader leads again.
    boolean asRequested =
        next.map(Holder::node)
            .filter(leader -> !leader.equals(stopping.oldLeader()))
            .filter(leader -> request.target().map(leader::equals).orElse(true))
            .isPresent();
    boolean transferred = asRequested && wasTransferred(record.orElseThrow());
    boolean confirmed = asRequested && next.orElseThrow().confirmed();
    if (transferred && confirmed) {
      return ended(
          request, stopping.late() ? HandoverOutcome.DRAIN_TOO_LONG : HandoverOutcome.HANDED_OVER);
    }
    if (asRequested && !confirmed && beforeDeadline) {
      return wasNamed || transferred ? new Handover.Named(stopping) : stopping;
    }
    boolean failedAfterNaming = wasNamed || transferred || (asRequested && !confirmed);
    return ended(
        request,
        failedAfterNaming ? HandoverOutcome.TARGET_DID_NOT_CONFIRM : HandoverOutcome.OVERTAKEN);
  }

  /**
   * Returns whether the current leader was named by another node. A confirmation alone does not
   * show this: a leader that claimed the election, or took a new epoch because it could not lead
   * the last one, counts as confirmed at once, even if it has not started.
   */
  private static boolean wasTransferred(ElectionRecord record) {
    return record
        .lastTransition()
        .filter(last -> !last.cause().word().equals(Cause.CLAIM))
        .filter(last -> !last.from().equals(last.node()))
        .isPresent();
  }

  private static Handover ended(HandoverRequest request, HandoverOutcome outcome) {
    return new Handover.Ended(request, outcome);
  }
}
