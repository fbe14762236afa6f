package io.primacy.election.raft;

import java.util.concurrent.TimeUnit;
import org.jgroups.raft.util.CommitTable;

/**
 * Entries or a snapshot that a leader has sent to a follower, and must not send again yet. JGroups
 * delivers them as long as the follower stays in the view, so a second copy would only queue behind
 * the first. On a slow link, the copies would pile up until memory runs out.
 *
 * @param follower the leader's state of the follower, which is replaced if the follower leaves the
 *     view
 * @param first the index of the first entry sent; 0 for a snapshot, which fits any log
 * @param last the index of the last entry that is included
 * @param sentAt when the entries were sent, by {@link System#nanoTime}
 */
record InFlightEntries(CommitTable.Entry follower, long first, long last, long bytes, long sentAt) {

  /**
   * The slowest link that is assumed, half a megabit per second. Entries that take longer are
   * overdue, because the follower may have discarded the message.
   */
  private static final long MIN_BYTES_PER_SECOND = 64 * 1024;

  /** Returns whether these entries are neither acknowledged, rejected nor overdue. */
  boolean isInFlight(CommitTable.Entry state, long now) {
    return state.equals(follower)
        && state.matchIndex() < last
        && state.nextIndex() >= first
        && now - sentAt < TimeUnit.SECONDS.toNanos(bytes) / MIN_BYTES_PER_SECOND;
  }
}
