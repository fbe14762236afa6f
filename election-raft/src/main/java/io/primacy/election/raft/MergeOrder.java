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
 * <p>A coordinator excludes the voters that it cannot reach. If only the link between voters A and
 * B is down, the view is therefore stable only if its coordinator is a <em>bridge</em>: a voter
 * that reaches both. JGroups chooses by address instead, so A and B could keep pulling the bridge
 * out of each other's view forever.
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
   * Returns the members of the merged view, with its coordinator first. The order prefers a group
   * that starts with a bridge, then one that has lost no members, then the larger one, and finally
   * one without the leader of the merge.
   *
   * @param views what some of the voters saw before the merge
   * @param self the leader of the merge
   */
  static List<Address> merge(
      Collection<Collection<Address>> groups, Map<Address, View> views, Address self) {
    List<Address> all = groups.stream().flatMap(Collection::stream).toList();
    return groups.stream()
        .sorted(
            Comparator.comparing(
                    (Collection<Address> group) -> !startsWithBridge(group, views, all))
                .thenComparing(group -> hasLostMembers(group, views))
                .thenComparing(group -> -group.size())
                .thenComparing(group -> group.contains(self)))
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }

  /*
   * Returns whether the group's first member is a bridge: it reaches both this voter and a
   * coordinator that this voter cannot reach.
   */
  private static boolean startsWithBridge(
      Collection<Address> group, Map<Address, View> views, List<Address> reachable) {
    return viewOf(group, views).filter(view -> !reachable.contains(view.getCoord())).isPresent();
  }

  /*
   * Returns whether the group lacks members of its previous view. The side that has just lost the
   * bridge must not take it back, even if that side has more voters.
   */
  private static boolean hasLostMembers(Collection<Address> group, Map<Address, View> views) {
    return viewOf(group, views).filter(view -> !group.containsAll(view.getMembers())).isPresent();
  }

  private static Optional<View> viewOf(Collection<Address> group, Map<Address, View> views) {
    return group.stream().findFirst().map(views::get);
  }
}
