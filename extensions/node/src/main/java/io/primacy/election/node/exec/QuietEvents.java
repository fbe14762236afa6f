package io.primacy.election.node.exec;

import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import java.util.function.Supplier;

/**
 * The event filter of {@code exec --once --quiet}. It forwards only the events that can explain a
 * failed run, because cron mails all output.
 */
public record QuietEvents(EventSink target, OnceOptions options) implements EventSink {

  @Override
  public void accept(NodeEvent event) {
    if (isFailure(event)) {
      target.accept(event);
    }
  }

  private boolean isFailure(NodeEvent event) {
    int code = event.fields().get("exitCode") instanceof Integer number ? number : 0;
    return switch (event.kind()) {
      case "program-ended", "program-not-run" -> code != 0;
      case "died" -> code != 0 && code != options.conflictCode().orElse(0);
      case "waiting" -> !options.limitsWait(); // Nothing else would explain an endless wait.
      case "check-failed" -> !event.isRoutine();
      case "program-stopping",
          "program-pipeline-aborted",
          "program-secrets-withheld",
          "program-killed",
          "program-killed-by-supervisor",
          "program-stop-command-skipped",
          "program-still-exists",
          "program-output-lost",
          "staying",
          "session-left-open",
          "stalled",
          "still-exists",
          "supervisor-died",
          "device-failed" ->
          true;
      default -> false;
    };
  }

  @Override
  public void setNodeName(Supplier<String> node) {
    target.setNodeName(node);
  }

  @Override
  public void flush() {
    target.flush();
  }
}
