package io.primacy.election.core.recovery;

import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.recovery.RecoveryRules.Decision;
import io.primacy.election.core.store.RecoveryState;
import io.primacy.election.internal.stores.RecordKinds;
import java.time.Duration;
import java.util.Collection;
import java.util.stream.Collectors;

/** Tells operators what happened to the store, how far its recovery is, and what they must do. */
final class RecoveryMessages {

  private static final int MAX_NAMES = 20;

  private static final String ACCEPT_ADVICE =
      "make sure that the previous server is stopped or read-only, and run 'primacy accept --reason old-server-stopped'.";

  /*
   * A copy of the database looks exactly like a failover. It needs separate advice, because its
   * "previous server" is production, which the operator must not stop.
   */
  private static final String COPY_ADVICE =
      " If this is only a copy for staging, tests or development, leave the original running, and"
          + " run 'primacy accept --reason copy' on the copy";

  private RecoveryMessages() {}

  /**
   * Describes the state of the recovery in a few sentences.
   *
   * @param store the store's name in the settings
   * @param renewing the sessions that were renewed during the wait
   */
  static RecoveryState describe(
      String store, RecoveryRules rules, String cause, Decision next, Collection<String> renewing) {
    String finding =
        rules.findings().title()
            + " may lack commits that Primacy relies on: "
            + rules.progress().map(RecoveryProgress::cause).orElse(cause)
            + ". ";
    return new RecoveryState(
        finding
            + "No node leads until the store is recovered. "
            + describeStep(store, rules, next, renewing),
        finding + "See 'primacy status' for what to do.");
  }

  static String describeRival(String rivalsName, String ownName) {
    return ("The recovery cannot finish, because a node keeps restarting it. That node takes the server for '%s', and this"
            + " command takes it for '%s'. In a MySQL group, this means that only one of their accounts may read"
            + " performance_schema.replication_group_members. Run the command with the account of the nodes, or stop the"
            + " nodes first.")
        .formatted(rivalsName, ownName);
  }

  private static String describeStep(
      String store, RecoveryRules rules, Decision next, Collection<String> renewing) {
    return switch (next) {
      case Decision.Blocked blocked -> describeObstacle(store, rules, blocked);
      case Decision.Wait wait -> describeWait(rules, wait, renewing);
      case Decision.Done _,
          Decision.Save _,
          Decision.CheckIn _,
          Decision.Raise _,
          Decision.Finish _ ->
          "A running node does that automatically if it is safe; without one, "
              + ACCEPT_ADVICE
              + COPY_ADVICE
              + ".";
    };
  }

  private static String describeWait(
      RecoveryRules rules, Decision.Wait wait, Collection<String> renewing) {
    String waiting =
        "The recovery is under way, because %s. It waits %s for the last lease to run out."
            .formatted(
                rules.progress().flatMap(RecoveryProgress::evidence).orElseThrow(),
                formatSeconds(wait.length()));
    return renewing.isEmpty()
        ? waiting
        : waiting
            + " The wait starts again with each renewal by "
            + formatNodes(renewing)
            + ". If that goes on, restart these nodes: they have not noticed the recovery.";
  }

  private static String describeObstacle(
      String store, RecoveryRules rules, Decision.Blocked blocked) {
    String forCopy =
        COPY_ADVICE + ", or set primacy.election." + store + ".recovery = always for its nodes.";
    return switch (blocked.obstacle()) {
      case OTHER_PRIMARIES ->
          "That cannot happen while another server accepts writes: stop "
              + String.join(", ", blocked.names())
              + " or make it read-only. If it is an unrelated server, remove it from the URL.";
      // The store is not marked yet, so neither a command nor a new node may notice the loss. That
      // is why this advice requires --force and warns against starting nodes.
      case MAY_BE_REPLICA ->
          "This server may still be a replica, or a former primary. Bring the primary back. If"
              + " this server has replaced it, as in a rollback, make sure that the other one is"
              + " stopped or read-only, and run 'primacy accept --force --reason other-server-stopped'. Do not start or restart"
              + " nodes before that: they could grant old tokens again.";
      case MANUAL -> "The setting recovery is manual, so " + ACCEPT_ADVICE + forCopy;
      case MOVE ->
          "Elections are moving between this store and another one, or have left this one, so the"
              + " lost commits may belong to the move. Stop all nodes of these elections, "
              + ACCEPT_ADVICE
              + " Then complete the move with 'primacy move --force --reason recovered' before you start them."
              + " If this is only a copy for staging, tests or development, leave the original"
              + " running, drop Primacy's tables in the copy, and start without primacy.election.move-from.";
      case MISSING_NODES ->
          "The previous server could still be serving "
              + formatNodes(blocked.names())
              + ", which did not check in here. The recovery continues when they do, or when that"
              + " server is seen to be read-only. A node that crashed or restarted never checks in; then "
              + ACCEPT_ADVICE
              + forCopy;
      case MISSING_PERMISSION -> rules.findings().missingPermission().orElseThrow();
      case NO_TOKENS_LEFT ->
          "The next fencing token would exceed 2^53. Check the clock of the server, which shows "
              + rules.findings().clock().now()
              + ".";
    };
  }

  private static String formatNodes(Collection<String> sessionPaths) {
    String names =
        sessionPaths.stream()
            .limit(MAX_NAMES)
            .map(path -> path.split("/" + RecordKinds.SESSIONS + "/", 2))
            .map(parts -> parts[1] + " (namespace " + parts[0] + ")")
            .collect(Collectors.joining(", "));
    int more = sessionPaths.size() - MAX_NAMES;
    return more > 0 ? names + " and " + more + " more" : names;
  }

  private static String formatSeconds(Duration length) {
    return Math.round(length.toMillis() / 100.0) / 10.0 + " s";
  }
}
