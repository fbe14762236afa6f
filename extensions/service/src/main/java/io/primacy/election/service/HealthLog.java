package io.primacy.election.service;

import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Logs when and why a health check or the database keeps this node from leading. */
final class HealthLog {

  private static final Logger LOG = System.getLogger(HealthLog.class.getName());

  /*
   * A changed reason has its own logger. A standalone node suppresses LOG and prints events
   * instead, but there is no event for a changed reason.
   */
  private static final Logger REASON_LOG = System.getLogger(PublishedReason.class.getName());

  private final Supplier<String> node;
  private final LogWriter writer;
  private final Set<String> knownChecks = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  HealthLog(Supplier<String> node, LogWriter writer) {
    this.writer = writer;
    this.node = node;
  }

  void failed(String check, String reason) {
    if (knownChecks.add(check)) {
      return; // Skip the first report: every check is reported as unhealthy before it has run.
    }
    failing.add(check);
    log(LOG, Level.WARNING, check, "failed, so the node may not lead: " + reason);
  }

  void stillFails(String check, String reason) {
    log(REASON_LOG, Level.WARNING, check, "still fails: " + reason);
  }

  void passed(String check) {
    if (failing.remove(check)) {
      log(LOG, Level.INFO, check, "passes again");
    }
  }

  private void log(Logger logger, Level level, String check, String result) {
    String line = result.replaceAll("\\p{Cc}", " ");
    writer.write(
        () -> logger.log(level, "Health check '" + check + "' of " + node.get() + " " + line));
  }
}
