package io.primacy.election.tck.internal.timing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to pass a rule. Decides whether its failure proves that the store is wrong.
 *
 * @param problems everything that was wrong; empty if the rule passed
 * @param thrown what the rule threw, or null if it ended normally
 * @param isUnsafe whether the history contains a violation, which a slow machine can never explain
 * @param answersFast whether the store answers at once, while the rule still waits for an event
 * @param load the highest load during the attempt
 */
public record Attempt(
    List<String> problems,
    @Nullable Throwable thrown,
    boolean isUnsafe,
    boolean answersFast,
    MachineLoad load) {

  public boolean passed() {
    return problems.isEmpty();
  }

  /** Whether the fault hit the client before it could send its write, and nothing else is wrong. */
  public boolean missedItsWrite() {
    return thrown instanceof LateError.UnsentWrite && problems.size() == 1;
  }

  /**
   * Whether a slow machine could make a correct store fail like this. Under high load, any failure
   * of an election rule except a safety violation is inconclusive. A store rule is inconclusive
   * only if the store was late or a call failed, never after a wrong result.
   */
  public boolean provesNothing(boolean isElectionRule) {
    if (passed() || isUnsafe || !load.isTooHigh()) {
      return false;
    }
    if (isElectionRule) {
      return true;
    }
    boolean isWrongResult = thrown instanceof AssertionError && !(thrown instanceof LateError);
    return !isWrongResult && !answersFast;
  }
}
