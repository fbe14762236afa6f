package io.primacy.election.service;

import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs one line per transition, for log parsers: {@code election=ledger node=n1 token=7
 * from=ACTIVATING to=ACTIVE reason="3 started"}. It uses the logger {@value #NAME}, at INFO, or at
 * WARNING for a transition to FAILED, with the exception that caused it.
 */
final class TransitionLog {

  /** The logger's name. */
  public static final String NAME = "primacy.transitions";

  private final Supplier<String> node;
  private final LogWriter writer;
  private final Logger log = System.getLogger(NAME);

  /** Creates the log. The node's name comes from a supplier, because it can change. */
  public TransitionLog(Supplier<String> node, LogWriter writer) {
    this.writer = writer;
    this.node = node;
  }

  void changed(
      String election, LifecycleState before, LifecycleState now, @Nullable Throwable cause) {
    Level level =
        switch (now.phase()) {
          case FAILED -> Level.WARNING;
          case PASSIVE, STANDBY, ACTIVATING, ACTIVE, DRAINING -> Level.INFO;
        };
    if (log.isLoggable(level)) {
      writer.write(() -> log.log(level, () -> line(election, before, now), cause));
    }
  }

  boolean logsFailures() {
    return log.isLoggable(Level.WARNING);
  }

  private String line(String election, LifecycleState before, LifecycleState now) {
    // A transition that ends a leadership is logged with that leadership's token.
    OptionalLong token = now.token().isPresent() ? now.token() : before.token();
    return "election="
        + election
        + " node="
        + node.get()
        + " token="
        + (token.isPresent() ? token.getAsLong() : "none")
        + " from="
        + before.phase()
        + " to="
        + now.phase()
        + " reason="
        + quoted(now.detail());
  }

  /* Quotes the text and keeps it on one line, whatever a component's exception contained. */
  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    text.chars()
        .map(c -> Character.isISOControl(c) ? ' ' : c)
        .forEach(c -> {
          if (c == '"' || c == '\\') {
            quoted.append('\\');
          }
          quoted.append((char) c);
        });
    return quoted.append('"').toString();
  }
}
