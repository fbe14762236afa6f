package io.primacy.election.tck;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to pass a rule. Decides whether its failure proves that the store is wrong.
 *
 * @param problems everything that was wrong; empty if the rule passed
 * @param thrown how the rule ended, or null if it ended normally
 * @param isUnsafe whether the history contains a violation, which is never the fault of a machine
 * @param answersFast whether the store answers at once, while the rule still waits for an event
 * @param load the highest load during the attempt
 */
record Attempt(
    List<String> problems,
    @Nullable Throwable thrown,
    boolean isUnsafe,
    boolean answersFast,
    MachineLoad load) {

  boolean passed() {
    return problems.isEmpty();
  }

  /** Whether the fault hit the client before it could send its write, and nothing else is wrong. */
  boolean missedItsWrite() {
    return thrown instanceof LateError.UnsentWrite && problems.size() == 1;
  }

  /**
   * Whether a correct store can fail like this, because the machine was too slow: a call was late,
   * or a node lost its lease, and then elections do not go as a rule expects. A wrong result of the
   * store is never the fault of the machine.
   */
  boolean provesNothing(boolean isElectionRule) {
    if (passed() || isUnsafe || !load.isTooHigh()) {
      return false;
    }
    boolean isWrongResult = thrown instanceof AssertionError && !(thrown instanceof LateError);
    return isElectionRule || !(isWrongResult || answersFast);
  }
}
