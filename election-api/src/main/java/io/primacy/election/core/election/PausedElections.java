package io.primacy.election.core.election;

import io.primacy.election.Directives.Directive;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/**
 * Reports that nobody leads because an operator has paused an election. Confined to the event loop.
 */
public final class PausedElections {

  private static final Logger LOG = System.getLogger(PausedElections.class.getName());

  private final CoreContext context;

  /*
   * The pauses already logged. One command can pause thousands of elections with the same
   * directive.
   */
  private final Set<Directive> reported = new HashSet<>();

  public PausedElections(CoreContext context) {
    this.context = context;
  }

  /** Logs each pause once, for the first election without a leader. */
  void logLeaderless(String election, Directive pause) {
    long wallMillis = context.time().wallMillis();
    reported.removeIf(earlier -> earlier.until().orElseThrow() < wallMillis);
    if (reported.add(pause)) {
      String text =
          ("Nobody leads %s, and no node takes over before %s, because %s has paused %s (%s). End the"
                  + " pause with 'primacy resume %s%s --reason maintenance-done'.")
              .formatted(
                  election,
                  Instant.ofEpochMilli(pause.until().orElseThrow()),
                  pause.by().name(),
                  pause
                      .node()
                      .map(node -> "changes from and to node " + node)
                      .orElse("the election"),
                  pause.by().reason(),
                  election,
                  pause.node().map(node -> " --node " + node).orElse(""));
      LOG.log(Level.WARNING, context.advice().complete(text));
    }
  }
}
