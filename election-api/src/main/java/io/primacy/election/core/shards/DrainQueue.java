package io.primacy.election.core.shards;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits how many shards this node drains (stops and gives up) at the same time, and queues the
 * rest. Confined to the group's serial executor.
 */
final class DrainQueue {

  /** A shard that waits for its turn. */
  interface Waiter {

    /** Decides again, because there may be room now. */
    void advance();
  }

  private final int maxConcurrentDrains;
  private final GroupContext context;
  private final Membership membership;
  private final Set<Waiter> waiting = new LinkedHashSet<>();
  private int draining;

  DrainQueue(int maxConcurrentDrains, GroupContext context, Membership membership) {
    this.maxConcurrentDrains = maxConcurrentDrains;
    this.context = context;
    this.membership = membership;
  }

  /**
   * Returns whether another shard may start to drain. A node that has been leaving for one drain
   * limit drains all remaining shards at once, so that it finishes within two drain limits.
   */
  boolean hasRoom(long now) {
    long drainLimit = context.timing().drainLimit().toNanos();
    return draining < maxConcurrentDrains
        || membership.leavingSince().filter(since -> now - since >= drainLimit).isPresent();
  }

  void enqueue(Waiter shard) {
    waiting.add(shard);
  }

  void drainStarted() {
    draining++;
  }

  void drainFinished() {
    draining--;
  }

  void advanceWaiting() {
    for (Waiter shard : List.copyOf(waiting)) {
      if (!hasRoom(context.time().nanoTime())) {
        return;
      }
      waiting.remove(shard);
      shard.advance();
    }
  }
}
