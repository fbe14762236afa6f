package io.primacy.election.core.move;

import io.primacy.election.Actor;
import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.StoreState.Phase;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.List;

/** The log and error messages about a move of the elections to another store. */
final class MoveMessages {

  private MoveMessages() {}

  static String destination(String newStore, Actor actor) {
    return newStore + ", at the request of " + actor.name() + " (" + actor.reason() + ")";
  }

  static String notHome(StoreState state) {
    return state.phase() == Phase.ARRIVING
        ? "This store is reserved for the elections in "
            + describeOtherStore(state)
            + ", which have not all arrived. Set primacy.election.move-from until 'primacy move' has"
            + " finished."
        : movedAway(state);
  }

  static String movedAway(StoreState state) {
    return switch (state.phase()) {
      case LEAVING ->
          "The elections are moving to "
              + describeOtherStore(state)
              + ". Configure that store, with this one as primacy.election.move-from, and let 'primacy"
              + " move' finish.";
      case LEFT ->
          "The elections have moved to "
              + describeOtherStore(state)
              + ". Configure that store: this one will not be used again.";
      default ->
          "The elections have moved to another store, and this record is a forwarding mark."
              + " Configure that store: this one will not be used again.";
    };
  }

  /*
   * Sanitizes and truncates the description, which comes from the store and goes to a log or
   * terminal.
   */
  private static String describeOtherStore(StoreState state) {
    String text = state.otherStore().replaceAll("\\p{C}", "?");
    return text.length() <= 1000 ? text : text.substring(0, 1000) + "...";
  }

  static String wrongStage(Stage stage, StoreState old, String oldStore, String newStore) {
    return switch (stage) {
      case OLD_STORE_IS_RESERVED ->
          "primacy.election.move-from names "
              + oldStore
              + ", which is itself waiting for the elections in "
              + describeOtherStore(old)
              + ". Swap the two stores in the configuration, or finish that move first.";
      case WENT_ELSEWHERE ->
          "The elections have left "
              + oldStore
              + " for "
              + describeOtherStore(old)
              + ", but primacy.election.provider names another store, or one that has lost its records: "
              + newStore
              + ". Configure the store to which they went.";
      case NEW_STORE_IS_TAKEN ->
          "The new store, "
              + newStore
              + ", is or was in use, or is reserved for other elections. Check that the two stores"
              + " are not swapped, and move into an unused namespace.";
      case CAME_FROM_ELSEWHERE ->
          "The new store, "
              + newStore
              + ", has already received elections, but "
              + oldStore
              + " knows nothing of that move: it is another store, or was restored from an earlier"
              + " backup. If the elections in the new store are the right ones, remove"
              + " primacy.election.move-from. Otherwise, move into an unused namespace.";
      default ->
          "The state of the move from "
              + oldStore
              + " to "
              + newStore
              + " is incomplete. Run 'primacy move' again.";
    };
  }

  static String oldStoreIsEmpty(String oldStore) {
    return "primacy.election.move-from names "
        + oldStore
        + ", which contains no elections. Check its address and namespace, or remove"
        + " primacy.election.move-from if there is nothing to move.";
  }

  static String oldStoreFails(Throwable cause, String oldStore, StoreState next) {
    String reason = RecordUpdate.withoutFullStop(StoreFailures.reasonOf(cause));
    return (reason.contains(oldStore)
            ? reason
            : "The old store, " + oldStore + ", fails: " + reason)
        + (next.hasReceivedElections()
            ? ". The new store has received the elections of "
                + describeOtherStore(next)
                + ": if these are the right ones, remove primacy.election.move-from."
            : ".");
  }

  static String unreadableState(String store, String reason) {
    return "The record "
        + StoreState.KEY
        + " in "
        + store
        + " cannot be read, because "
        + reason
        + ". It says whether the elections are in this store: restore it from a backup.";
  }

  static String ready(String oldStore, String newStore) {
    return "This node is ready to move from "
        + oldStore
        + " to "
        + newStore
        + ". When all nodes are, run 'primacy move'.";
  }

  static String notReady(String newStore, String reason) {
    return "This node is not ready to move to " + newStore + ", and will keep checking: " + reason;
  }

  static String arrived(String oldStore, String newStore) {
    return "The elections have moved from "
        + oldStore
        + " to "
        + newStore
        + ". Remove primacy.election.move-from on all nodes, then switch off the old store.";
  }

  static String unreadyNodes(List<String> nodes) {
    return "Nothing was moved, because these nodes are not ready: "
        + String.join(", ", nodes)
        + ". Restart them with the new store and primacy.election.move-from, or see in their log why they"
        + " cannot use the new store.";
  }

  static String tooLarge(RecordKey key) {
    return "The record "
        + key
        + " has more than "
        + MoveMark.MAX_CONTENT_BYTES
        + " bytes, so it cannot move. Make it smaller, or repair it if it is damaged.";
  }

  static String tooManyRecords(RecordKey list) {
    return "This namespace has too many records for a move: "
        + list
        + " is full. Remove primacy.election.move-from, and return to the old store.";
  }

  static String existsInNewStore(RecordKey key, String newStore) {
    return "Nothing was moved, because "
        + newStore
        + " already contains "
        + key
        + ". Stop the process that uses this store without primacy.election.move-from, and move into an"
        + " unused namespace.";
  }

  static String newStoreLostWrites(String newStore) {
    return "The move was already complete, but "
        + newStore
        + " no longer knows that, so it has lost writes. Stop all nodes, run 'primacy accept"
        + " --force --reason restored' for that store, and run this command again. If that kind of"
        + " store has no recovery, treat it as lost.";
  }

  static String recoveredWithoutTheMove(String newStore) {
    return "The move had begun, but "
        + newStore
        + " has lost its records in a failover or restore. Stop all nodes of this namespace, run"
        + " 'primacy accept --force --reason move-lost' for that store, then 'primacy move --force',"
        + " and start the nodes again.";
  }

  static String noTokensLeft(long highest) {
    return "Nothing was moved, because the old store has reached the token or version "
        + highest
        + ". Tokens in the new store would not stay below 2^53.";
  }

  static String interrupted(String reason) {
    return "A store of the move did not answer: "
        + RecordUpdate.withoutFullStop(reason)
        + ". The elections continue as they are. Run the command again.";
  }

  static String whichStore(String oldStore, String newStore) {
    return "The elections are moving from "
        + oldStore
        + " to "
        + newStore
        + ". Name the store to recover on its own, for example with --url.";
  }
}
