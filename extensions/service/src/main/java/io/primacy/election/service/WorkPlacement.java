package io.primacy.election.service;

import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.spi.TimeSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Executes the decisions of {@link WorkRules} in one election. Confined to the loop of the service,
 * which calls {@link #check} regularly.
 *
 * <p>A node without work lowers its priority and hands over, but stays eligible. Otherwise nobody
 * would take over from a crashed leader, which stays a candidate until the next leader removes it.
 * The handover does not use failback, whose hourly limit could leave the work undone for an hour.
 */
final class WorkPlacement {

  private static final Logger LOG = System.getLogger(WorkPlacement.class.getName());

  /** How long candidates may have different work without a warning, as in a rolling deployment. */
  static final Duration MAX_DEPLOYMENT_TIME = Duration.ofMinutes(30);

  private static final Duration WARNING_INTERVAL = Duration.ofHours(1);
  private static final int MAX_NAMES = 20; // The most names that one message lists.

  private final Elections elections;
  private final LeaderElection election;
  private final CandidacyController candidacy;
  private final WorkRules rules;
  private final TimeSource time;
  private final Consumer<String> warnings;

  private Future<?> handover = CompletableFuture.completedFuture(null);
  private long nextHandoverNanos;
  private long lastLoggedToken;
  private boolean workDiffers;
  private long nextWarningNanos;

  WorkPlacement(
      Elections elections,
      String election,
      CandidacyController candidacy,
      WorkRules rules,
      TimeSource time,
      Consumer<String> warnings) {
    this.elections = elections;
    this.election = elections.election(election);
    this.candidacy = candidacy;
    this.rules = rules;
    this.time = time;
    this.warnings = warnings;
    this.nextHandoverNanos = time.nanoTime();
    candidacy.publishWork(rules.summary());
  }

  static void log(String warning) {
    LOG.log(Level.WARNING, "{0}", warning);
  }

  void check() {
    election.view().ifPresent(this::check);
  }

  private void check(ElectionView view) {
    String self = elections.node();
    candidacy.keepPriorityBelow(rules.priorityToStayBelow(view, self));
    election
        .leadership()
        .ifPresent(led -> rules.successor(view, self).ifPresent(next -> handOver(led, next)));
    warnIfWorkKeepsDiffering(rules.nodesWithDifferentWork(view, self));
  }

  /*
   * Requests a handover at most once per renewal interval. Retries are needed because a pause or a
   * dead successor makes the handover fail.
   */
  private void handOver(Leadership leadership, String successor) {
    long now = time.nanoTime();
    if (!handover.isDone() || now - nextHandoverNanos < 0) {
      return;
    }
    if (lastLoggedToken != leadership.token().value()) {
      lastLoggedToken = leadership.token().value();
      LOG.log(
          Level.INFO,
          "{0} has no work for {1}, so it hands over to {2}, which has",
          elections.node(),
          election.name(),
          successor);
    }
    nextHandoverNanos = now + elections.config().timing().renewEvery().toNanos();
    handover = election.handOver(successor).toCompletableFuture();
  }

  private void warnIfWorkKeepsDiffering(List<String> others) {
    long now = time.nanoTime();
    if (!workDiffers) {
      nextWarningNanos = now + MAX_DEPLOYMENT_TIME.toNanos();
    }
    workDiffers = !others.isEmpty();
    if (workDiffers && now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARNING_INTERVAL.toNanos();
      warnings.accept(
          ("The candidates of %s have had different jobs for more than %d minutes, and only those"
                  + " of the leader run. %s has %s, unlike %s. Finish the deployment, or give each"
                  + " set of jobs an election of its own.")
              .formatted(
                  election.name(),
                  MAX_DEPLOYMENT_TIME.toMinutes(),
                  elections.node(),
                  formatNames(rules.names()),
                  formatNames(others)));
    }
  }

  private static String formatNames(List<String> names) {
    int more = names.size() - MAX_NAMES;
    return more <= 0
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES)) + " and " + more + " more";
  }
}
