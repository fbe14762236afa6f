package io.primacy.election.service;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.service.internal.Succession;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Describes the directive that keeps a node from leading an election. */
final class Restriction {

  private Restriction() {}

  /** Describes a node's drain, with who set it and how to clear it. */
  static Optional<String> describeDrain(ElectionView view, String node) {
    return view.directives()
        .of(Directive.Kind.DRAIN, node)
        .map(drain ->
            "drained"
                + attribution(drain)
                + "; end the drain with 'primacy undrain "
                + node
                + " --reason maintenance-done'");
  }

  /** Describes the node's drain, or else a pause that keeps the node from taking over. */
  static Optional<String> describe(ElectionView view, String node, long wallMillis) {
    boolean leads = view.leader().filter(leader -> leader.node().equals(node)).isPresent();
    Optional<Directive> pause = new Succession(view, Map.of(), wallMillis).pause(node);
    return describeDrain(view, node)
        .or(() -> pause.filter(found -> !leads).map(found -> describePause(view.election(), found)))
        .map(reason -> "Node " + node + " may not lead " + view.election() + ": " + reason);
  }

  private static String describePause(String election, Directive pause) {
    return "paused until "
        + Instant.ofEpochMilli(pause.until().orElseThrow())
        + attribution(pause)
        + "; end the pause with 'primacy resume "
        + election
        + pause.node().map(node -> " --node " + node).orElse("")
        + " --reason maintenance-done'";
  }

  private static String attribution(Directive directive) {
    return " by " + directive.by().name() + " (" + directive.by().reason() + ")";
  }
}
