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
 * Chooses the coordinator of a merged view. A coordinator excludes the voters that it cannot reach,
 * so when one link is cut, the view settles only under a voter that reaches both ends. The library
 * chooses by address, which lets the two ends take that voter from each other for ever.
 *
 * <p>The coordinator only calls elections. This class has no say in whose log wins them.
 */
final class MergeOrder extends Protocol {

  private volatile Map<Address, View> reported = Map.of();

  private MergeOrder() {}

  /** Sets the policy of {@code membership}. The result belongs below it in the stack. */
  static MergeOrder of(GMS membership) {
    MergeOrder order = new MergeOrder();
    membership.setMembershipChangePolicy(
        new GMS.DefaultMembershipPolicy() {
          @Override
          public List<Address> getNewMembership(Collection<Collection<Address>> groups) {
            return new ArrayList<>(merge(groups, order.reported, membership.getAddress()));
          }
        });
    return order;
  }

  /* The library tells a policy only who takes part, but not from which views they come. */
  @Override
  public @Nullable Object up(Event event) {
    if (event.getType() == Event.MERGE) {
      reported = Map.copyOf(event.<Map<Address, View>>getArg());
    }
    return up_prot.up(event);
  }

  /**
   * The members of the merged view, with its coordinator first. Unless a group is known to bridge a
   * cut, the largest one comes first, and among equals one without the leader of the merge.
   *
   * @param views what some of the voters saw before the merge
   * @param self the leader of the merge
   */
  static List<Address> merge(
      Collection<Collection<Address>> groups, Map<Address, View> views, Address self) {
    List<Address> all = groups.stream().flatMap(Collection::stream).toList();
    return groups.stream()
        .sorted(
            Comparator.comparing((Collection<Address> group) -> !bridges(group, views, all))
                .thenComparing(group -> hasLostMembers(group, views))
                .thenComparing(group -> -group.size())
                .thenComparing(group -> group.contains(self)))
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }

  /* Its first member reaches both this voter and a coordinator that this voter does not. */
  private static boolean bridges(
      Collection<Address> group, Map<Address, View> views, List<Address> reached) {
    return viewOf(group, views).filter(view -> !reached.contains(view.getCoord())).isPresent();
  }

  /* The end that has just lost such a voter must not take it back, even if it has more voters. */
  private static boolean hasLostMembers(Collection<Address> group, Map<Address, View> views) {
    return viewOf(group, views).filter(view -> !group.containsAll(view.getMembers())).isPresent();
  }

  private static Optional<View> viewOf(Collection<Address> group, Map<Address, View> views) {
    return group.stream().findFirst().map(views::get);
  }
}
