package io.primacy.election.node.console;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Sends java.util.logging, which the PostgreSQL driver uses, to the common log. Its own console
 * handler would ignore the log levels and print URLs with their passwords.
 */
public final class JdkLogBridge {

  /** Called by java.util.logging on its first use, so that other commands start faster. */
  public JdkLogBridge() {
    Logger.getLogger("").addHandler(new Forwarder());
  }

  static void select() {
    if (System.getProperty("java.util.logging.config.file") == null) {
      System.getProperties()
          .putIfAbsent("java.util.logging.config.class", JdkLogBridge.class.getName());
    }
  }

  private static final class Forwarder extends Handler {
    @Override
    public void publish(LogRecord entry) {
      boolean isWarning = entry.getLevel().intValue() >= Level.WARNING.intValue();
      var log = LoggerFactory.getLogger(String.valueOf(entry.getLoggerName()));
      (isWarning ? log.atWarn() : log.atInfo())
          .setCause(entry.getThrown())
          .log(() -> new SimpleFormatter().formatMessage(entry));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
