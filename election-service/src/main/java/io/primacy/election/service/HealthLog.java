package io.primacy.election.service;

import io.primacy.election.internal.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Logs when a health check or the database begins and ceases to keep this node from leading. */
final class HealthLog {

  private static final Logger LOG = System.getLogger(HealthLog.class.getName());

  private final Supplier<String> node;
  private final LogWriter writer;
  private final Set<String> started = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  HealthLog(Supplier<String> node, LogWriter writer) {
    this.writer = writer;
    this.node = node;
  }

  void failed(String check, String reason) {
    if (started.add(check)) {
      return; // Each check is reported as unhealthy before it first runs.
    }
    failing.add(check);
    log(
        Level.WARNING,
        check,
        "failed, so the node may not lead: " + reason.replaceAll("\\p{Cc}", " "));
  }

  void passed(String check) {
    if (failing.remove(check)) {
      log(Level.INFO, check, "passes again");
    }
  }

  private void log(Level level, String check, String result) {
    writer.write(
        () -> LOG.log(level, "Health check '" + check + "' of " + node.get() + " " + result));
  }
}
