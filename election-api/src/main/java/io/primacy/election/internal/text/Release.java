package io.primacy.election.internal.text;

import io.primacy.election.threads.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Tells operators which release of Primacy this is, because all releases have the same Maven
 * version.
 */
public final class Release {

  public static final String LOGGER = "primacy.release";

  private static final String FILE = "release.txt";
  private static final AtomicBoolean LOGS_ON_OPEN = new AtomicBoolean(true);

  private Release() {}

  /**
   * Returns the name of the release, such as {@code preview 1}. The name comes from a resource,
   * because a fat JAR replaces the manifest. If the resource is missing, this returns a
   * placeholder, so that the application still starts.
   */
  public static String name() {
    try (InputStream in = Release.class.getResourceAsStream(FILE)) {
      return in == null
          ? "(unknown release: " + FILE + " is missing)"
          : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "(unknown release: " + e + ")";
    }
  }

  /**
   * Logs the release when a process has opened its first elections.
   *
   * @param node describes the store, the namespace, the node and its lease, without secrets
   */
  public static void logOnFirstOpen(Supplier<String> node) {
    if (LOGS_ON_OPEN.getAndSet(false)) {
      log();
      log(node);
    }
  }

  /**
   * Sets whether {@link #logOnFirstOpen} logs. The command line turns this off, because most
   * commands open elections without starting a node.
   */
  public static void setLogsOnOpen(boolean logs) {
    LOGS_ON_OPEN.set(logs);
  }

  public static void log() {
    log(() -> "Starting Primacy " + name());
  }

  private static void log(Supplier<String> line) {
    // The logger is not a constant, because the commands use this class before they have set the
    // log levels.
    Logger logger = System.getLogger(LOGGER);
    try {
      logger.log(Level.INFO, line.get());
    } catch (RuntimeException e) {
      Threads.tryToLog(logger, Level.WARNING, "A logger threw an exception", e);
    }
  }
}
