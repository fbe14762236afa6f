package io.primacy.election.node.operate;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.internal.WorkFailure;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.StoredTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Describes the failed work in one election, in the same words for all commands. */
record FailedWork(ElectionSnapshot election) {

  /** One failure, or one on each node of a pair, can be an outage of something that they need. */
  private static final int CRASH_LOOP = 3;

  /** The longest back-off, and the minute of work that ends a failure. */
  private static final Duration RECENT = Duration.ofMinutes(2);

  List<String> all() {
    return election.view().candidates().stream().flatMap(each -> of(each).stream()).toList();
  }

  /** The failures that keep other nodes from counting as this node's successors. */
  List<String> ofSuccessors(String node) {
    return election.view().candidates().stream()
        .filter(each -> !each.node().equals(node) && election.failedToStart(each))
        .flatMap(each -> of(each).stream())
        .toList();
  }

  Optional<String> of(Candidate candidate) {
    return election
        .failure(candidate)
        .map(failure -> what(candidate.node(), failure) + " " + effect(candidate.node(), failure));
  }

  private String what(String node, WorkFailure failure) {
    return "The work of %s failed %s%s ago: %s."
        .formatted(
            node,
            failure.count() == 1 ? "" : failure.count() + " times in a row, most recently ",
            Texts.length(age(failure)),
            failure.error().replaceFirst("(?<!\\.)\\.$", ""));
  }

  private String effect(String node, WorkFailure failure) {
    if (election.view().leader().filter(leader -> leader.node().equals(node)).isPresent()) {
      return "A minute of work clears this.";
    }
    String advice =
        "Once it is repaired, restart it, or run 'primacy resume %s --node %s --reason repaired'."
            .formatted(election.name(), node);
    if (!failure.delaysFailback()) {
      return "It has not worked for a minute since. " + advice;
    }
    return "Until %s, %sany failback to it waits. %s"
        .formatted(
            Texts.moment(failure.waitsUntil().getAsLong()),
            failure.lastStartFailed() ? "it does not count as a successor, and " : "",
            advice);
  }

  /**
   * Present if the work fails faster than it can prove itself, on one node or on several in turn.
   */
  Optional<String> crashLoop() {
    long recent =
        election.view().candidates().stream()
            .flatMap(each -> election.failure(each).stream())
            .filter(failure -> failure.delaysFailback() && age(failure).compareTo(RECENT) < 0)
            .mapToLong(WorkFailure::count)
            .sum();
    return recent < CRASH_LOOP
        ? Optional.empty()
        : Optional.of("its work keeps failing, " + recent + " times so far. See the nodes' logs");
  }

  private Duration age(WorkFailure failure) {
    return Duration.between(StoredTime.instant(failure.at()), election.readAt());
  }
}
