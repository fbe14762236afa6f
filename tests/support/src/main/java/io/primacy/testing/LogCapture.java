package io.primacy.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/**
 * Records what some loggers of {@code java.util.logging} and their children log, until it is
 * closed. That is where {@link System.Logger} writes by default.
 */
public final class LogCapture implements AutoCloseable {

  private static final Formatter FORMATTER = new SimpleFormatter();

  /* The reference also keeps the logger and its handler from being garbage collected. */
  private record Captured(Logger logger, @Nullable Level previousLevel) {}

  private final List<Captured> captured = new ArrayList<>();
  private final List<LogRecord> records = new CopyOnWriteArrayList<>();
  private volatile CompletableFuture<?> pipe = CompletableFuture.completedFuture(null);
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          if (isLoggable(record)) {
            // Read first: a recorded line is not blocked later.
            CompletableFuture<?> present = pipe;
            records.add(record);
            present.join();
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  private LogCapture(Level level, String... loggers) {
    handler.setLevel(level);
    for (String name : loggers) {
      Logger logger = Logger.getLogger(name);
      captured.add(new Captured(logger, logger.getLevel()));
      logger.setLevel(level);
      logger.addHandler(handler);
    }
  }

  /** Records the given level and higher ones, even if the loggers are switched off. */
  public static LogCapture of(Level level, String... loggers) {
    return new LogCapture(level, loggers);
  }

  /** Records the given level and higher ones of the logger that is named after the class. */
  public static LogCapture of(Level level, Class<?> source) {
    return of(level, source.getName());
  }

  /** Returns the records so far. */
  public List<LogRecord> records() {
    return List.copyOf(records);
  }

  /** Returns the messages so far, with their parameters filled in. */
  public List<String> messages() {
    return records.stream().map(FORMATTER::formatMessage).toList();
  }

  /** Returns the messages so far that have exactly this level. */
  public List<String> messages(Level level) {
    return records.stream()
        .filter(record -> record.getLevel().equals(level))
        .map(FORMATTER::formatMessage)
        .toList();
  }

  /** Returns all messages so far, and fails if one of them has another level. */
  public List<String> messagesAllAt(Level level) {
    List<LogRecord> all = records();
    for (LogRecord record : all) {
      if (!record.getLevel().equals(level)) {
        throw new AssertionError("Expected " + level + ", but found " + FORMATTER.format(record));
      }
    }
    return all.stream().map(FORMATTER::formatMessage).toList();
  }

  /** Returns whether a message so far contains the text. */
  public boolean contains(String text) {
    return messages().stream().anyMatch(message -> message.contains(text));
  }

  /** Blocks every thread that logs until this is closed, like a pipe that nobody reads. */
  public void block() {
    pipe = new CompletableFuture<>();
  }

  /** Forgets the records so far. */
  public void clear() {
    records.clear();
  }

  /** Stops recording and restores the levels of the loggers. The records remain readable. */
  @Override
  public void close() {
    pipe.complete(null);
    for (Captured each : captured) {
      each.logger().removeHandler(handler);
      each.logger().setLevel(each.previousLevel());
    }
  }
}
