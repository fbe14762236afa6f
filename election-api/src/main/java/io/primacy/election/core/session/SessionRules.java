package io.primacy.election.core.session;

import io.primacy.election.Timing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.store.Attempt;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a process opens, renews and closes the session of its node, and what the session
 * record proves. A pure function: it changes nothing, and its result depends only on its input.
 *
 * @param timing the timing settings, which contain the longest lease of this process
 * @param safety the checks that the safety proof relies on
 * @param run the run id of this process
 * @param takesFreeName whether the node has no configured name, so that it can take another one
 * @param outageNanos a longer gap than this between two reads counts as an outage of the store
 * @param now the current time on the monotonic clock
 */
record SessionRules(
    Timing timing, Safety safety, String run, boolean takesFreeName, long outageNanos, long now) {

  /** What the node wants. The goal only ever moves forward through this list. */
  enum Goal {
    NOTHING,
    SESSION,
    END
  }

  record OpenSession(long incarnation, long firstIncarnation) {}

  /**
   * The input of one decision.
   *
   * @param open the open session of this process
   * @param leaseLeftNanos the remaining time of its lease; 0 when it is over
   * @param lostIncarnation the last session of this process that is over; 0 if none
   * @param seen what this process has observed in the session record
   * @param other another process that has written the record
   * @param mustRead whether the record must be read before a session is opened, because the last
   *     one was lost or the outcome of a write is unknown. An open session ignores this, and
   *     repeats its renewal
   * @param answerPending whether a call to the store is in flight; its answer triggers the next
   *     decision
   * @param unreadable whether the record cannot be read
   * @param renewDue when the session is to be renewed
   * @param readDue when the record is to be read again, if another process may use it
   * @param backoffUntil when the back-off after a failed call ends
   * @param wantedMillis the lease that the next write should contain
   * @param promisedNanos the time until the last lease that an earlier write promised ends; not
   *     positive if there is none
   */
  record State(
      Goal goal,
      Optional<OpenSession> open,
      long leaseLeftNanos,
      long lostIncarnation,
      Peer seen,
      Optional<OtherProcess> other,
      boolean mustRead,
      boolean answerPending,
      boolean unreadable,
      long renewDue,
      long readDue,
      long backoffUntil,
      long wantedMillis,
      long promisedNanos) {}

  /** What to do next. */
  sealed interface Decision {

    /** Wait until that time, unless something changes first. */
    record Wait(long until) implements Decision {}

    record Read() implements Decision {}

    /** Find a name that no running process uses. */
    record FindName() implements Decision {}

    /** Create the record, to learn a version above all earlier ones. */
    record Create() implements Decision {}

    /** Open a session if the record has not changed. */
    record Open(OpenSession session, long leaseMillis) implements Decision {}

    record Renew(OpenSession session, long leaseMillis) implements Decision {}

    /** Write the session as closed, after everything else has ended. */
    record Close(OpenSession session, long leaseMillis) implements Decision {}

    /** The lease has expired: the session is lost. */
    record Expire() implements Decision {}

    /** The session is closed, as far as this process can ensure it. */
    record End() implements Decision {}
  }

  /** What the session record proves. */
  sealed interface Finding {

    /** A write of this process took effect: its session is open. */
    record Confirmed(SessionRecord session) implements Finding {}

    /** This process has closed its session, as it wanted. */
    record Closed() implements Finding {}

    /** Something else has closed or replaced the session of this process. */
    record Replaced() implements Finding {}

    /** This process has no session. Another one may use the record. */
    record NoSession(Optional<OtherProcess> other) implements Finding {}
  }

  /** Returns the next step. Store calls respect the back-off, and no wait outlasts the lease. */
  Decision next(State state) {
    if (state.open().isPresent() && state.leaseLeftNanos() <= 0) {
      return new Decision.Expire();
    }
    if (state.open().isEmpty() && state.goal() == Goal.END) {
      return new Decision.End();
    }
    Decision decision =
        state.answerPending() ? new Decision.Wait(Timer.NEVER) : nextIgnoringBackoff(state);
    if (!(decision instanceof Decision.Wait) && now - state.backoffUntil() < 0) {
      decision = new Decision.Wait(state.backoffUntil());
    }
    return state.open().isPresent() && decision instanceof Decision.Wait wait
        ? new Decision.Wait(Timer.earlier(wait.until(), now + state.leaseLeftNanos()))
        : decision;
  }

  private Decision nextIgnoringBackoff(State state) {
    if (state.open().isPresent()) {
      return whileOpen(state, state.open().get());
    }
    if (state.goal() == Goal.NOTHING) {
      return new Decision.Wait(Timer.NEVER);
    }
    if (state.unreadable()) {
      return readWhenDue(state, Timer.NEVER); // It may have been repaired.
    }
    if (state.mustRead()) {
      return new Decision.Read();
    }
    if (!state.seen().seen()) {
      return takesFreeName ? new Decision.FindName() : new Decision.Read();
    }
    long until = usedUntil(state);
    if (now - until < 0) {
      return takesFreeName ? new Decision.FindName() : readWhenDue(state, until);
    }
    return state.seen().session().isPresent()
        ? openAfter(state.seen().version(), state.seen().session().get(), leaseMillis(state))
        : new Decision.Create();
  }

  private Decision whileOpen(State state, OpenSession session) {
    if (state.goal() == Goal.END) {
      return new Decision.Close(session, leaseMillis(state));
    }
    return now - state.renewDue() >= 0
        ? new Decision.Renew(session, leaseMillis(state))
        : new Decision.Wait(state.renewDue());
  }

  /**
   * Returns the timeout and retry delay of a renewal. The first attempt gets 3/8 of the lease, so
   * that a slow store is not loaded with retries. After that, the request was probably lost, so
   * each retry gets only 1/8.
   *
   * @param leaseNanos the lease that is at stake, which can be much shorter than the configured one
   * @param sinceFirstAttempt how long ago the first attempt to replace this version was sent
   */
  Attempt attempt(long leaseNanos, long sinceFirstAttempt) {
    return new Attempt(
        Math.max(leaseNanos / 8, leaseNanos / 8 * 3 - sinceFirstAttempt),
        Math.min(timing.renewEvery().toNanos() / 8, leaseNanos / 32));
  }

  private Decision readWhenDue(State state, long until) {
    return now - state.readDue() >= 0
        ? new Decision.Read()
        : new Decision.Wait(Timer.earlier(until, state.readDue()));
  }

  /**
   * Returns the time until which another process may use the record. The result is not in the
   * future if no other process uses it.
   */
  private long usedUntil(State state) {
    Peer record = state.seen();
    if (record.session().filter(found -> found.run().equals(run)).isPresent()) {
      return now;
    }
    Optional<OtherProcess> alive = state.other().filter(OtherProcess::isAlive);
    if (alive.isPresent()) {
      return alive.get().hasLeft(record)
          ? record.versionSince()
          : expiresAt(alive.get().silentSince(record), alive.get().lastSession());
    }
    return record
        .session()
        .filter(SessionRecord::open)
        .map(found -> expiresAt(record.versionSince(), found))
        .orElse(now);
  }

  private long expiresAt(long unchangedSince, SessionRecord session) {
    return safety.expiresAt(unchangedSince, session.leaseMillis(), timing);
  }

  private Decision openAfter(long version, SessionRecord session, long leaseMillis) {
    boolean first = session.incarnation() == 0;
    long incarnation = safety.nextIncarnation(session, version);
    long firstIncarnation = first ? incarnation : session.firstIncarnation();
    return new Decision.Open(new OpenSession(incarnation, firstIncarnation), leaseMillis);
  }

  private long leaseMillis(State state) {
    return safety.leaseMillis(state.wantedMillis(), state.promisedNanos());
  }

  /**
   * Returns what the session record proves after a read or a write.
   *
   * @param content the current content of the record
   * @param changed whether it has changed since {@code before}
   * @param sent the sequence numbers of this process's writes that can still be confirmed
   */
  Finding find(State before, Optional<SessionRecord> content, boolean changed, Set<Long> sent) {
    Optional<SessionRecord> localSession =
        content.filter(session -> session.run().equals(run) && session.open());
    Optional<SessionRecord> confirmed = localSession.filter(s -> sent.contains(s.sequence()));
    if (before.open().isPresent()) {
      long incarnation = before.open().get().incarnation();
      return confirmed
          .filter(session -> session.incarnation() == incarnation)
          .<Finding>map(Finding.Confirmed::new)
          .orElseGet(() -> closedOrReplaced(before, content));
    }
    return confirmed
        .filter(session -> session.incarnation() > before.lostIncarnation())
        .<Finding>map(Finding.Confirmed::new)
        .orElseGet(() ->
            new Finding.NoSession(
                OtherProcess.update(before.other(), content, run, changed, outageNanos, now)));
  }

  /**
   * Returns whether the record shows that this process has lost its identity, and not just its
   * lease: an operator has fenced it, or another process has used its name. This process cannot
   * miss either event, because the write that opens a session is conditional on the version that it
   * has seen.
   */
  boolean showsBreak(SessionRecord session) {
    boolean ofOtherProcess =
        !session.run().equals(run) && !session.run().equals(SessionRecord.NO_RUN);
    return ofOtherProcess || session.fencedBy().isPresent();
  }

  private Finding closedOrReplaced(State before, Optional<SessionRecord> content) {
    boolean closedByThisProcess =
        content.filter(session -> session.run().equals(run) && !session.open()).isPresent();
    return closedByThisProcess && before.goal() == Goal.END
        ? new Finding.Closed()
        : new Finding.Replaced();
  }
}
