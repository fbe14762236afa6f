package io.primacy.election.raft;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.ExtendedUUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second process with the same voter id out of the JGroups view. Unlike {@link NO_DUPES},
 * it does not refuse the first process when that process repeats its join request after a late
 * response.
 */
final class NoDuplicates extends NO_DUPES {

  private static final Logger LOG = System.getLogger(NoDuplicates.class.getName());

  private volatile @Nullable Address lastReportedDuplicate;

  /*
   * Keeps a duplicate that is alone in its view out of a merge. A duplicate that started during a
   * network partition arrives by a merge, not by a join. If it were merged, both processes would
   * leave the view, and a voter that was replaced could rejoin ahead of its successor. Views with
   * several members still merge, because each may have a Raft leader.
   */
  @Override
  public @Nullable Object up(Event event) {
    if (event.getType() != Event.MERGE) {
      return super.up(event);
    }
    Map<Address, View> views = new HashMap<>(event.<Map<Address, View>>getArg());
    List<View> groups = views.values().stream().filter(group -> group.size() > 1).toList();
    for (View candidateView : List.copyOf(views.values())) {
      if (candidateView.size() == 1
          && candidateView.getCoord() instanceof ExtendedUUID process
          && groups.stream()
              .anyMatch(group -> !group.containsMember(process) && contains(group, process))) {
        views.remove(process);
        logDuplicateOnce(process);
      }
    }
    // With fewer than two views, nothing is left to merge.
    return views.size() < 2 ? null : super.up(new Event(Event.MERGE, views));
  }

  private void logDuplicateOnce(Address duplicate) {
    if (!duplicate.equals(lastReportedDuplicate)) {
      lastReportedDuplicate = duplicate;
      LOG.log(
          Level.WARNING,
          "The process at "
              + getTransport().getPhysicalAddressFromCache(duplicate)
              + " cannot join, because another process is "
              + Utils.extractRaftId(duplicate)
              + " already. If it is a voter that was replaced, stop it for good");
    }
  }

  @Override
  protected boolean handleGmsHeader(GMS.GmsHeader header, Address sender) {
    boolean isJoinRequest =
        header.getType() == GMS.GmsHeader.JOIN_REQ
            || header.getType() == GMS.GmsHeader.JOIN_REQ_WITH_STATE_TRANSFER;
    View currentView = view;
    return (isJoinRequest
            && (currentView == null || currentView.containsMember(header.getMember())))
        || super.handleGmsHeader(header, sender);
  }
}
