package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.node.run.NodeCommand;
import java.util.List;
import java.util.Optional;

/**
 * Detects when an <em>idle node</em> keeps an application from leading. An idle node was started by
 * {@code primacy run}, so it is a candidate but does no work.
 */
final class IdleLeader {

  private IdleLeader() {}

  /**
   * Returns the problem and its remedy, if an idle node certainly leads while an application waits.
   */
  static Optional<String> detect(SuccessionPreview preview) {
    return leader(preview)
        .filter(NodeCommand.RUN::isOriginOf)
        .flatMap(leader ->
            NodeCommand.describeWorker(preview.succession())
                .map(worker ->
                    leader.node()
                        + " leads, but it was started by 'primacy run' and does no work, while "
                        + worker
                        + " stands by. Stop "
                        + preview.withProcess(leader.node())));
  }

  /**
   * Reports an idle node that competes with other candidates, even if it is on standby, or the
   * others are applications without a name.
   */
  static Optional<String> detectPossible(SuccessionPreview preview) {
    List<Candidate> alive =
        preview.view().candidates().stream()
            .filter(preview::isAlive)
            .filter(preview.view()::mayLead)
            .toList();
    List<Candidate> idle = alive.stream().filter(NodeCommand.RUN::isOriginOf).toList();
    if (!idle.isEmpty() && idle.size() < alive.size()) {
      return Optional.of(
          idle.get(0).node()
              + " was started by 'primacy run' and does no work. If the other candidates are"
              + " applications, stop it: nobody works while it leads");
    }
    return Optional.empty();
  }

  /**
   * Returns a warning if stopping the leader would stop the work, because an idle node would take
   * over.
   */
  static Optional<String> takeoverWarning(SuccessionPreview preview, String node) {
    return preview.reliableSuccessorOf(node).flatMap(next -> takeoverWarning(preview, node, next));
  }

  /** Like {@link #takeoverWarning(SuccessionPreview, String)}, but for a given successor. */
  static Optional<String> takeoverWarning(SuccessionPreview preview, String node, Candidate next) {
    boolean losesWork =
        preview.isLedBy(node)
            && preview.view().candidate(node).filter(NodeCommand.RUN::isOriginOf).isEmpty()
            && NodeCommand.RUN.isOriginOf(next)
            && NodeCommand.describeWorker(preview.succession()).isPresent();
    return losesWork
        ? Optional.of(
            preview.view().election()
                + ": nobody would work, because "
                + next.node()
                + " would follow "
                + node
                + ", and was started by 'primacy run'. First stop "
                + preview.withProcess(next.node())
                + ".")
        : Optional.empty();
  }

  /**
   * Returns whether an idle node competes with nodes of another kind. Only then is it worth reading
   * the sessions.
   */
  static boolean hasIdleCompetitor(ElectionView view) {
    return view.candidates().stream().map(NodeCommand.RUN::isOriginOf).distinct().count() > 1;
  }

  private static Optional<Candidate> leader(SuccessionPreview preview) {
    return preview
        .view()
        .leader()
        .filter(leader -> preview.hasLivingLeader())
        .flatMap(leader -> preview.view().candidate(leader.node()));
  }
}
