package io.primacy.election.internal;

import io.primacy.election.threads.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tells operators which release of Primacy this is, because all have the same Maven version. */
public final class Release {

  public static final String LOGGER = "primacy.release";

  private static final String FILE = "release.txt";
  private static final AtomicBoolean LOGS_ON_OPEN = new AtomicBoolean(true);

  private Release() {}

  /**
   * For example {@code preview 1}. It is not taken from the manifest, which a fat JAR replaces. An
   * application that was packaged without the resource must still start.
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

  /** Logs the release when a process has opened its first elections. */
  public static void logOnFirstOpen() {
    if (LOGS_ON_OPEN.getAndSet(false)) {
      log();
    }
  }

  /** For the commands, most of which open elections without starting a node. */
  public static void setLogsOnOpen(boolean logs) {
    LOGS_ON_OPEN.set(logs);
  }

  public static void log() {
    // Not a constant, because the commands use this class before they have set the log levels.
    Logger logger = System.getLogger(LOGGER);
    try {
      logger.log(Level.INFO, "Starting Primacy " + name());
    } catch (RuntimeException e) {
      Threads.tryToLog(logger, Level.WARNING, "A logger threw an exception", e);
    }
  }
}
