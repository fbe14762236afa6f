package io.primacy.election.node.operate;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.internal.admin.ElectionDetails.CoolDown;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.StoredTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the failed work in one election, in the same words for all commands.
 *
 * <p>When a leader's work fails, the node publishes a {@link WorkFailure} and backs off: it is
 * ineligible for a cool-down, and may then try again. Failback to the node is also delayed for a
 * while. The failure is cleared once the node has worked for a minute.
 */
record FailedWork(ElectionSnapshot election) {

  /**
   * The number of recent failures that make a crash loop. One failure, or one on each of two nodes,
   * can be just an outage of a shared dependency.
   */
  private static final int CRASH_LOOP_FAILURES = 3;

  /**
   * How long a failure counts as recent: the longest cool-down, plus the minute of work that clears
   * a failure.
   */
  private static final Duration RECENT = Duration.ofMinutes(2);

  /** Returns a message for each failure, followed by the remedy. */
  List<String> describeAll() {
    return withRemedy(election.view().candidates());
  }

  /**
   * Like {@link #describeAll}, but only for the other nodes whose last start failed, and which
   * would therefore probably fail again.
   */
  List<String> describeFailingSuccessors(String node) {
    return withRemedy(
        election.view().candidates().stream()
            .filter(each -> !each.node().equals(node) && election.failedToStart(each))
            .toList());
  }

  private List<String> withRemedy(List<Candidate> nodes) {
    return Stream.concat(
            nodes.stream().flatMap(each -> describe(each).stream()), remedy(nodes).stream())
        .toList();
  }

  Optional<String> describe(Candidate candidate) {
    return election
        .failure(candidate)
        .map(failure ->
            formatFailure(candidate.node(), failure) + describeEffect(candidate, failure));
  }

  /** Describes a failure without its effect on failback, which shards do not have. */
  Optional<String> describeCause(Candidate candidate) {
    return election.failure(candidate).map(failure -> formatFailure(candidate.node(), failure));
  }

  /**
   * Returns whether nobody works because of a failure: there is no leader, or it is only retrying.
   */
  boolean isOutage() {
    return election.view().candidates().stream()
        .anyMatch(each ->
            election.isLed()
                ? leads(each) && election.failedToStart(each)
                : election.failedToStart(each) || isBackingOff(each));
  }

  /**
   * Returns whether a candidate becomes eligible again when the cool-down after its failure ends.
   */
  boolean isBackingOff(Candidate candidate) {
    return election.failure(candidate).isPresent()
        && election.coolDown(candidate).filter(CoolDown::afterFailure).isPresent()
        && !election.view().directives().isDrained(candidate.node())
        && SuccessionPreview.failedHealthChecks(candidate).isEmpty();
  }

  Optional<String> remedy() {
    return remedy(election.view().candidates());
  }

  private Optional<String> remedy(List<Candidate> nodes) {
    List<String> waiting =
        nodes.stream()
            .filter(each -> election.failure(each).isPresent() && !leads(each))
            .map(Candidate::node)
            .toList();
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    String first = waiting.get(0);
    String others = String.join(", ", waiting.subList(1, waiting.size()));
    return Optional.of(
        "Repair the cause or roll back. Then, to clear the failure at once, restart %s or run 'primacy resume %s --node %s --reason repaired'%s."
            .formatted(
                first, election.name(), first, others.isEmpty() ? "" : "; likewise for " + others));
  }

  private boolean leads(Candidate candidate) {
    return election
        .view()
        .leader()
        .filter(leader -> leader.node().equals(candidate.node()))
        .isPresent();
  }

  private String formatFailure(String node, WorkFailure failure) {
    return "The work of %s failed %s%s ago: %s."
        .formatted(
            node,
            failure.count() == 1 ? "" : failure.count() + " times in a row, most recently ",
            Texts.duration(age(failure)),
            // Drop a final full stop, but keep an ellipsis.
            failure.error().replaceFirst("(?<!\\.)\\.$", ""));
  }

  private String describeEffect(Candidate candidate, WorkFailure failure) {
    if (isOutage()) {
      return ""; // Omit the failback delay, which each retry extends.
    }
    if (leads(candidate)) {
      return " A minute of work clears this.";
    }
    if (!failure.delaysFailback()) {
      return " It has not worked for a minute since.";
    }
    // The command stop-check does not count a node whose start failed as a usable standby.
    return " Until %s, %sany failback to it waits."
        .formatted(
            Texts.timestamp(failure.waitsUntil().getAsLong()),
            failure.lastStartFailed() ? "stop-check does not rely on it, and " : "");
  }

  /**
   * Describes a crash loop, if the work keeps failing before it has run for a minute, whether on
   * one node or on several in turn.
   */
  Optional<String> crashLoop() {
    // A failure whose failback delay has ended no longer counts against its node.
    long recentFailures =
        election.view().candidates().stream()
            .flatMap(each -> election.failure(each).stream())
            .filter(failure -> failure.delaysFailback() && age(failure).compareTo(RECENT) < 0)
            .mapToLong(WorkFailure::count)
            .sum();
    if (recentFailures < CRASH_LOOP_FAILURES) {
      return Optional.empty();
    }
    boolean isActive = election.work().equals(Optional.of(WorkState.ACTIVE));
    boolean hasRecovered =
        isActive
            && election.view().candidates().stream()
                .anyMatch(each -> leads(each) && election.failure(each).isEmpty());
    return Optional.of(
        hasRecovered
            ? "its work is active again, but has failed "
                + recentFailures
                + " times, the last less than two minutes ago"
            : "its work keeps failing, "
                + recentFailures
                + " times so far. "
                + (isActive
                    ? "It is active at the moment, but for less than a minute"
                    : "See the nodes' logs"));
  }

  private Duration age(WorkFailure failure) {
    return Duration.between(StoredTime.instant(failure.at()), election.readAt());
  }
}
