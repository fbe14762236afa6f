package io.primacy.spring.internal.lifecycle;

import java.util.Collections;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** Sends Primacy's log messages to Spring's logger, so that they survive the JVM's shutdown. */
final class SpringLogBridge {

  /* Set while this thread forwards a message to Spring's logger. */
  private static final ScopedValue<Boolean> FORWARDING = ScopedValue.newInstance();

  private SpringLogBridge() {}

  /** Redirects all loggers of Primacy that exist now. */
  static void install() {
    setLogFilter(SpringLogBridge::logThroughSpring);
  }

  static void remove() {
    setLogFilter(null);
  }

  /*
   * A filter does the forwarding, because java.util.logging, which Primacy uses by default, removes
   * all handlers at JVM shutdown but keeps the filters. A handler would miss the messages of the
   * final handover.
   */
  private static void setLogFilter(@Nullable Filter filter) {
    LogManager manager = LogManager.getLogManager();
    for (String name : Collections.list(manager.getLoggerNames())) {
      Logger logger = name.matches("(io[.])?primacy[.].*") ? manager.getLogger(name) : null;
      if (logger != null) {
        logger.setFilter(filter);
      }
    }
  }

  private static boolean logThroughSpring(LogRecord entry) {
    if (FORWARDING.isBound()) {
      return true; // Spring logs to the same logger, so let its handlers write the message.
    }
    ScopedValue.where(FORWARDING, true).run(() -> log(entry));
    return false; // Do not write the message twice.
  }

  private static void log(LogRecord entry) {
    Log log = LogFactory.getLog(entry.getLoggerName());
    String message = new SimpleFormatter().formatMessage(entry);
    if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
      log.error(message, entry.getThrown());
    } else if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
      log.warn(message, entry.getThrown());
    } else if (entry.getLevel().intValue() >= Level.INFO.intValue() && !isTransitionLog(entry)) {
      log.info(message, entry.getThrown());
    } else {
      log.debug(message, entry.getThrown());
    }
  }

  /*
   * The transition log is meant for tools, so it is demoted to DEBUG. Each change of leader also
   * has a human-readable message.
   */
  private static boolean isTransitionLog(LogRecord entry) {
    return entry.getLoggerName().equals("primacy.transitions");
  }
}
