package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** What a class logs between {@link #begin} and {@link #end}, all at one level. */
final class LoggedLines extends Handler {

  private final Logger logger;
  private final Level expected;
  private final List<String> lines = new ArrayList<>();

  LoggedLines(Class<?> type, Level expected) {
    this(type.getName(), expected);
  }

  LoggedLines(String name, Level expected) {
    this.logger = Logger.getLogger(name);
    this.expected = expected;
  }

  /** Grows with each line. */
  List<String> lines() {
    return lines;
  }

  void begin() {
    logger.setLevel(Level.ALL);
    logger.addHandler(this);
  }

  void end() {
    logger.removeHandler(this);
    logger.setLevel(null);
  }

  @Override
  public void publish(LogRecord line) {
    assertEquals(expected, line.getLevel());
    lines.add(line.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
