package io.primacy.election.node.operate;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.StoreMove;
import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.Json;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * The phase of a move to another store and its next step, for {@code status} and {@code doctor}.
 *
 * @param json the same information as {@code text}
 * @param verdict bad if the move is stuck, or cannot take place
 * @param phase empty if it cannot be read
 */
record MoveReport(String text, ObjectNode json, Verdict verdict, Optional<StoreMove.Phase> phase) {

  /** Reads the state of the move. Returns empty if the command is not configured for a move. */
  static Optional<MoveReport> read(NamespaceConnection operator, Supplier<VoterReport> voters) {
    if (operator.config().moveFrom().isEmpty()) {
      return Optional.empty();
    }
    List<VoterGroup> unused =
        voters.get().groups().stream().filter(group -> !group.inUse()).toList();
    // Asking a store that has not started yet would only run into a timeout.
    Optional<MoveReport> waiting =
        unused.stream().flatMap(group -> waitingFor(group).stream()).findFirst();
    if (waiting.isPresent()) {
      return waiting;
    }
    try {
      return operator.pendingMove().map(MoveReport::of);
    } catch (CommandException e) {
      // The elections can be healthy while the new store is not, so report the problem instead of
      // failing the command.
      String reason = String.valueOf(e.getMessage());
      ObjectNode json = Json.object().put("phase", "blocked").put("next_step", reason);
      Optional<StoreMove.Phase> phase =
          unused.isEmpty() ? Optional.empty() : Optional.of(StoreMove.Phase.PREPARING);
      return Optional.of(new MoveReport("blocked. " + reason, json, Verdict.BAD, phase));
    }
  }

  /** Returns a report if the running voters of a new store wait for the others. */
  static Optional<MoveReport> waitingFor(VoterGroup group) {
    List<String> missing =
        group.voters().stream()
            .filter(voter -> voter.state() == State.UNREACHABLE)
            .map(VoterStatus::name)
            .toList();
    if (missing.isEmpty()
        || group.count(State.NOT_READY) == 0
        || group.count(State.UP_TO_DATE) > 0) {
      return Optional.empty();
    }
    String nextStep =
        "The new store starts when all its voters run. Start %s with the new store and primacy.election.move-from."
            .formatted(Texts.abbreviatedList(missing));
    ObjectNode json = Json.object().put("phase", "blocked").put("next_step", nextStep);
    return Optional.of(
        new MoveReport(
            "blocked. " + nextStep, json, Verdict.BAD, Optional.of(StoreMove.Phase.PREPARING)));
  }

  static MoveReport of(StoreMove move) {
    return new MoveReport(
        phase(move) + ", from " + move.from() + " to " + move.to() + ". " + nextStep(move),
        json(move),
        move.phase() == StoreMove.Phase.MOVING ? Verdict.BAD : Verdict.NOTE,
        Optional.of(move.phase()));
  }

  /** Names the store that holds the records, which during a move need not be the configured one. */
  static String storeInUse(ElectionsConfig config, Optional<MoveReport> move) {
    String to = config.provider().name();
    String from = config.moveFrom().orElse(config).provider().name();
    if (from.equals(to)) {
      return to;
    }
    return move.flatMap(report -> report.phase())
        .map(phase ->
            switch (phase) {
              case PREPARING -> from;
              case MOVING -> from + " and " + to;
              case MOVED -> to;
            })
        .orElse(from + " or " + to);
  }

  static ObjectNode json(StoreMove move) {
    ObjectNode json = Json.object().put("phase", phase(move));
    json.put("from", move.from()).put("to", move.to());
    move.readyNodes().forEach(json.putArray("ready")::add);
    move.unreadyNodes().forEach(json.putArray("not_ready")::add);
    return json.put("next_step", nextStep(move));
  }

  private static String phase(StoreMove move) {
    return move.phase().name().toLowerCase(Locale.ROOT);
  }

  static String nextStep(StoreMove move) {
    return switch (move.phase()) {
      case PREPARING ->
          move.unreadyNodes().isEmpty()
              ? "All running nodes are ready. Run 'primacy move'."
              : "Not ready: "
                  + Texts.abbreviatedList(move.unreadyNodes())
                  + ". Restart each of these nodes with the new store and primacy.election.move-from. If it"
                  + " has both, its log says why it cannot use the new store. If it is dead, run"
                  + " 'primacy fence NODE --reason host-is-off'.";
      case MOVING ->
          "Both stores are needed until the move is complete. Unless 'primacy move' is running, run"
              + " it again.";
      case MOVED ->
          "Remove primacy.election.move-from and restart the nodes one after the other. Then switch off"
              + " the old store, or revoke the nodes' access to it. Otherwise a node of an old"
              + " release, which knows nothing about moves, could become a second leader there.";
    };
  }

  /** Returns whether the move has not begun, and nothing blocks it. */
  boolean isPreparing() {
    return verdict != Verdict.BAD && phase.equals(Optional.of(StoreMove.Phase.PREPARING));
  }

  Finding finding() {
    return new Finding(verdict, "move", text);
  }
}
