package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.FencingToken;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.console.Table;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.Succession;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state of an election as the command {@code watch} prints it in one line.
 *
 * @param gone the candidates that do not renew their sessions
 * @param problem why it is unknown who leads; then the view is the last one that was read
 */
record WatchedElection(
    ElectionView view,
    LeaderState state,
    List<String> gone,
    Optional<String> problem,
    Optional<WorkState> work) {

  static WatchedElection of(Succession election, Optional<WorkState> work) {
    List<String> gone =
        election.view().candidates().stream()
            .filter(candidate -> !election.isAlive(candidate))
            .map(Candidate::node)
            .toList();
    return new WatchedElection(election.view(), election.leader(), gone, Optional.empty(), work);
  }

  static WatchedElection unknown(ElectionView view, String problem) {
    return new WatchedElection(
        view, LeaderState.NONE, List.of(), Optional.of(problem), Optional.empty());
  }

  /**
   * Returns whether the other line shows the same state. The text of a problem is ignored, because
   * it changes during an outage.
   */
  boolean hasSameStateAs(WatchedElection other) {
    return state == other.state
        && work.equals(other.work)
        && gone.equals(other.gone)
        && problem.isPresent() == other.problem.isPresent();
  }

  /** Returns the line as text, wrapped to fit a terminal. */
  String line(Clock clock) {
    String prefix = Texts.timestamp(clock.millis()) + "  " + view.election() + ": ";
    return Table.wrapped(
        prefix + problem.map(reason -> "leader unknown. " + reason).orElseGet(() -> text(clock)),
        4);
  }

  private String text(Clock clock) {
    String leader = view.leader().map(ElectionView.Holder::node).orElse("no node");
    StringBuilder line =
        new StringBuilder(
            switch (state) {
              case LEADS, NONE -> "led by " + leader;
              case TAKES_OVER -> "passed to " + leader;
              case SILENT, ENDED -> "no leader, " + leader + " is gone";
            });
    view.token().ifPresent(token -> line.append(", token ").append(token));
    List<String> candidates =
        view.candidates().stream()
            .map(Candidate::node)
            .map(node -> gone.contains(node) ? node + " (gone)" : node)
            .toList();
    line.append("; candidates ")
        .append(candidates.isEmpty() ? "none" : String.join(", ", candidates));
    work.ifPresent(found -> line.append("; work ").append(Json.enumName(found)));
    view.directives().all().forEach(d -> line.append("; ").append(Texts.directive(d, clock)));
    view.request().ifPresent(request -> line.append("; requested: ").append(request.want()));
    return line.toString();
  }

  ObjectNode json(Clock clock) {
    ObjectNode object =
        Json.object()
            .put("at", clock.instant().toString())
            .put("election", view.election())
            .put("leader", view.leader().map(ElectionView.Holder::node).orElse(null))
            .put("token", view.token().map(FencingToken::value).orElse(null))
            .put("confirmed", view.confirmed())
            .put("leads", state.leads())
            .put("work", work.map(Json::enumName).orElse(null));
    ArrayNode candidates = object.putArray("candidates");
    view.candidates().forEach(candidate -> candidates.add(candidate.node()));
    ArrayNode directives = object.putArray("directives");
    view.directives().all().forEach(d -> directives.add(StatusDocument.directive(d)));
    gone.forEach(object.putArray("gone")::add);
    return object.put("problem", problem.orElse(null));
  }
}
