package io.primacy.election.core.election;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Answer;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.HandoverRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * What this process knows and wants in one election: the input of {@link ElectionRules}. Immutable.
 *
 * <p>An orderly end sets {@code plannedEnd} and {@code transfer}. Then the work stops, the
 * leadership ends, and a write passes the election on, which clears {@code transfer}.
 *
 * @param candidacy the terms on which this node is a candidate; empty if it is not one
 * @param seen whether the record was read since this node began to follow it
 * @param version the version of the record, 0 while it is absent
 * @param record the content, if there is any
 * @param lastRecord the last content with the highest epoch, in case somebody deletes the record or
 *     writes back an old copy
 * @param leadership what this process leads, or has led last
 * @param usedEpoch the highest epoch that this process led or gave up; it never leads it again
 * @param floor the highest fencing token that a resource is known to have seen
 * @param plannedEnd the reason for a planned, orderly end of the leadership
 * @param failsOver whether the work or a health check has failed, so that the successor does not
 *     wait for the work beyond the drain limit
 * @param transfer how to pass leadership on, until that has happened
 * @param answer what to answer to a request in the record, until that has happened
 * @param pendingWrite the version that a write with an unknown outcome expected, while that write
 *     may still take effect
 * @param vacancy since when the election has had no leader, as seen here
 * @param better since when this leader has seen a better candidate
 * @param pauses since when each pause has been seen
 * @param leaderlessSince when this process ended its leadership, or first saw that the record names
 *     no leader; empty while another node leads
 */
record ElectionState(
    Optional<Candidacy> candidacy,
    boolean seen,
    long version,
    Optional<ElectionRecord> record,
    Optional<ElectionRecord> lastRecord,
    LeadershipState leadership,
    long usedEpoch,
    long floor,
    Optional<EndReason> plannedEnd,
    boolean failsOver,
    Optional<Transfer> transfer,
    Optional<Answer> answer,
    OptionalLong pendingWrite,
    Optional<Vacancy> vacancy,
    Optional<BetterCandidate> better,
    Map<Directive, Long> pauses,
    OptionalLong leaderlessSince) {

  static final ElectionState INITIAL =
      new ElectionState(
          Optional.empty(),
          /* seen= */ false,
          0,
          Optional.empty(),
          Optional.empty(),
          LeadershipState.NONE,
          0,
          0,
          Optional.empty(),
          /* failsOver= */ false,
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          OptionalLong.empty());

  /**
   * What this process leads, or has led last.
   *
   * @param epoch the epoch of that leadership, 0 before the first
   * @param incarnation the incarnation of this node in that leadership, 0 before the first
   * @param since when that leadership began, on the monotonic clock
   */
  record LeadershipState(Phase phase, long epoch, long incarnation, long since) {

    static final LeadershipState NONE = new LeadershipState(Phase.NONE, 0, 0, 0);

    LeadershipState withPhase(Phase next) {
      return new LeadershipState(next, epoch, incarnation, since);
    }

    enum Phase {
      NONE,
      LEADING,
      /** The session is renewed once more, then user code is asked to stop. */
      STOPPING,
      /** The leadership is over, but its work still runs, so this node keeps the election. */
      HELD_UP,
      /** Like {@link #NONE}, after a leadership that ended only because its work had failed. */
      FAILED
    }
  }

  /**
   * A period without a leader, identified by the last epoch and by the dead leader if the record
   * still names one.
   */
  record Vacancy(long epoch, Optional<Holder> deadLeader, long since) {

    boolean concerns(ElectionRecord election) {
      return election.epoch() == epoch && election.holder().equals(deadLeader);
    }
  }

  /** A candidate that outranks this leader. */
  record BetterCandidate(String node, long incarnation, long since) {

    boolean matches(Candidate candidate) {
      return candidate.node().equals(node) && candidate.incarnation() == incarnation;
    }
  }

  /**
   * How to pass leadership on after the work of this process has stopped.
   *
   * @param cause the cause to record in the history, see {@link ElectionRecord.Cause}
   * @param target the requested next leader; if it is empty or cannot take over, this node leads
   *     again if it wants to lead, otherwise the best other candidate
   * @param by the operator who requested it, if there is one
   * @param request the id of the request in the record that this answers, if there is one
   * @param late whether the work did not stop within the drain limit
   */
  record Transfer(
      String cause,
      Optional<String> target,
      Optional<Actor> by,
      Optional<String> request,
      boolean late) {

    Transfer(String cause, Optional<String> target, Optional<Actor> by) {
      this(cause, target, by, Optional.empty(), /* late= */ false);
    }

    /**
     * Returns the outcome of the record's pending request if the leadership passes to that node.
     */
    HandoverOutcome answer(Optional<HandoverRequest> pendingRequest, String successor) {
      boolean requested =
          request.isPresent() && request.equals(pendingRequest.map(HandoverRequest::id));
      boolean wrongSuccessor =
          cause.equals(Cause.HANDOVER) && !target.equals(Optional.of(successor));
      if (!requested || wrongSuccessor) {
        return HandoverOutcome.OVERTAKEN;
      }
      return late ? HandoverOutcome.DRAIN_TOO_LONG : HandoverOutcome.HANDED_OVER;
    }
  }

  boolean isLeader() {
    return leadership.phase() == LeadershipState.Phase.LEADING || isStopping();
  }

  boolean isStopping() {
    return leadership.phase() == LeadershipState.Phase.STOPPING;
  }

  boolean isHeldUp() {
    return leadership.phase() == LeadershipState.Phase.HELD_UP;
  }

  /** Returns whether the work was asked to stop, and the successor is waiting for it. */
  boolean awaitsWork() {
    return isStopping() || isHeldUp();
  }

  /**
   * Returns the state after a read, a successful write, or a conflict that returned this content.
   */
  ElectionState withRecord(long newVersion, Optional<ElectionRecord> content, long now) {
    boolean pendingWriteSettled = pendingWrite.isPresent() && newVersion > pendingWrite.getAsLong();
    Map<Directive, Long> seenPauses = new HashMap<>();
    for (Directive directive : content.orElse(ElectionRecord.EMPTY).directives().all()) {
      if (directive.kind() == Directive.Kind.PAUSE) {
        seenPauses.put(directive, pauses.getOrDefault(directive, now));
      }
    }
    return with(draft -> {
      draft.seen = true;
      draft.version = newVersion;
      draft.record = content;
      draft.lastRecord = content.isEmpty() || isBehindLast(content.get()) ? lastRecord : content;
      draft.pendingWrite = pendingWriteSettled ? OptionalLong.empty() : pendingWrite;
      draft.pauses = seenPauses.isEmpty() ? Map.of() : Map.copyOf(seenPauses);
      draft.leaderlessSince = leaderlessSince(content, now);
      draft.vacancy = restartsWait(content) ? Optional.empty() : vacancy;
    });
  }

  /**
   * Returns whether the wait before a claim must start over, as it must after a deletion of the
   * record. A deletion may hide a leader that this process has missed.
   */
  private boolean restartsWait(Optional<ElectionRecord> content) {
    return !content
        .map(ElectionRecord::recreationWaitMillis)
        .equals(record.map(ElectionRecord::recreationWaitMillis));
  }

  /** Returns whether this content has an earlier epoch than this process has seen. */
  boolean isBehindLast(ElectionRecord content) {
    return lastRecord.filter(content::isBehind).isPresent();
  }

  /** Returns since when there has been no leader, ignoring a time noted in another epoch. */
  private OptionalLong leaderlessSince(Optional<ElectionRecord> content, long now) {
    boolean sameEpoch =
        content.map(ElectionRecord::epoch).equals(record.map(ElectionRecord::epoch));
    if (sameEpoch && leaderlessSince.isPresent()) {
      return leaderlessSince;
    }
    boolean hasLeader = content.flatMap(ElectionRecord::holder).isPresent();
    return hasLeader ? OptionalLong.empty() : OptionalLong.of(now);
  }

  ElectionState withCandidacy(Optional<Candidacy> wanted) {
    return wanted.equals(candidacy) ? this : with(draft -> draft.candidacy = wanted);
  }

  /** Returns the state in which this process leads the epoch. */
  ElectionState leading(long epoch, long incarnation, long now) {
    return with(draft -> {
      draft.leadership =
          new LeadershipState(LeadershipState.Phase.LEADING, epoch, incarnation, now);
      draft.usedEpoch = epoch;
      draft.failsOver = false;
      draft.vacancy = Optional.empty();
      draft.better = Optional.empty();
      draft.answer = Optional.empty();
    });
  }

  /** Returns the state in which the leadership is {@link LeadershipState.Phase#STOPPING}. */
  ElectionState stopping(EndReason reason) {
    return with(draft -> {
      draft.plannedEnd = Optional.of(reason);
      draft.leadership = leadership.withPhase(LeadershipState.Phase.STOPPING);
    });
  }

  /**
   * Returns the state after the leadership has ended. {@link #transfer} stays until the record
   * shows the next leader.
   */
  ElectionState ended(long now) {
    return with(draft -> {
      boolean failed = plannedEnd.equals(Optional.of(EndReason.CONTENDER_FAILED));
      draft.leadership =
          leadership.withPhase(failed ? LeadershipState.Phase.FAILED : LeadershipState.Phase.NONE);
      draft.plannedEnd = Optional.empty();
      draft.leaderlessSince = OptionalLong.of(now);
    });
  }

  /** Returns the state after a leadership that has ended as planned, but before its work. */
  ElectionState heldUp() {
    return with(draft -> draft.leadership = leadership.withPhase(LeadershipState.Phase.HELD_UP));
  }

  /** Returns the state in which the successor no longer waits for the work. */
  ElectionState noLongerHeldUp() {
    return with(draft -> draft.leadership = leadership.withPhase(LeadershipState.Phase.NONE));
  }

  ElectionState failingOver() {
    return failsOver ? this : with(draft -> draft.failsOver = true);
  }

  /** Plans an orderly end of the leadership, and how to pass it on. */
  ElectionState endingWith(EndReason reason, Optional<Transfer> requested) {
    return with(draft -> {
      draft.plannedEnd = Optional.of(reason);
      draft.transfer = requested.isPresent() ? requested : transfer;
    });
  }

  /** Marks the planned transfer as late, because user code did not stop within the drain limit. */
  ElectionState late() {
    return with(draft ->
        draft.transfer =
            transfer.map(
                t -> new Transfer(t.cause(), t.target(), t.by(), t.request(), /* late= */ true)));
  }

  /** Marks the epoch as used, so that this process never leads it or a lower one from now on. */
  ElectionState withUsedEpoch(long epoch) {
    return epoch <= usedEpoch ? this : with(draft -> draft.usedEpoch = epoch);
  }

  ElectionState withFloor(long token) {
    return with(draft -> draft.floor = Math.max(floor, token));
  }

  /** Returns a changed copy of this state. */
  ElectionState with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.toState();
  }

  /** A mutable copy of the state, for {@link ElectionState#with}. */
  static final class Draft {

    Optional<Candidacy> candidacy;
    boolean seen;
    long version;
    Optional<ElectionRecord> record;
    Optional<ElectionRecord> lastRecord;
    LeadershipState leadership;
    long usedEpoch;
    long floor;
    Optional<EndReason> plannedEnd;
    boolean failsOver;
    Optional<Transfer> transfer;
    Optional<Answer> answer;
    OptionalLong pendingWrite;
    Optional<Vacancy> vacancy;
    Optional<BetterCandidate> better;
    Map<Directive, Long> pauses;
    OptionalLong leaderlessSince;

    private Draft(ElectionState from) {
      candidacy = from.candidacy;
      seen = from.seen;
      version = from.version;
      record = from.record;
      lastRecord = from.lastRecord;
      leadership = from.leadership;
      usedEpoch = from.usedEpoch;
      floor = from.floor;
      plannedEnd = from.plannedEnd;
      failsOver = from.failsOver;
      transfer = from.transfer;
      answer = from.answer;
      pendingWrite = from.pendingWrite;
      vacancy = from.vacancy;
      better = from.better;
      pauses = from.pauses;
      leaderlessSince = from.leaderlessSince;
    }

    private ElectionState toState() {
      return new ElectionState(
          candidacy,
          seen,
          version,
          record,
          lastRecord,
          leadership,
          usedEpoch,
          floor,
          plannedEnd,
          failsOver,
          transfer,
          answer,
          pendingWrite,
          vacancy,
          better,
          pauses,
          leaderlessSince);
    }
  }
}
