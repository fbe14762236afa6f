package io.primacy.election.core.election;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.core.loop.BackOff;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.session.Self;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.internal.admin.ElectionDetails.CoolDown;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.spi.TimeSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tracks what this node has to say in the notes of one election. {@link NoteRules} turns that into
 * the notes themselves. Confined to the event loop.
 *
 * <p><em>Notes</em> are lines in the election record that inform operators, such as {@code work
 * token=17 state=active}. They show the state of the work, its last failure, or a
 * <em>cool-down</em>, during which the node declines to lead. To <em>publish</em> something here
 * means to write it into a note.
 *
 * <p>Publishing every change at once would slow down handovers. A node has only one write of the
 * record in flight, so the write that names the next leader would wait behind the note "stopping".
 * This class therefore holds notes back for the first second of a stop. For example, an operator
 * requests a handover:
 *
 * <ul>
 *   <li>If the work stops in 200 ms, "stopping" is never published, and the next leader is named at
 *       once.
 *   <li>If the work needs 5 s, "stopping" is published after 1 s. The operator then sees what the
 *       handover is waiting for.
 * </ul>
 */
final class NoteKeeper {

  /** A stop is published only after this long, because that write can delay the handover. */
  private static final long SLOW_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A start that takes this long is published even if the work's state usually is not. */
  private static final long SLOW_START_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final BackOff backOff;
  private final WorkTracker failures;
  private boolean alwaysPublishes; // If false, the work's state is published only in special cases.
  private long epoch; // The token of this node's current or last leadership.
  private boolean succeeded; // Whether that leadership's work was one-off work that has succeeded.
  private WorkState work = WorkState.STARTING;
  // When the current start or stop begins to count as slow; NEVER if none is in progress.
  private long startIsSlowAt = Timer.NEVER;
  private long stopIsSlowAt = Timer.NEVER;
  private Optional<CoolDown> coolDown = Optional.empty();

  NoteKeeper(BackOff backOff, WorkTracker failures) {
    this.failures = failures;
    this.backOff = backOff;
  }

  void alwaysPublish() {
    alwaysPublishes = true;
  }

  void onWorkStarting(long newEpoch, long now) {
    startIsSlowAt = now + SLOW_START_NANOS;
    epoch = newEpoch;
    succeeded = false;
    work = WorkState.STARTING;
    stopIsSlowAt = Timer.NEVER;
  }

  void onWorkActive() {
    work = WorkState.ACTIVE;
    startIsSlowAt = Timer.NEVER;
  }

  /** Returns when the notes next change just because time passes, or {@link Timer#NEVER}. */
  long nextChange(long now) {
    return Timer.earlier(failures.nextChange(), isStartSlow(now) ? Timer.NEVER : startIsSlowAt);
  }

  private boolean isStartSlow(long now) {
    return startIsSlowAt != Timer.NEVER && now - startIsSlowAt >= 0;
  }

  /**
   * Remembers whether one-off work, such as a migration, has succeeded. The candidacy carries that
   * result, but the node may leave before the candidacy is written, so a note has to preserve it.
   */
  void candidacyChanged(Candidacy candidacy) {
    succeeded = candidacy.attributes().containsKey(ElectionDetails.SUCCEEDED);
  }

  void onWorkStopping(long now) {
    stopIsSlowAt = now + SLOW_STOP_NANOS;
  }

  void onWorkStopped(long now) {
    startIsSlowAt = Timer.NEVER;
    if (isStopSlow(now)) {
      // The record names this node as the leader until its next write, so the state stays
      // "stopping" although stopIsSlowAt is reset.
      work = WorkState.STOPPING;
    }
    stopIsSlowAt = Timer.NEVER;
  }

  /**
   * Returns until when a write that changes only notes must wait, or {@link Timer#NEVER} if it need
   * not wait.
   */
  long quietUntil(long now) {
    return isStopSlow(now) ? Timer.NEVER : stopIsSlowAt;
  }

  private boolean isStopSlow(long now) {
    return stopIsSlowAt != Timer.NEVER && now - stopIsSlowAt >= 0;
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
    // The operator's mark counts only if the record shows the present cool-down, not an older one.
    Optional<Actor> operator =
        record
            .candidate(node)
            .filter(candidate ->
                record.notes().coolDown(node, candidate.incarnation()).equals(coolDown))
            .flatMap(candidate -> record.notes().coolDownEndedBy(node, candidate.incarnation()));
    if (operator.isPresent()) {
      backOff.end();
      // The record has room for only some failures, so the operator may not have marked this one.
      failures.clear();
      coolDown = Optional.empty();
    }
    return operator;
  }

  /** Returns the rules with a snapshot of what this node has to publish now. */
  NoteRules rules(Self self, Optional<Candidacy> candidacy, Optional<String> heldUpBy, long now) {
    return new NoteRules(
        self.node(),
        self.incarnation(),
        epoch,
        isStopSlow(now) || heldUpBy.isPresent() ? WorkState.STOPPING : work,
        heldUpBy,
        succeeded,
        /* alwaysPublishes= */ alwaysPublishes || isStartSlow(now) || heldUpBy.isPresent(),
        coolDown.filter(_ -> backOff.remainingNanos(now) > 0),
        /* policy= */ candidacy.filter(_ -> alwaysPublishes).map(Candidacy::failback),
        failures.failure(),
        failures.failedEpoch());
  }
}
