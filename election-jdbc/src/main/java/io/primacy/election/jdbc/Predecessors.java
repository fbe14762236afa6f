package io.primacy.election.jdbc;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Works out which other servers hosted the tables before this one. A recovery needs to know them,
 * because a leader may still be working there. A pure function. The package documentation defines
 * the terms.
 *
 * @param self the connected server
 * @param note the note stored in the tables, even if it is outdated
 * @param used the servers that this process used last or has checked in with
 * @param missedRaise whether this process remembers a write that was lost before a raise. The
 *     process has then used a predecessor, although other nodes have already claimed the tables for
 *     this server
 */
record Predecessors(
    ServerIdentity self,
    ServerState state,
    Optional<ServerNote> note,
    List<ServerIdentity> used,
    boolean missedRaise) {

  /** How {@code StoreRecovery.Servers} represents a server whose name is unknown. */
  static final String UNKNOWN = "";

  /**
   * Returns the names of the previous servers; empty if there were none.
   *
   * @param hasProgress whether a recovery is under way; its progress already records the owner that
   *     the recovery mark replaced
   */
  Set<String> names(boolean hasProgress) {
    Set<String> names = new HashSet<>();
    used.stream().filter(this::isElsewhere).forEach(each -> names.add(each.name()));
    if (state.isMarked()) {
      if (!hasProgress) {
        names.add(UNKNOWN);
      }
    } else if (currentNote().isEmpty()) {
      names.add(state.owner()); // Empty (UNKNOWN) if the tables name no owner.
    } else if (!isHere(currentNote().get().place())) {
      names.add(currentNote().get().name());
    }
    return names;
  }

  private boolean isElsewhere(ServerIdentity server) {
    return !isHere(server.place()) || (missedRaise && !server.id().equals(self.id()));
  }

  /*
   * Returns whether the place refers to this server. A match does not count after a promotion,
   * because a promoted standby can take over the address of its primary.
   */
  private boolean isHere(String place) {
    return place.equals(self.place()) && !state.isPromoted();
  }

  /** Returns whether this server accepted writes while another one was the primary. */
  boolean wasWritableBesidePrimary() {
    return state.isAnotherServer()
        && currentNote()
            .filter(found -> found.writableBeside().contains(self.address()))
            .isPresent();
  }

  /**
   * Returns whether this is a former primary: its tables were last used here, but this process has
   * moved to another server. These tables lack the other server's sessions, so check-ins here prove
   * nothing.
   */
  boolean isFormerPrimary() {
    return !missedRaise
        && !state.isAnotherServer()
        && currentNote().filter(found -> isHere(found.place())).isPresent()
        && used.stream().anyMatch(each -> !isHere(each.place()));
  }

  private Optional<ServerNote> currentNote() {
    return note.filter(found -> found.owner().equals(state.owner()));
  }
}
