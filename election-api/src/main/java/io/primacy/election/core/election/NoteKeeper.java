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

/**
 * Tracks the input for this node's notes in one election. Notes are lines in the election record
 * that inform operators, for example of the state of the work or of a cool-down, during which the
 * node declines to lead. Confined to the event loop.
 */
final class NoteKeeper {

  /** A stop is published only after this long, because the transfer has to wait for that write. */
  private static final long SLOW_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A start that takes this long is published even if the work's state usually is not. */
  private static final long SLOW_START_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final BackOff backOff;
  private final WorkTracker failures;
  private boolean alwaysPublishes;
  private long epoch;
  private boolean succeeded;
  private WorkState work = WorkState.STARTING;
  private long slowStartFrom = Timer.NEVER;
  private long slowStopFrom = Timer.NEVER;
  private Optional<CoolDown> coolDown = Optional.empty();

  NoteKeeper(BackOff backOff, WorkTracker failures) {
    this.failures = failures;
    this.backOff = backOff;
  }

  void alwaysPublish() {
    alwaysPublishes = true;
  }

  void onWorkStarting(long newEpoch, long now) {
    slowStartFrom = now + SLOW_START_NANOS;
    epoch = newEpoch;
    succeeded = false;
    work = WorkState.STARTING;
    slowStopFrom = Timer.NEVER;
  }

  void onWorkActive() {
    work = WorkState.ACTIVE;
    slowStartFrom = Timer.NEVER;
  }

  /** Returns when the notes next change just because time passes, or {@link Timer#NEVER}. */
  long nextChange(long now) {
    return Timer.earlier(failures.nextChange(), startsSlowly(now) ? Timer.NEVER : slowStartFrom);
  }

  private boolean startsSlowly(long now) {
    return slowStartFrom != Timer.NEVER && now - slowStartFrom >= 0;
  }

  /**
   * Remembers whether one-off work, such as a migration, has succeeded. The candidacy carries that
   * result, but the node may leave before the candidacy is written, so a note has to preserve it.
   */
  void candidacyChanged(Candidacy candidacy) {
    succeeded = candidacy.attributes().containsKey(ElectionDetails.SUCCEEDED);
  }

  void onWorkStopping(long now) {
    slowStopFrom = now + SLOW_STOP_NANOS;
  }

  void onWorkStopped(long now) {
    slowStartFrom = Timer.NEVER;
    if (stopsSlowly(now)) {
      work = WorkState.STOPPING; // The record names this node until its next write.
    }
    slowStopFrom = Timer.NEVER;
  }

  /**
   * Returns until when a write that changes only notes must wait, or {@link Timer#NEVER} if it need
   * not wait.
   */
  long quietUntil(long now) {
    return stopsSlowly(now) ? Timer.NEVER : slowStopFrom;
  }

  private boolean stopsSlowly(long now) {
    return slowStopFrom != Timer.NEVER && now - slowStopFrom >= 0;
  }

  /** Records the end time of the back-off or cool-down that has just begun. */
  void recordCoolDown(boolean afterFailure, TimeSource time) {
    long millis = TimeUnit.NANOSECONDS.toMillis(backOff.remainingNanos(time.nanoTime()));
    coolDown = Optional.of(new CoolDown(afterFailure, time.wallMillis() + millis));
  }

  /** Ends the present cool-down if an operator has asked for that, and returns the operator. */
  Optional<Actor> endCoolDownIfAsked(ElectionRecord record, String node) {
    if (coolDown.isEmpty()) {
      return Optional.empty();
    }
    Optional<Actor> operator =
        record
            .candidate(node)
            .filter(
                candidate ->
                    record.notes().coolDown(node, candidate.incarnation()).equals(coolDown))
            .flatMap(candidate -> record.notes().coolDownEndedBy(node, candidate.incarnation()));
    if (operator.isPresent()) {
      backOff.end();
      // The commands of earlier releases mark only the cool-down as ended, so clear the failure
      // too.
      failures.clear();
      coolDown = Optional.empty();
    }
    return operator;
  }

  NoteRules rules(Self self, Optional<Candidacy> candidacy, long now) {
    return new NoteRules(
        self.node(),
        self.incarnation(),
        epoch,
        stopsSlowly(now) ? WorkState.STOPPING : work,
        succeeded,
        alwaysPublishes || startsSlowly(now),
        coolDown.filter(any -> backOff.remainingNanos(now) > 0),
        candidacy.filter(any -> alwaysPublishes).map(Candidacy::failback),
        failures.failure(),
        failures.failedEpoch());
  }
}
