package io.primacy.election.jdbc.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Works out which other servers hosted the tables before this one. A recovery needs to know them,
 * because a leader may still be working there.
 *
 * <p>The evidence comes from this process's memory and from the tables, which name their
 * <em>owner</em>, the server on which they were last used. Servers are compared by <em>place</em>,
 * which identifies an installation even after a restore, and are reported by name.
 *
 * @param self the connected server
 * @param state the tables' owner, and how the connected server relates to it
 * @param note the owner's name and place, as stored in the tables; may be outdated
 * @param usedServers the servers on which this process last worked or took part in a recovery
 * @param remembersLostWrite whether this process remembers a write that this server lacks, although
 *     other nodes have already {@linkplain RaiseSql raised the versions} and resumed work here.
 *     That proves that the process comes from an earlier server, whatever the places suggest
 */
record Predecessors(
    ServerIdentity self,
    ServerState state,
    Optional<ServerNote> note,
    List<ServerIdentity> usedServers,
    boolean remembersLostWrite) {

  /** How {@code StoreRecovery.Servers} represents a server whose name is unknown. */
  static final String UNKNOWN = "";

  /**
   * Returns the names of the previous servers; empty if there were none.
   *
   * @param isRecovering whether the tables hold the saved progress of a recovery
   */
  Set<String> names(boolean isRecovering) {
    Set<String> names = new HashSet<>();
    usedServers.stream().filter(this::isElsewhere).forEach(each -> names.add(each.name()));
    if (state.isMarked()) {
      // A recovery has overwritten the owner with its mark. Only its saved progress has the old
      // name.
      if (!isRecovering) {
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
    return !isHere(server.place()) || (remembersLostWrite && !server.id().equals(self.id()));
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
            .filter(found -> found.otherWritableAddresses().contains(self.address()))
            .isPresent();
  }

  /**
   * Returns whether this is a former primary: its tables were last used here, but this process has
   * moved to another server. These tables lack the other server's sessions, so they cannot show
   * that all nodes have left that server.
   */
  boolean isFormerPrimary() {
    return !remembersLostWrite
        && !state.isAnotherServer()
        && currentNote().filter(found -> isHere(found.place())).isPresent()
        && usedServers.stream().anyMatch(each -> !isHere(each.place()));
  }

  private Optional<ServerNote> currentNote() {
    return note.filter(found -> found.owner().equals(state.owner()));
  }
}
