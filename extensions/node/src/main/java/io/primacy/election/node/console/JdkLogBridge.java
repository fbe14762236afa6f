package io.primacy.election.node.console;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Sends java.util.logging, which the PostgreSQL driver uses, to SLF4J. The JDK's console handler
 * would ignore the log levels and print URLs with their passwords.
 */
public final class JdkLogBridge {

  /**
   * Installs the bridge. java.util.logging calls this constructor on its first use, so commands
   * that never use it do not pay for its startup.
   */
  public JdkLogBridge() {
    Logger.getLogger("").addHandler(new Forwarder());
  }

  /** Registers this class with java.util.logging, unless the user has configured that. */
  static void register() {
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
