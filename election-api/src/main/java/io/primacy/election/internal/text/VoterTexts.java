package io.primacy.election.internal.text;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.util.stream.Collectors;

/** Describes voters, so that the log and the commands use the same words. */
public final class VoterTexts {

  public static final String ADVICE = "See docs/operate/runbooks.md#voters-are-lost";

  private VoterTexts() {}

  /**
   * Describes the states of the voters and how many more failures the store tolerates, without a
   * final full stop.
   */
  public static String summary(VoterGroup group) {
    if (group.voters().isEmpty()) {
      return "cannot tell which are alive, because the store does not report them";
    }
    // spare() is how many more voters may fail; it is negative without a majority. A store that is
    // not in use is the destination of a move.
    String consequence;
    if (!group.isKnown() && group.spare() < 1) {
      consequence = "Cannot tell whether the store tolerates the loss of one";
    } else if (!group.inUse() && group.spare() < 1) {
      consequence =
          "No leader depends on this store yet"
              + (group.unavailable() > 0 ? ", but start all its voters before the move" : "");
    } else if (group.spare() < 0) {
      consequence = "That is no majority";
    } else if (group.spare() == 0) {
      consequence = "The next failure would stop all leaders";
    } else {
      consequence = "The store tolerates the loss of " + group.spare();
    }
    return "%d of %d up to date%s. %s"
        .formatted(
            group.count(State.UP_TO_DATE),
            group.voters().size(),
            describeProblems(group),
            consequence);
  }

  /** Returns a clause for each voter that is not up to date, each preceded by a semicolon. */
  public static String describeProblems(VoterGroup group) {
    return group.voters().stream()
        .filter(voter -> voter.state() != State.UP_TO_DATE)
        .map(voter -> "; " + describeState(voter))
        .collect(Collectors.joining());
  }

  public static String describeState(VoterStatus voter) {
    String state =
        switch (voter.state()) {
          case UP_TO_DATE -> " is up to date";
          case NOT_READY -> " is not ready";
          case UNREACHABLE -> " does not answer";
          case UNKNOWN -> " is in an unknown state";
        };
    return voter.name() + state + (voter.detail().isEmpty() ? "" : " (" + voter.detail() + ")");
  }
}
