package io.primacy.election.raft;

import java.util.concurrent.TimeUnit;
import org.jgroups.raft.util.CommitTable;

/**
 * Entries or a snapshot that a leader has sent to a follower. JGroups delivers them as long as the
 * follower stays in the view, so a second copy would only queue behind the first. On a slow link,
 * the copies would pile up until memory runs out.
 *
 * @param follower the leader's state of the follower, which is replaced if it leaves the view
 * @param first the entry that the follower needed; 0 for a snapshot, which fits any log
 * @param last the last entry that is included
 * @param sentAt by {@link System#nanoTime}
 */
record Transfer(CommitTable.Entry follower, long first, long last, long bytes, long sentAt) {

  /** Half a megabit per second. Limits the wait for a follower that has discarded the message. */
  private static final long SLOWEST_BYTES_PER_SECOND = 64 * 1024;

  /** Whether it is neither acknowledged, rejected nor overdue. */
  boolean isUnderWay(CommitTable.Entry state, long now) {
    return state.equals(follower)
        && state.matchIndex() < last
        && state.nextIndex() >= first
        && now - sentAt < TimeUnit.SECONDS.toNanos(bytes) / SLOWEST_BYTES_PER_SECOND;
  }
}
