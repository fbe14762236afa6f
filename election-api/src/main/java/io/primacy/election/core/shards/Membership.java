package io.primacy.election.core.shards;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.LeaderElection;
import io.primacy.election.ShardGroup;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.spi.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * This node's membership in a shard group, and what it knows about the other members. The members
 * are the candidates of the group's own election. Confined to the group's serial executor, except
 * {@link #view} and {@link #joined}.
 */
final class Membership {

  /** In a larger group, a member does not watch the sessions of all the others. */
  private static final int MAX_WATCHED_MEMBERS = 16;

  /**
   * A member whose session this node watches.
   *
   * @param since when this node first saw this incarnation
   */
  private record WatchedMember(long incarnation, long since) {}

  private final ShardGroup group;
  private final GroupContext context;
  private final LeaderElection election;
  private final Map<String, WatchedMember> watched = new HashMap<>(); // By node.
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private @Nullable Registration observer;
  private boolean refused; // This node never became a candidate.
  private Optional<Long> leavingSince = Optional.empty();
  private boolean withdrawn;

  Membership(ShardGroup group, GroupContext context) {
    this.group = group;
    this.context = context;
    this.election = context.members(group.name());
  }

  Optional<ElectionView> view() {
    return election.view();
  }

  CompletionStage<Void> joined() {
    return joined.minimalCompletionStage();
  }

  // ---- Joining and leaving

  /**
   * Becomes a member, unless this node is already leaving.
   *
   * @param planner is called when this node starts or stops leading the group's election
   * @param membersChanged runs on the serial executor after each change of that election
   */
  void join(Contender planner, Runnable membersChanged) {
    if (isLeaving()) {
      return;
    }
    observer = election.observe(view -> context.serial().execute(membersChanged));
    Map<String, String> attributes =
        Map.of(
            Planner.CAPACITY, String.valueOf(group.capacity()),
            Planner.ZONE, group.zone(),
            ShardMembers.SHARDS, String.valueOf(group.weights().size()));
    CompletionStage<Void> recorded =
        campaign(election, Candidacy.plain().withAttributes(attributes), planner);
    refused = recorded.toCompletableFuture().isCompletedExceptionally();
    recorded.whenComplete((_, failure) -> {
      if (failure == null) {
        joined.complete(null);
      } else {
        joined.completeExceptionally(failure);
      }
    });
  }

  /** Joins an election. The result fails if the node refuses the campaign. */
  static CompletionStage<Void> campaign(
      LeaderElection election, Candidacy candidacy, Contender contender) {
    try {
      return election.campaign(candidacy, contender);
    } catch (IllegalStateException | ConfigurationException e) {
      return CompletableFuture.failedFuture(new ElectionException(String.valueOf(e.getMessage())));
    }
  }

  /**
   * Fails {@link #joined}, because this node's configuration does not match the group.
   *
   * @param leave runs if this node has already joined
   */
  void refuse(ElectionException reason, Runnable leave) {
    joined.completeExceptionally(reason);
    if (observer == null) {
      refused = true;
    } else {
      leave.run();
    }
  }

  /** Returns whether this node may take on shards: it was not refused and is not leaving. */
  boolean isActive() {
    return !refused && !isLeaving();
  }

  boolean isLeaving() {
    return leavingSince.isPresent();
  }

  Optional<Long> leavingSince() {
    return leavingSince;
  }

  /** Becomes ineligible, which asks the planner to find new owners for this node's shards. */
  void startLeaving() {
    leavingSince = Optional.of(context.time().nanoTime());
    joined.completeExceptionally(
        new ElectionException("This node left the group before it had joined."));
    if (!refused) {
      election.eligible(false);
    }
  }

  boolean isWithdrawn() {
    return withdrawn;
  }

  /** Leaves the group's election. Call this last, once this node has given up all its shards. */
  void withdraw() {
    withdrawn = true;
    if (!refused) {
      election.withdraw(); // No shard depends on the result, so nothing waits for it.
    }
    if (observer != null) {
      observer.close();
    }
  }

  // ---- The other members

  /** Records since when each member's session is watched. Call this whenever the members change. */
  void updateWatched() {
    List<Candidate> candidates = view().map(ElectionView::candidates).orElse(List.of());
    boolean watchesAll =
        candidates.size() <= MAX_WATCHED_MEMBERS + 1
            && candidates.stream().anyMatch(c -> c.node().equals(context.node()));
    watched
        .keySet()
        .retainAll(watchesAll ? candidates.stream().map(Candidate::node).toList() : List.of());
    if (watchesAll) {
      long now = context.time().nanoTime();
      for (Candidate each : candidates) {
        WatchedMember before = watched.get(each.node());
        if (before == null || before.incarnation() != each.incarnation()) {
          watched.put(each.node(), new WatchedMember(each.incarnation(), now));
        }
      }
    }
  }

  /**
   * Returns when this node began to watch this incarnation of a member, or empty if it is not
   * watched.
   */
  Optional<Long> watchedSince(Candidate member) {
    return Optional.ofNullable(watched.get(member.node()))
        .filter(found -> found.incarnation() == member.incarnation())
        .map(WatchedMember::since);
  }

  /** Returns whether another member can own shards. */
  boolean hasSuccessors() {
    String self = context.node();
    return view()
        .filter(view ->
            view.candidates().stream()
                .anyMatch(other -> !other.node().equals(self) && view.mayLead(other)))
        .isPresent();
  }

  /** Returns whether a node is a member that is not leaving. */
  boolean isStaying(String node) {
    return view().flatMap(view -> view.candidate(node)).filter(Candidate::eligible).isPresent();
  }
}
