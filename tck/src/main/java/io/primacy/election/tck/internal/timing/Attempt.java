package io.primacy.election.tck.internal.timing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of running a rule (one test of the compatibility kit) once. Decides whether a failure
 * shows a defect in the store, or could be due to a busy machine.
 *
 * @param problems everything that was wrong; empty if the rule passed
 * @param thrown what the rule threw, or null if it ended normally
 * @param isUnsafe whether the history contains a safety violation, which a slow machine can never
 *     explain
 * @param storeIsResponsive whether the store answered a read promptly after the rule had waited in
 *     vain for an event such as a hint, which shows that the event was lost rather than late
 * @param load the highest load during the attempt
 */
public record Attempt(
    List<String> problems,
    @Nullable Throwable thrown,
    boolean isUnsafe,
    boolean storeIsResponsive,
    MachineLoad load) {

  public boolean passed() {
    return problems.isEmpty();
  }

  /**
   * Returns whether the fault hit the client before it could send its write, and nothing else is
   * wrong.
   */
  public boolean failedOnlyByUnsentWrite() {
    return thrown instanceof LateError.UnsentWrite && problems.size() == 1;
  }

  /**
   * Returns whether a slow machine could make a correct store fail like this. Under high load, any
   * failure of an election rule (which runs whole nodes) except a safety violation is inconclusive.
   * A store rule (which calls the backend directly) is inconclusive only if the store was late or a
   * call failed, never after a wrong result.
   */
  public boolean mayBeCausedByLoad(boolean isElectionRule) {
    if (passed() || isUnsafe || !load.isTooHigh()) {
      return false;
    }
    if (isElectionRule) {
      return true;
    }
    boolean isWrongResult = thrown instanceof AssertionError && !(thrown instanceof LateError);
    return !isWrongResult && !storeIsResponsive;
  }
}
