package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A marker that stands in for a record while elections move to another store. In the new store, a
 * <em>placeholder</em> reserves the key and counts as an absent record. In the old store, a
 * <em>forwarding mark</em> replaces the record and holds its last content.
 *
 * <p>Releases that do not support moves find both markers unreadable, and therefore do not lead.
 * Their error quotes the marker's first line, which is worded as a warning to operators.
 *
 * @param forwards whether this is a forwarding mark
 * @param placeholder the random id of this placeholder or, in a forwarding mark, of the placeholder
 *     that the content will replace; empty if there is nothing to copy
 * @param content the last content of the record in the old store
 */
@SuppressWarnings("ArrayRecordComponent") // Marks are not compared.
public record MoveMark(boolean forwards, String placeholder, byte[] content) {

  /** The largest record that fits into a forwarding mark, leaving 100 bytes for the header. */
  public static final int MAX_CONTENT_BYTES = StoredRecord.MAX_BYTES - 100;

  private static final String MOVED = "MOVED TO ANOTHER STORE: DO NOT REPAIR";
  private static final String RESERVED = "MOVING INTO THIS STORE: DO NOT REPAIR";
  private static final Pattern HEADER =
      Pattern.compile("(" + MOVED + "|" + RESERVED + ")\nplaceholder=(\\p{XDigit}{0,16})\n");

  public static MoveMark placeholder(String id) {
    return new MoveMark(/* forwards= */ false, id, new byte[0]);
  }

  public static MoveMark forwarding(String placeholder, byte[] content) {
    return new MoveMark(/* forwards= */ true, placeholder, content);
  }

  /** Parses a stored record as a mark. Returns empty if the record is ordinary or absent. */
  public static Optional<MoveMark> parse(Optional<StoredRecord> stored) {
    // This runs for every response of the store, so rule out ordinary records cheaply: both marks
    // begin with 'M'.
    if (stored.isEmpty() || stored.get().value().length == 0 || stored.get().value()[0] != 'M') {
      return Optional.empty();
    }
    // ISO 8859-1 maps each byte to one character, so any content survives the round trip.
    String text = new String(stored.get().value(), ISO_8859_1);
    Matcher head = HEADER.matcher(text);
    if (!head.lookingAt()) {
      return Optional.empty();
    }
    byte[] content = text.substring(head.end()).getBytes(ISO_8859_1);
    return Optional.of(new MoveMark(head.group(1).equals(MOVED), head.group(2), content));
  }

  public static Optional<MoveMark> forwardingIn(Optional<StoredRecord> stored) {
    return parse(stored).filter(MoveMark::forwards);
  }

  public static Optional<MoveMark> placeholderIn(Optional<StoredRecord> stored) {
    return parse(stored).filter(mark -> !mark.forwards);
  }

  /** Returns the given record, or empty if it is a mark. */
  public static Optional<StoredRecord> recordIn(Optional<StoredRecord> stored) {
    return parse(stored).isPresent() ? Optional.empty() : stored;
  }

  public byte[] encode() {
    String head = (forwards ? MOVED : RESERVED) + "\nplaceholder=" + placeholder + "\n";
    return (head + new String(content, ISO_8859_1)).getBytes(ISO_8859_1);
  }
}
