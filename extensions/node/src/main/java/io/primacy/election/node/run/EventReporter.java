package io.primacy.election.node.run;

import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.NodeExtension;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports what happens in the elections and the health checks of this node as events. */
final class EventReporter implements NodeExtension {

  private final Set<String> reportedChecks = ConcurrentHashMap.newKeySet();
  private final Elections elections;
  private final EventSink events;

  EventReporter(Elections elections, EventSink events) {
    this.elections = elections;
    this.events = events;
  }

  @Override
  public Contender wrap(String election, Contender contender) {
    elections.election(election).observe(new RecordObserver());
    return new EventLoggingContender(contender, events);
  }

  @Override
  public void healthChanged(String check, boolean healthy, String reason) {
    boolean isFirstReport = reportedChecks.add(check);
    if (healthy) {
      events.accept(NodeEvents.checkPassed(check));
    } else if (isFirstReport) { // The service reports each check as unhealthy before it runs.
      events.accept(NodeEvents.checkPending(check, reason));
    } else {
      events.accept(NodeEvents.checkFailed(check, reason));
    }
  }

  @Override
  public void databaseMoved(boolean local, int boost) {
    events.accept(NodeEvents.nearDatabase(local, boost));
  }

  /** Reports when the leaderships of this node begin and end. */
  private record EventLoggingContender(Contender contender, EventSink events) implements Contender {

    @Override
    public void granted(Leadership leadership) throws Exception {
      events.accept(NodeEvents.leads(leadership.election(), leadership.token().value()));
      contender.granted(leadership);
    }

    /*
     * During a handover, the node still leads until its work has stopped or the drain limit
     * expires, so the end is reported at whichever comes first. Any other end is reported at once.
     */
    @Override
    public void revoked(Leadership leadership, EndReason reason) throws Exception {
      AtomicBoolean reported = new AtomicBoolean();
      Runnable report =
          () -> {
            if (!reported.getAndSet(true)) {
              events.accept(
                  NodeEvents.ended(leadership.election(), leadership.token().value(), reason));
            }
          };
      try {
        if (reason.isOrderly()) {
          leadership.ended().thenRun(report);
        } else {
          report.run();
        }
      } finally {
        try {
          contender.revoked(leadership, reason); // The work must stop even if the sink throws.
        } finally {
          report.run();
        }
      }
    }
  }

  /**
   * Reports other leaders, and when the candidacy of this node is recorded. Each election has its
   * own observer.
   */
  private final class RecordObserver implements ElectionObserver {

    private record Leader(Optional<String> node, Optional<FencingToken> token) {}

    // Both confined to the calls of the observer, which come one at a time.
    private Leader lastLeader = new Leader(Optional.empty(), Optional.empty());
    private long reportedIncarnation;

    @Override
    public void changed(ElectionView view) {
      // Match the incarnation, because the record may still list an earlier run of this node.
      long incarnation = elections.session().incarnation();
      view.candidates().stream()
          .filter(candidate -> candidate.node().equals(elections.node()))
          .filter(candidate -> candidate.incarnation() == incarnation)
          .filter(candidate -> candidate.incarnation() != reportedIncarnation)
          .findFirst()
          .ifPresent(candidate -> reportCandidacy(view.election(), candidate));
      reportLeader(view);
    }

    private void reportCandidacy(String election, ElectionView.Candidate localCandidate) {
      reportedIncarnation = localCandidate.incarnation();
      events.accept(
          NodeEvents.candidacyRecorded(
              election,
              localCandidate.priority(),
              localCandidate.eligible(),
              localCandidate.incarnation()));
    }

    private void reportLeader(ElectionView view) {
      Leader leader = new Leader(view.leader().map(ElectionView.Holder::node), view.token());
      boolean changed = !leader.equals(lastLeader);
      lastLeader = leader;
      // Skip this node's own leaderships, which EventLoggingContender reports.
      if (changed && !leader.node().equals(Optional.of(elections.node()))) {
        events.accept(
            NodeEvents.leaderSeen(
                view.election(),
                leader.node().orElse(null),
                leader.token().map(FencingToken::value).orElse(null)));
      }
    }
  }
}
