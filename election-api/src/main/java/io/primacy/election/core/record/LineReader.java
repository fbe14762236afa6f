package io.primacy.election.core.record;

import io.primacy.election.Names;
import io.primacy.election.Timing;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the values of a line, and keeps track of those that have not been read. */
public final class LineReader {

  private final Line line;
  private final Map<String, String> unreadValues;

  /** Starts with all values unread. */
  public LineReader(Line line) {
    this.line = line;
    this.unreadValues = new LinkedHashMap<>(line.values());
  }

  /**
   * Returns the unread values. Once all known keys have been read, these come from a newer release.
   */
  public Map<String, String> unreadValues() {
    return unreadValues;
  }

  /**
   * Reads all values whose keys start with the prefix, and returns them with the prefix removed.
   */
  Map<String, String> getAll(String prefix) {
    Map<String, String> found = new HashMap<>();
    line.values()
        .forEach((key, value) -> {
          if (key.startsWith(prefix)) {
            found.put(key.substring(prefix.length()), value);
            unreadValues.remove(key);
          }
        });
    return found;
  }

  public boolean has(String key) {
    return line.values().containsKey(key);
  }

  public String get(String key) throws UnreadableRecordException {
    String value = line.values().get(key);
    if (value == null) {
      throw new UnreadableRecordException("line '" + line.word() + "' has no " + key);
    }
    unreadValues.remove(key);
    return value;
  }

  /** Reads a name. Returns empty if the value is {@link Line#NO_NAME}. */
  Optional<String> name(String key) throws UnreadableRecordException {
    String name = get(key);
    if (name.equals(Line.NO_NAME)) {
      return Optional.empty();
    }
    if (!Names.isValid(name)) {
      throw invalidValue(key, "which is not a name");
    }
    return Optional.of(name.intern()); // Interned, because all records share a few names.
  }

  public String requiredName(String key) throws UnreadableRecordException {
    return name(key)
        .orElseThrow(() ->
            new UnreadableRecordException("line '" + line.word() + "' has no name for " + key));
  }

  public long number(String key) throws UnreadableRecordException {
    return number(key, get(key), Long.MIN_VALUE, Long.MAX_VALUE, "which is not a number");
  }

  /** Reads a counter, which must leave room for further increments. */
  public long count(String key) throws UnreadableRecordException {
    String range = "which is not a number from 0 to " + Line.MAX_COUNT;
    return number(key, get(key), 0, Line.MAX_COUNT, range);
  }

  long millis(String key, long min, long max) throws UnreadableRecordException {
    String range =
        "which is not a time from " + min + Line.MILLIS_SUFFIX + " to " + max + Line.MILLIS_SUFFIX;
    String value = get(key);
    if (!value.endsWith(Line.MILLIS_SUFFIX)) {
      throw invalidValue(key, range);
    }
    String digits = value.substring(0, value.length() - Line.MILLIS_SUFFIX.length());
    return number(key, digits, min, max, range);
  }

  /**
   * Reads a lease in milliseconds. Rejects a lease above the configurable maximum, because other
   * nodes would have to wait that long.
   */
  public long lease(String key, long min) throws UnreadableRecordException {
    return millis(key, min, Timing.LONGEST_LEASE.toMillis());
  }

  /** Reads a boolean that is stored as one of two words, and rejects any other word. */
  boolean flag(String key, String trueWord, String falseWord) throws UnreadableRecordException {
    String value = get(key);
    if (!value.equals(trueWord) && !value.equals(falseWord)) {
      throw invalidValue(key, "which is neither " + trueWord + " nor " + falseWord);
    }
    return value.equals(trueWord);
  }

  /** Returns an exception that quotes the invalid value, followed by the reason. */
  public UnreadableRecordException invalidValue(String key, String reason) {
    return new UnreadableRecordException(
        "line '"
            + line.word()
            + "' has "
            + key
            + "="
            + Line.shorten(String.valueOf(line.values().get(key)))
            + ", "
            + reason);
  }

  private long number(String key, String digits, long min, long max, String reason)
      throws UnreadableRecordException {
    try {
      long number = Long.parseLong(digits);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Fall through to the exception below.
    }
    throw invalidValue(key, reason);
  }
}
