package io.primacy.election.core.election;

import io.primacy.election.Application;
import io.primacy.election.core.election.ElectionRules.Decision;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.session.Self;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps this node out of an election while a copy of its application with another schema leads it.
 * Confined to the event loop.
 *
 * <p>For example, "portal" runs once for the customer north, and is then started for south with the
 * same namespace. As a standby, south would look healthy and never run its jobs. After the next
 * deployment it would lead, and the jobs of north would stop instead.
 *
 * <p>Only the first candidacy is held back. If candidates withdrew for this reason, a single
 * misconfigured leader would take all healthy instances out of service.
 */
final class FirstCampaign {

  /** What the present leader means for a node that wants to join. */
  private enum Verdict {
    JOIN,
    REFUSED,
    /** The leader's session, or one of the two schemas, is not known yet. */
    UNDECIDED
  }

  /** A node publishes its schema with the first renewal after it has learned it. */
  private static final int RENEWALS_TO_DECIDE = 2;

  /** Nothing announces that this node has learned its schema, so it looks again. */
  private static final int CHECKS_PER_RENEWAL = 10;

  private boolean isOver;
  private boolean isRefused;
  private boolean wasRefused;
  private long undecidedUntil = Timer.NEVER;

  /** Lets this node campaign, no matter which application leads. */
  void skip() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }

  /** Returns whether the last decision was held back because another copy leads. */
  boolean isRefused() {
    return isRefused;
  }

  /**
   * Returns the decision of the rules, or a wait instead of a write that would add this node.
   *
   * @param local the application of this node; empty if it has no name, or shares its elections
   */
  Decision filter(
      Decision decision, ElectionState state, ElectionRules rules, Optional<Application> local) {
    isRefused = false;
    if (state.candidacy().isEmpty() || rules.self().isEmpty()) {
      undecidedUntil = Timer.NEVER; // The next attempt must read the leader's session afresh.
    }
    if (!(decision instanceof Decision.Write write) || state.candidacy().isEmpty()) {
      return decision;
    }
    Self self = rules.self().orElseThrow();
    boolean claims = write.content().namesAsLeader(self.node(), self.incarnation());
    Optional<Decision.Wait> wait =
        local.filter(_ -> !claims).flatMap(own -> waitInsteadOf(write, state, rules, own));
    isOver = wait.isEmpty() && write.content().candidate(self.node()).isPresent();
    return wait.isPresent() ? wait.get() : write;
  }

  private Optional<Decision.Wait> waitInsteadOf(
      Decision.Write join, ElectionState state, ElectionRules rules, Application own) {
    Optional<Holder> holder = state.record().flatMap(ElectionRecord::holder);
    Peer.Status status =
        holder
            .map(found -> rules.status(found, rules.self().orElseThrow()))
            .orElseGet(Peer.Status.Gone::new);
    boolean isVacant =
        switch (status) {
          case Peer.Status.Gone _, Peer.Status.Expired _ -> true;
          case Peer.Status.PossiblyLeading _, Peer.Status.Unseen _ -> false;
        };
    if (isVacant) {
      // The other copy may only be failing over. So join only by claiming, after its head start.
      return Optional.of(join.ifFull()).filter(turn -> wasRefused && turn.until() != Timer.NEVER);
    }
    String leader = holder.orElseThrow().node();
    Verdict verdict = verdict(own, rules.peers().apply(leader));
    if (verdict == Verdict.UNDECIDED && !leader.equals(rules.self().orElseThrow().node())) {
      return waitForSchemas(rules);
    }
    if (verdict == Verdict.REFUSED && status instanceof Peer.Status.PossiblyLeading leading) {
      isRefused = true;
      wasRefused = true;
      undecidedUntil = Timer.NEVER;
      return Optional.of(
          leading.renewalPostpones()
              ? new Decision.Wait(Map.of(leader, leading.until()), Timer.NEVER)
              : new Decision.Wait(leading.until()));
    }
    return Optional.empty();
  }

  private static Verdict verdict(Application own, Peer leader) {
    if (!leader.seen()) {
      return Verdict.UNDECIDED;
    }
    Optional<Application> copy =
        leader
            .session()
            .flatMap(SessionRecord::application)
            .filter(other -> other.name().equals(own.name()));
    if (copy.isEmpty()) {
      return Verdict.JOIN;
    }
    if (copy.get().schemas().isEmpty() != own.schemas().isEmpty()) {
      return Verdict.UNDECIDED;
    }
    return own.differsFrom(copy.get()) ? Verdict.REFUSED : Verdict.JOIN;
  }

  /* The wait is short, because a schema can stay unknown, as it does during a move. */
  private Optional<Decision.Wait> waitForSchemas(ElectionRules rules) {
    long renewal = rules.timing().renewEvery().toNanos();
    if (undecidedUntil == Timer.NEVER) {
      undecidedUntil = rules.now() + RENEWALS_TO_DECIDE * renewal;
    }
    return rules.now() - undecidedUntil < 0
        ? Optional.of(new Decision.Wait(rules.now() + renewal / CHECKS_PER_RENEWAL))
        : Optional.empty();
  }
}
