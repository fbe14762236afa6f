package io.primacy.election.raft;

import java.lang.reflect.Field;
import java.util.Collection;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.util.Util;

/**
 * Decides when the votes of voters without their {@link Admission} count, as they must when a
 * cluster is founded.
 *
 * <p>Suppose that A and B start with empty directories because their volumes are not mounted, while
 * C is down. They look like the founders of a new cluster, and would grant old tokens again. So a
 * founding needs the vote of every voter. When C returns, its log shows that this is no founding.
 * The three must not continue with that log either, because C may have missed the last entries.
 *
 * <p>A founding can also be interrupted after its first commit, when only some voters are admitted.
 * Unlike above, a majority then has entries, so the best log of all has every committed one.
 */
final class Founding {

  // The library has no accessor for this field.
  private static final Field LAST_INDEX = Util.getField(VoteResponse.class, "last_log_index");

  private Founding() {}

  /** Returns whether a vote counts by itself. Other voters send their term with a minus sign. */
  static boolean isAdmitted(VoteResponse vote) {
    return vote.currTerm() > 0;
  }

  /** Returns whether these votes, all of one term, found a cluster or complete its founding. */
  static boolean countsAllVotes(Collection<VoteResponse> votes, int voterCount) {
    int majority = voterCount / 2 + 1;
    long admitted = votes.stream().filter(Founding::isAdmitted).count();
    return votes.size() >= voterCount
        && votes.size() - admitted >= majority
        && (admitted == 0 || votes.stream().filter(Founding::hasEntries).count() >= majority);
  }

  private static boolean hasEntries(VoteResponse vote) {
    return (Long) Util.getField(LAST_INDEX, vote) > 0;
  }
}
