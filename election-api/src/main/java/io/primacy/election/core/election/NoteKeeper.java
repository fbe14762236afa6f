package io.primacy.election.core.election;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.core.loop.BackOff;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.session.Self;
import io.primacy.election.internal.ElectionDetails;
import io.primacy.election.internal.ElectionDetails.CoolDown;
import io.primacy.election.internal.WorkState;
import io.primacy.election.spi.TimeSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Tracks what this node has to tell operators about one election. Confined to the event loop. */
final class NoteKeeper {

  /** A quicker stop is not published, because the transfer would have to wait for that write. */
  private static final long QUICK_STOP = TimeUnit.SECONDS.toNanos(1);

  /** A slower start is published even where the work usually is not. */
  private static final long QUICK_START = TimeUnit.SECONDS.toNanos(10);

  private final BackOff backOff;
  private final WorkTracker failures;
  private boolean alwaysPublishes;
  private long epoch;
  private boolean succeeded;
  private WorkState work = WorkState.STARTING;
  private long slowStartFrom = Timer.NEVER;
  private long stoppingFrom = Timer.NEVER;
  private Optional<CoolDown> coolDown = Optional.empty();

  NoteKeeper(BackOff backOff, WorkTracker failures) {
    this.failures = failures;
    this.backOff = backOff;
  }

  void alwaysPublish() {
    alwaysPublishes = true;
  }

  void starting(long newEpoch, long now) {
    slowStartFrom = now + QUICK_START;
    epoch = newEpoch;
    succeeded = false;
    work = WorkState.STARTING;
    stoppingFrom = Timer.NEVER;
  }

  void active() {
    work = WorkState.ACTIVE;
    slowStartFrom = Timer.NEVER;
  }

  /** When the notes change without any event. */
  long nextChange(long now) {
    return Timer.earlier(failures.nextChange(), startsSlowly(now) ? Timer.NEVER : slowStartFrom);
  }

  private boolean startsSlowly(long now) {
    return slowStartFrom != Timer.NEVER && now - slowStartFrom >= 0;
  }

  /** The node may leave before its candidacy is written, and the result has to outlast it. */
  void candidacyChanged(Candidacy candidacy) {
    succeeded = candidacy.attributes().containsKey(ElectionDetails.SUCCEEDED);
  }

  void stopping(long now) {
    stoppingFrom = now + QUICK_STOP;
  }

  void stopped(long now) {
    slowStartFrom = Timer.NEVER;
    if (isStopping(now)) {
      work = WorkState.STOPPING; // The record names this node until its next write.
    }
    stoppingFrom = Timer.NEVER;
  }

  /** Until when no note may be written by itself; {@link Timer#NEVER} if it may be now. */
  long quietUntil(long now) {
    return isStopping(now) ? Timer.NEVER : stoppingFrom;
  }

  private boolean isStopping(long now) {
    return stoppingFrom != Timer.NEVER && now - stoppingFrom >= 0;
  }

  /** Call this after a back-off or cool-down has begun. */
  void coolsDown(boolean afterFailure, TimeSource time) {
    long millis = TimeUnit.NANOSECONDS.toMillis(backOff.remaining(time.nanoTime()));
    coolDown = Optional.of(new CoolDown(afterFailure, time.wallMillis() + millis));
  }

  /** Ends the present cool-down if an operator has asked for that, and returns the operator. */
  Optional<Actor> endCoolDownIfAsked(ElectionRecord record, String node) {
    if (coolDown.isEmpty()) {
      return Optional.empty();
    }
    Optional<Actor> by =
        record
            .candidate(node)
            .filter(own -> record.notes().coolDown(node, own.incarnation()).equals(coolDown))
            .flatMap(own -> record.notes().coolDownEndedBy(node, own.incarnation()));
    if (by.isPresent()) {
      backOff.end();
      failures.clear(); // The commands of earlier releases sign only the cool-down.
      coolDown = Optional.empty();
    }
    return by;
  }

  NoteRules rules(Self me, Optional<Candidacy> candidacy, long now) {
    return new NoteRules(
        me.node(),
        me.incarnation(),
        epoch,
        isStopping(now) ? WorkState.STOPPING : work,
        succeeded,
        alwaysPublishes || startsSlowly(now),
        coolDown.filter(any -> backOff.remaining(now) > 0),
        candidacy.filter(any -> alwaysPublishes).map(Candidacy::failback),
        failures.failure(),
        failures.failedEpoch());
  }
}
