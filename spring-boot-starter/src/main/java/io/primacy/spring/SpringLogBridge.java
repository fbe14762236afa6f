package io.primacy.spring;

import static java.util.Objects.requireNonNull;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.TimeSource;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/** Sends Primacy's log messages to Spring's logger, so that they survive the JVM's shutdown. */
final class SpringLogBridge {

/* While this thread passes a message to the logger of Spring. */
  private static final ThreadLocal<@Nullable Boolean> LOGS = new ThreadLocal<>();

private SpringLogBridge() {}

/** Redirects all loggers of Primacy that exist now. */
static void install() {
setLogFilter(SpringLogBridge::logThroughSpring);
}

static void remove() {
setLogFilter(null);
}

  /*
   * By default, the loggers of Primacy are those of java.util.logging. As soon as the JVM shuts down,
   * it removes their handlers, but not their filters. Elections and Spring both begin to close then.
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
    if (LOGS.get() != null) {
      return true; // The logger of Spring is the same one, so its handlers write the message.
    }
    LOGS.set(true);
    try {
      log(entry);
      return false; // Not to the handlers as well.
    } finally {
      LOGS.remove();
    }
  }

  private static void log(LogRecord entry) {
    Log log = LogFactory.getLog(entry.getLoggerName());
    String message = new SimpleFormatter().formatMessage(entry);
    if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
      log.error(message, entry.getThrown());
    } else if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
      log.warn(message, entry.getThrown());
    } else if (entry.getLevel().intValue() >= Level.INFO.intValue() && !isForPrograms(entry)) {
      log.info(message, entry.getThrown());
    } else {
      log.debug(message, entry.getThrown());
    }
  }

  /* The states of the work. People read the sentence about each change of leader instead. */
  private static boolean isForPrograms(LogRecord entry) {
    return entry.getLoggerName().equals("primacy.transitions");
  }
}
