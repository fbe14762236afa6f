package io.primacy.election.core.election;

import io.primacy.election.Actor;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.internal.text.Advice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Logs the directives that keep this node from leading. They outlive its process, so a new process
 * that takes the same name would otherwise inherit them without anybody noticing. Confined to the
 * event loop.
 */
public final class OwnDirectives {

  private static final Logger LOG = System.getLogger(OwnDirectives.class.getName());

  /** How many logged directives are remembered. An older one that is still set is logged again. */
  private static final int MAX_REMEMBERED = 100;

  /* One command can set the same directive in thousands of elections, and one message is enough. */
  private final SequencedSet<Directive> reported = new LinkedHashSet<>();

  private final Advice advice;

  public OwnDirectives(Advice advice) {
    this.advice = advice;
  }

  /** Logs each drain and each pause of this node once. */
  void logBlocking(String election, String node, Directives directives, long wallMillis) {
    for (Directive directive : directives.all()) {
      boolean applies =
          (directive.kind() == Directive.Kind.DRAIN || directive.kind() == Directive.Kind.PAUSE)
              && directive.node().equals(Optional.of(node))
              && directive.until().orElse(Long.MAX_VALUE) > wallMillis;
      if (applies && reported.add(directive)) {
        LOG.log(Level.WARNING, advice.complete(message(election, node, directive)));
      }
    }
    while (reported.size() > MAX_REMEMBERED) {
      reported.removeFirst();
    }
  }

  private static String message(String election, String node, Directive directive) {
    Actor operator = directive.by();
    Instant setAt = Instant.ofEpochMilli(directive.setAt());
    return directive.kind() == Directive.Kind.DRAIN
        ? ("Node %s may not lead %s, because %s drained it at %s (%s). A drain stays with the name,"
                + " also after a restart. End it with 'primacy undrain %s --reason maintenance-done'.")
            .formatted(node, election, operator.name(), setAt, operator.reason(), node)
        : ("Node %s may not take over %s before %s, because %s paused it (%s). End the pause with"
                + " 'primacy resume %s --node %s --reason maintenance-done'.")
            .formatted(
                node,
                election,
                Instant.ofEpochMilli(directive.until().orElseThrow()),
                operator.name(),
                operator.reason(),
                election,
                node);
  }
}
