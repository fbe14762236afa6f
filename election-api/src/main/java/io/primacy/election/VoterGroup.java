package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.VoterStatus.State;
import java.util.List;

/**
 * The voters of one store, a majority of which must confirm every write.
 *
 * @param store the display name of the store
 * @param inUse false for the destination of a move that has not begun
 * @param voters the state of each voter; empty if the store does not report them
 */
public record VoterGroup(String store, boolean inUse, List<VoterStatus> voters) {

  public VoterGroup {
    requireNonNull(store, "store");
    voters = List.copyOf(voters);
  }

  public int count(State state) {
    return (int) voters.stream().filter(voter -> voter.state() == state).count();
  }

  /** Returns how many voters are known to be unreachable or not ready. */
  public int unavailable() {
    return count(State.UNREACHABLE) + count(State.NOT_READY);
  }

  /** Returns whether the state of every voter is known. */
  public boolean isKnown() {
    return !voters.isEmpty() && count(State.UNKNOWN) == 0;
  }

  public int majority() {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns how many more voters can fail with a majority certain to remain; negative if no
   * majority is known to be up to date.
   */
  public int spare() {
    return count(State.UP_TO_DATE) - majority();
  }
}
