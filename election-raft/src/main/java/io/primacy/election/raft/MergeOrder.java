package io.primacy.election.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the coordinator when JGroups merges views (membership lists) after a network partition.
 *
 * <p>The coordinator is the first member of a view, and excludes the voters that it cannot reach.
 * If only the link between voters A and B is down, the view is therefore stable only if its
 * coordinator is a <em>bridge</em>: a voter that reaches both. JGroups chooses by address instead,
 * so A and B could keep pulling the bridge out of each other's view forever.
 *
 * <p>The coordinator only starts Raft elections. This class has no influence on who wins them.
 */
final class MergeOrder extends Protocol {

  private volatile Map<Address, View> viewsBeforeMerge = Map.of();

  private MergeOrder() {}

  /**
   * Installs the merge policy in {@code membership}, and returns a protocol that must be placed
   * below {@code membership} in the stack.
   */
  static MergeOrder installIn(GMS membership) {
    MergeOrder order = new MergeOrder();
    membership.setMembershipChangePolicy(
        new GMS.DefaultMembershipPolicy() {
          @Override
          public List<Address> getNewMembership(Collection<Collection<Address>> groups) {
            return new ArrayList<>(merge(groups, order.viewsBeforeMerge, membership.getAddress()));
          }
        });
    return order;
  }

  /*
   * Remembers the views that are being merged, because JGroups passes only their members to the
   * policy.
   */
  @Override
  public @Nullable Object up(Event event) {
    if (event.getType() == Event.MERGE) {
      viewsBeforeMerge = Map.copyOf(event.<Map<Address, View>>getArg());
    }
    return up_prot.up(event);
  }

  /**
   * Concatenates the groups into the merged view, whose first member becomes the coordinator. The
   * order prefers a group that starts with a bridge, then one that has lost no members, then the
   * larger one. A tie goes against the initiator's group.
   *
   * @param groups the voters that take part in the merge, one group for each side of the partition.
   *     A group can be smaller than the view that its members had
   * @param views the view that each voter had before the merge, where known
   * @param initiator the voter that runs the merge, which JGroups calls the merge leader
   */
  static List<Address> merge(
      Collection<Collection<Address>> groups, Map<Address, View> views, Address initiator) {
    List<Address> participants = groups.stream().flatMap(Collection::stream).toList();
    return groups.stream()
        .sorted(
            Comparator.comparing(
                    (Collection<Address> group) -> !startsWithBridge(group, views, participants))
                .thenComparing(group -> hasLostMembers(group, views))
                .thenComparingInt(group -> -group.size())
                .thenComparing(group -> group.contains(initiator)))
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }

  /*
   * Returns whether the group's first member is a bridge. It takes part in the merge, so it reaches
   * the initiator. If its own coordinator is absent, it also reaches a voter that the initiator
   * does not.
   */
  private static boolean startsWithBridge(
      Collection<Address> group, Map<Address, View> views, List<Address> participants) {
    return viewOfFirstMember(group, views)
        .filter(view -> !participants.contains(view.getCoord()))
        .isPresent();
  }

  /*
   * Returns whether the group lacks members of its previous view, as A's group does after the
   * bridge has moved to B. That group must not come first even if it is larger: as the coordinator,
   * A would exclude B again.
   */
  private static boolean hasLostMembers(Collection<Address> group, Map<Address, View> views) {
    return viewOfFirstMember(group, views)
        .filter(view -> !group.containsAll(view.getMembers()))
        .isPresent();
  }

  private static Optional<View> viewOfFirstMember(
      Collection<Address> group, Map<Address, View> views) {
    return group.stream().findFirst().map(views::get);
  }
}
