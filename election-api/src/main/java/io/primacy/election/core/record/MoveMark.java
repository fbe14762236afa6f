package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a move stores in the place of a record: a placeholder in the new store, which counts as no
 * record, or a forwarding mark in the old one. Releases that know no moves cannot read either, so
 * they do not lead with it, and their error quotes the first line.
 *
 * @param forwards whether this is a forwarding mark
 * @param placeholder the random id of this placeholder, or of the one that the content is to
 *     replace; empty if there is nothing to copy
 * @param content the last content of the record in the old store
 */
@SuppressWarnings("ArrayRecordComponent") // Marks are not compared.
public record MoveMark(boolean forwards, String placeholder, byte[] content) {

  /** The largest record that fits into a forwarding mark. */
  public static final int LARGEST_CONTENT = StoredRecord.MAX_BYTES - 100;

  private static final String MOVED = "MOVED TO ANOTHER STORE: DO NOT REPAIR";
  private static final String RESERVED = "MOVING INTO THIS STORE: DO NOT REPAIR";
  private static final Pattern FORM =
      Pattern.compile("(" + MOVED + "|" + RESERVED + ")\nplaceholder=(\\p{XDigit}{0,16})\n");

  public static MoveMark placeholder(String id) {
    return new MoveMark(false, id, new byte[0]);
  }

  public static MoveMark forwarding(String placeholder, byte[] content) {
    return new MoveMark(true, placeholder, content);
  }

  /** The mark that is stored there; empty if it is an ordinary record, or none. */
  public static Optional<MoveMark> in(Optional<StoredRecord> found) {
    // Every answer of the store passes here, and the first byte rules out all ordinary records.
    if (found.isEmpty() || found.get().value().length == 0 || found.get().value()[0] != 'M') {
      return Optional.empty();
    }
    String text = new String(found.get().value(), ISO_8859_1);
    Matcher head = FORM.matcher(text);
    if (!head.lookingAt()) {
      return Optional.empty();
    }
    byte[] content = text.substring(head.end()).getBytes(ISO_8859_1);
    return Optional.of(new MoveMark(head.group(1).equals(MOVED), head.group(2), content));
  }

  public static Optional<MoveMark> forwardingIn(Optional<StoredRecord> found) {
    return in(found).filter(MoveMark::forwards);
  }

  public static Optional<MoveMark> placeholderIn(Optional<StoredRecord> found) {
    return in(found).filter(mark -> !mark.forwards);
  }

  /** The record that is stored there, unless it is a mark. */
  public static Optional<StoredRecord> recordIn(Optional<StoredRecord> found) {
    return in(found).isPresent() ? Optional.empty() : found;
  }

  public byte[] encode() {
    String head = (forwards ? MOVED : RESERVED) + "\nplaceholder=" + placeholder + "\n";
    return (head + new String(content, ISO_8859_1)).getBytes(ISO_8859_1);
  }
}
