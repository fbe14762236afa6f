package io.primacy.election.core.record;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One line of a stored record: a word and named values, for example {@code candidate node=n1
 * priority=10}.
 *
 * <p>Records are text, so that people can read them with the store's own tools. Characters that
 * would break a line are percent-encoded.
 */
public record Line(String word, Map<String, String> values) {

  /** The first line of every record. All releases that can work together write the same format. */
  public static final String FORMAT = "primacy/1";

  /** Written instead of a name if there is none. */
  static final String NO_NAME = "-";

  /**
   * The upper limit for counters. Normal counting never reaches it, and adding to it does not
   * overflow.
   */
  public static final long MAX_COUNT = 1L << 62;

  /**
   * The longest duration in a record: one day, which cannot overflow when converted to nanoseconds.
   */
  public static final long MAX_MILLIS = 86_400_000;

  static final String MILLIS_SUFFIX = "ms";
  private static final String UNESCAPED_PUNCTUATION = "._-:/+@";

  public Line {
    // Sharing the empty map saves memory: a record that Primacy did not write can have thousands of
    // lines without values.
    values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /** Writes the lines of a record. */
  public static final class Writer {

    private static final int INITIAL_CAPACITY = 512;

    private final StringBuilder text = new StringBuilder(INITIAL_CAPACITY).append(FORMAT);

    public Writer line(String word) {
      text.append('\n').append(word);
      return this;
    }

    public Writer put(String key, String value) {
      escape(value, appendKey(key));
      return this;
    }

    private StringBuilder appendKey(String key) {
      escape(key, text.append(' '));
      return text.append('=');
    }

    public Writer put(String key, long number) {
      appendKey(key).append(number);
      return this;
    }

    public Writer putMillis(String key, long millis) {
      appendKey(key).append(millis).append(MILLIS_SUFFIX);
      return this;
    }

    Writer putName(String key, Optional<String> name) {
      return put(key, name.orElse(NO_NAME));
    }

    public Writer putAll(Map<String, String> values) {
      values.forEach(this::put);
      return this;
    }

    public byte[] toBytes() {
      return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Parses a record that any release has written. */
  public static List<Line> decode(byte[] bytes) throws UnreadableRecordException {
    if (bytes.length > StoredRecord.MAX_BYTES) {
      throw new UnreadableRecordException(
          "it has more than " + StoredRecord.MAX_BYTES + " bytes, the most that a store accepts");
    }
    String[] texts = decodeUtf8(bytes).split("\n", -1);
    if (!texts[0].equals(FORMAT)) {
      throw new UnreadableRecordException(
          "it begins with '" + shorten(texts[0]) + "' instead of '" + FORMAT + "'");
    }
    List<Line> lines = new ArrayList<>();
    for (int i = 1; i < texts.length; i++) {
      if (!texts[i].isBlank()) {
        lines.add(parse(texts[i]));
      }
    }
    return lines;
  }

  static Line parse(String text) throws UnreadableRecordException {
    String[] parts = text.strip().split(" ", -1); // A one-character split compiles no regex.
    if (parts.length == 1) {
      return new Line(parts[0], Map.of());
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 1; i < parts.length; i++) {
      if (parts[i].isEmpty()) {
        continue; // Consecutive spaces.
      }
      int equals = parts[i].indexOf('=');
      if (equals < 0) {
        throw new UnreadableRecordException("'" + shorten(parts[i]) + "' has no value");
      }
      values.put(unescape(parts[i].substring(0, equals)), unescape(parts[i].substring(equals + 1)));
    }
    return new Line(parts[0], values);
  }

  /** Rejects this line if an earlier line with the same word has already been decoded. */
  void rejectDuplicate(Optional<?> earlier) throws UnreadableRecordException {
    if (earlier.isPresent()) {
      throw new UnreadableRecordException("it has two lines '" + word + "'");
    }
  }

  private static String decodeUtf8(byte[] bytes) throws UnreadableRecordException {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      throw new UnreadableRecordException("it is not UTF-8 text");
    }
  }

  private static void escape(String value, StringBuilder text) {
    int plain = 0; // The length of the prefix that needs no escaping.
    while (plain < value.length() && isPlain(value.charAt(plain))) {
      plain++;
    }
    if (plain == value.length()) {
      text.append(value);
      return;
    }
    for (byte b : value.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      if (isPlain(c)) {
        text.append(c);
      } else {
        text.append('%')
            .append(Character.forDigit(c >> 4, 16))
            .append(Character.forDigit(c & 15, 16));
      }
    }
  }

  private static boolean isPlain(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= '0' && c <= '9')
        || (c >= 'A' && c <= 'Z')
        || UNESCAPED_PUNCTUATION.indexOf(c) >= 0;
  }

  private static String unescape(String text) throws UnreadableRecordException {
    if (text.indexOf('%') < 0) {
      return text;
    }
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = 0; // The number of bytes decoded so far, in place.
    for (int i = 0; i < bytes.length; i++) {
      byte next = bytes[i];
      if (next == '%') {
        boolean complete = i + 2 < bytes.length;
        int high = complete ? Character.digit(bytes[i + 1], 16) : -1;
        int low = complete ? Character.digit(bytes[i + 2], 16) : -1;
        if (high < 0 || low < 0) {
          throw new UnreadableRecordException("'" + shorten(text) + "' has an invalid %xx escape");
        }
        next = (byte) (high << 4 | low);
        i += 2;
      }
      bytes[length++] = next;
    }
    return decodeUtf8(Arrays.copyOf(bytes, length));
  }

  /** Shortens text for a message, and replaces line breaks and terminal control characters. */
  static String shorten(String text) {
    String start = text.length() <= 40 ? text : text.substring(0, 40) + "...";
    return start.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", "?");
  }
}
