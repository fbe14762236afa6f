package io.primacy.election.node.run;

import io.primacy.election.ElectionView;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.internal.Succession;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Warns when a node started by {@code primacy run}, which does no work, competes with an
 * application, usually because someone started it with a file meant for operator commands. Used by
 * one thread.
 */
final class ApplicationWarning {

  private final NodeStatus node;
  private final EventSink events;

  /** For each election that was reported, whether this node led it then. */
  private final Map<String, Boolean> reported = new HashMap<>();

  ApplicationWarning(NodeStatus node, EventSink events) {
    this.node = node;
    this.events = events;
  }

  /**
   * Warns once while this node stands by, and again when it becomes leader, because then nobody
   * does the work.
   */
  void check() {
    for (String election : node.names()) {
      node.elections()
          .election(election)
          .view()
          .filter(view ->
              view.candidates().stream().anyMatch(each -> !NodeCommand.RUN.isOriginOf(each)))
          .filter(this::isLocalCandidateIdle)
          .ifPresentOrElse(this::check, () -> reported.remove(election));
    }
  }

  private boolean isLocalCandidateIdle(ElectionView view) {
    return view.candidate(node.elections().node())
        .filter(NodeCommand.RUN::isOriginOf)
        .filter(view::mayLead)
        .isPresent();
  }

  private void check(ElectionView view) {
    ElectionStatus status = node.election(view.election());
    Succession election =
        new Succession(view, node.watchedSessions(status), node.elections().wallMillis());
    Optional<String> worker = NodeCommand.describeWorker(election);
    Boolean leads = status.held().isPresent();
    if (worker.isPresent() && !leads.equals(reported.put(view.election(), leads))) {
      events.accept(NodeEvents.blocksApplication(view.election(), worker.get()));
    }
  }
}
