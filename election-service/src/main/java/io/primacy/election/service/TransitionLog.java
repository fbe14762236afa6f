package io.primacy.election.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * One line for each transition, for programs that read logs: {@code election=ledger node=n1 token=7
 * from=ACTIVATING to=ACTIVE reason="3 started"}. To logger {@value #NAME} of the platform, at INFO;
 * into FAILED at WARNING.
 */
final class TransitionLog implements LifecycleListener {

  /** The logger's name. */
  public static final String NAME = "primacy.transitions";

  private final Supplier<String> node;
  private final Logger log = System.getLogger(NAME);

  /** A log for a node, whose name can change. */
  public TransitionLog(Supplier<String> node) {
    this.node = node;
  }

  @Override
  public void changed(String election, LifecycleState before, LifecycleState now) {
    Level level =
        switch (now.phase()) {
          case FAILED -> Level.WARNING;
          case PASSIVE, STANDBY, ACTIVATING, ACTIVE, DRAINING -> Level.INFO;
        };
    log.log(level, () -> line(election, before, now));
  }

  private String line(String election, LifecycleState before, LifecycleState now) {
    // What ends belongs to the leadership that it ends.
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

  /* One line whatever a component threw. */
  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    text.chars()
        .map(c -> Character.isISOControl(c) ? ' ' : c)
        .forEach(
            c -> {
              if (c == '"' || c == '\\') {
                quoted.append('\\');
              }
              quoted.append((char) c);
            });
    return quoted.append('"').toString();
  }
}
