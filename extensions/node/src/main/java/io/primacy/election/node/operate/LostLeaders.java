package io.primacy.election.node.operate;

import io.primacy.election.ElectionView.Transition;
import io.primacy.election.NodeView;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.StoredTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the nodes that keep disappearing soon after they take over. A process that dies cannot
 * publish a failure, so only the history shows this. Its times come from several wall clocks, so
 * the result never decides an exit code.
 */
record LostLeaders(ElectionSnapshot election) {

  /** A leader that survives this long has shown that it works. */
  private static final Duration PROVEN_AFTER = Duration.ofMinutes(1);

  private static final Duration RECENT = Duration.ofHours(1);

  /**
   * Returns a message for each such node. Includes nodes that are not candidates at the moment,
   * because they may be restarting.
   */
  List<String> describeAll() {
    return election.view().transitions().stream()
        .flatMap(change -> change.node().stream())
        .distinct()
        .flatMap(node -> describe(node).stream())
        .toList();
  }

  Optional<String> describe(String node) {
    List<Duration> ages = lossesInARow(node);
    if (ages.size() < 2) {
      return Optional.empty();
    }
    return Optional.of(
        "%s was lost soon after each of its last %d takeovers, most recently %s ago. Look for a crash in its log."
            .formatted(node, ages.size(), Texts.duration(ages.get(0))));
  }

  /** Returns the age of each of the node's consecutive early losses, the latest first. */
  private List<Duration> lossesInARow(String node) {
    List<Transition> history = election.view().transitions();
    // The history shows a loss only at the successor's claim, about one lease after the crash.
    Duration earlyLossWindow = PROVEN_AFTER.plus(lease(node));
    List<Duration> ages = new ArrayList<>();
    for (int i = history.size() - 1; i >= 0; i--) {
      if (!history.get(i).node().equals(Optional.of(node))) {
        continue;
      }
      boolean hasEnded = i + 1 < history.size();
      Instant end = hasEnded ? time(history.get(i + 1)) : election.readAt();
      Duration age = Duration.between(end, election.readAt());
      if (end.isAfter(time(history.get(i)).plus(earlyLossWindow)) || age.compareTo(RECENT) > 0) {
        break;
      }
      // A leadership that has only just begun proves nothing either way.
      if (hasEnded) {
        if (!isClaimFrom(node, history.get(i + 1))) {
          break;
        }
        ages.add(age);
      }
    }
    return ages;
  }

  private static boolean isClaimFrom(String node, Transition change) {
    return change.cause().equals("claim") && change.from().equals(Optional.of(node));
  }

  /**
   * Returns the node's lease. Only the sessions of candidates are read, so their longest lease
   * stands in for that of any other node.
   */
  private Duration lease(String node) {
    return Optional.ofNullable(election.sessions().get(node))
        .map(NodeView::lease)
        .or(() ->
            election.sessions().values().stream().map(NodeView::lease).max(Duration::compareTo))
        .orElse(Duration.ZERO);
  }

  private static Instant time(Transition change) {
    return StoredTime.instant(change.wallMillis());
  }
}
