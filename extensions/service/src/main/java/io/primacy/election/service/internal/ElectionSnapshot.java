package io.primacy.election.service.internal;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.FencingToken;
import io.primacy.election.JobRun;
import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.internal.admin.ElectionDetails.CoolDown;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One election of a {@link ClusterSnapshot}.
 *
 * @param named whether the command line or the configuration names it; otherwise it was discovered
 * @param readAt when the sessions were read. Their expiry is evaluated at this time rather than the
 *     current time, or a slow command would conclude that a healthy leader has stopped renewing
 */
public record ElectionSnapshot(
    ElectionDetails details,
    boolean named,
    Map<String, JobRun> runs,
    Map<String, NodeView> sessions,
    Instant readAt) {

  /** What a candidate publishes about a health check until its first result. */
  public static final String HEALTH_PENDING = "no answer yet";

  /** Why an election needs no leader. */
  public enum Idle {
    NEVER_USED,
    BETWEEN_RUNS,
    RETIRED
  }

  /** Returns a snapshot of an election of which only the view is known. */
  public static ElectionSnapshot of(
      ElectionView view, Map<String, NodeView> sessions, Instant readAt) {
    return new ElectionSnapshot(
        ElectionDetails.of(view), /* named= */ true, Map.of(), sessions, readAt);
  }

  public ElectionView view() {
    return details.view();
  }

  public String name() {
    return view().election();
  }

  /** Returns who leads, who is alive and who would take over. */
  public Succession succession() {
    return new Succession(view(), sessions, readAt.toEpochMilli());
  }

  /** Returns whether the record names a leader, and that leader is alive. */
  public boolean isLed() {
    return succession().leader().leads();
  }

  /** Returns when the leader was elected, if the record still contains that transition. */
  public Optional<Instant> since() {
    return view().transitions().stream()
        .filter(
            each -> view().leader().isPresent() && view().token().equals(Optional.of(each.token())))
        .findFirst()
        .map(each -> StoredTime.instant(each.wallMillis()));
  }

  /** Returns the state of the leader's work; empty unless a live leader publishes it. */
  public Optional<WorkState> work() {
    return details.work().filter(_ -> isLed());
  }

  /** Says which work of a live leader holds up a handover, and what to do about it. */
  public Optional<String> describeHeldUpHandover() {
    return heldUpBy()
        .map(work ->
            ("The handover of %s waits for %s, which has not stopped on %s. If that work hangs,"
                    + " kill the process of %3$s.")
                .formatted(name(), work, view().leader().orElseThrow().node()));
  }

  /** Returns the work of a live leader that has not stopped in time, and holds up a handover. */
  public Optional<String> heldUpBy() {
    return details.heldUpBy().filter(_ -> isLed());
  }

  /** Returns how long the leader's work has been starting; zero if it is not. */
  public Duration startingFor() {
    return work().equals(Optional.of(WorkState.STARTING))
        ? Duration.between(since().orElse(readAt), readAt)
        : Duration.ZERO;
  }

  public List<String> livingCandidates() {
    return view().candidates().stream().filter(succession()::isAlive).map(Candidate::node).toList();
  }

  /** Returns a live candidate's cool-down, the wait that follows a step-down or a failure. */
  public Optional<CoolDown> coolDown(Candidate candidate) {
    return Optional.ofNullable(details.coolDowns().get(candidate.node()))
        .filter(_ -> succession().isAlive(candidate));
  }

  /** Returns the last failure of a live candidate's work. */
  public Optional<WorkFailure> failure(Candidate candidate) {
    return Optional.ofNullable(details.failures().get(candidate.node()))
        .filter(_ -> succession().isAlive(candidate));
  }

  /** Returns whether a candidate's work failed to start, and is expected to fail again. */
  public boolean failedToStart(Candidate candidate) {
    return failure(candidate).filter(WorkFailure::isLikelyToFailAgain).isPresent();
  }

  /** Returns why it is normal that nobody leads; empty if there is, or should be, a leader. */
  public Optional<Idle> idle() {
    if (isLed()) {
      return Optional.empty();
    }
    if (details.retiredBy().isPresent()) {
      return Optional.of(Idle.RETIRED);
    }
    if (!details.used()) {
      return Optional.of(Idle.NEVER_USED);
    }
    return details.onDemand() && !isRunBlocked()
        ? Optional.of(Idle.BETWEEN_RUNS)
        : Optional.empty();
  }

  /*
   * Returns whether an on-demand election, which has candidates only during a run, has live
   * candidates of which none can lead. Ignores a candidate that awaits its first health check,
   * because every run is briefly a candidate before it leads, and that must not raise an alarm.
   */
  private boolean isRunBlocked() {
    return succession().successors().isEmpty()
        && view().candidates().stream()
            .filter(succession()::isAlive)
            .anyMatch(run -> !run.attributes().getOrDefault("health", "").contains(HEALTH_PENDING));
  }

  /**
   * Returns whether it is a problem if nobody leads this election, owns its shards or runs its
   * jobs.
   */
  public boolean needsLeader() {
    return named || idle().isEmpty();
  }

  public List<JobSnapshot> jobs() {
    Optional<FencingToken> leading = view().token().filter(_ -> isLed());
    boolean isRetired = idle().equals(Optional.of(Idle.RETIRED));
    return runs.entrySet().stream()
        .map(job -> new JobSnapshot(job.getKey(), job.getValue(), leading, isRetired, readAt))
        .toList();
  }
}
