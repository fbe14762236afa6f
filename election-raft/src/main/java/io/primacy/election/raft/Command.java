package io.primacy.election.raft;

import io.primacy.election.Names;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jgroups.protocols.raft.LogEntry;

/**
 * The command in a log entry: a conditional write, or a barrier, which changes nothing.
 *
 * <p>Encoded as: {@linkplain Formats format}, kind, request id, expected version, author, path,
 * value, and a CRC32C of all bytes before it.
 *
 * @param author the name in the client's certificate; empty without a certificate
 */
@SuppressWarnings("ArrayRecordComponent") // The value is opaque and never modified.
record Command(Kind kind, RequestId id, String author, String path, long expected, byte[] value) {

  private static final int CHECKSUM_BYTES = Integer.BYTES;
  private static final byte[] EMPTY_VALUE = new byte[0];

  /** The kind of a command, encoded as a letter. */
  enum Kind {
    /**
     * Changes nothing. When it is applied, everything that was committed before it is applied too.
     */
    BARRIER('b'),
    WRITE('w');

    private final char letter;

    Kind(char letter) {
      this.letter = letter;
    }
  }

  /** Returns whether a path consists of a valid namespace, kind and name. */
  static boolean isPath(String path) {
    String[] parts = path.split("/", -1);
    return parts.length == 3 && Arrays.stream(parts).allMatch(Names::isValid);
  }

  static Command barrier(RequestId id) {
    return new Command(Kind.BARRIER, id, "", "", 0, EMPTY_VALUE);
  }

  static Command write(RequestId id, String path, long expected, byte[] value) {
    return new Command(Kind.WRITE, id, "", path, expected, value);
  }

  Command withAuthor(String writer) {
    return new Command(kind, id, writer, path, expected, value);
  }

  /** Returns the number of encoded bytes. */
  int length() {
    int stringBytes = bytes(author).length + bytes(path).length + 2 * Short.BYTES;
    // The format and the kind take a byte each; the request id and the expected version, three
    // longs.
    return 2 + 3 * Long.BYTES + stringBytes + value.length + CHECKSUM_BYTES;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Encodes this command in a format that this release knows. */
  byte[] encode(int format) {
    byte[] authorBytes = bytes(author);
    byte[] pathBytes = bytes(path);
    int length = length();
    ByteBuffer out = ByteBuffer.allocate(length);
    out.put((byte) format).put((byte) kind.letter).putLong(id.client()).putLong(id.sequence());
    out.putLong(expected).putShort((short) authorBytes.length).put(authorBytes);
    out.putShort((short) pathBytes.length).put(pathBytes).put(value);
    out.putInt(checksum(out.array(), 0, length - CHECKSUM_BYTES));
    return out.array();
  }

  /**
   * Returns a command's format, even if this release does not know it; the oldest if the bytes are
   * damaged.
   */
  static int format(byte[] bytes, int offset, int length) {
    return hasValidChecksum(bytes, offset, length) ? bytes[offset] : Formats.OLDEST;
  }

  /** Returns the format of a log entry's command; the oldest if it has none. */
  static int format(LogEntry entry) {
    return entry.internal()
        ? Formats.OLDEST
        : format(entry.command(), entry.offset(), entry.length());
  }

  /**
   * Reads what {@link #encode} wrote, in a format that this release knows.
   *
   * @throws IllegalArgumentException if the bytes are damaged
   */
  static Command decode(byte[] bytes, int offset, int length) {
    if (!hasValidChecksum(bytes, offset, length)) {
      throw new IllegalArgumentException("A command of " + length + " bytes is damaged");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length - CHECKSUM_BYTES);
    try {
      byte format = in.get();
      byte kind = in.get();
      boolean write = kind == Kind.WRITE.letter;
      if (!write && kind != Kind.BARRIER.letter) {
        throw new IllegalArgumentException(
            "A command has kind " + kind + ", which does not exist in format " + format);
      }
      RequestId id = new RequestId(in.getLong(), in.getLong());
      long expected = in.getLong();
      String author = readString(in);
      String path = readString(in);
      byte[] value = new byte[in.remaining()];
      in.get(value);
      return new Command(write ? Kind.WRITE : Kind.BARRIER, id, author, path, expected, value);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("A command of " + length + " bytes is too short", e);
    }
  }

  private static String readString(ByteBuffer in) {
    byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Returns whether the checksum matches. */
  static boolean hasValidChecksum(byte[] bytes, int offset, int length) {
    return length > CHECKSUM_BYTES
        && ByteBuffer.wrap(bytes, offset, length).getInt(offset + length - CHECKSUM_BYTES)
            == checksum(bytes, offset, length - CHECKSUM_BYTES);
  }

  private static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /**
   * Identifies a request, so that it is applied once even if it arrives twice.
   *
   * @param client a random number that each run of a client chooses
   * @param sequence the number of the request
   */
  record RequestId(long client, long sequence) {}

  /**
   * The result of a command.
   *
   * @param id the request
   * @param path the path of the record; empty for a barrier
   * @param version the new version; 0 if nothing was written
   * @param current the existing record, if its version was not the expected one
   * @param counter the highest version of any record when the command was applied
   */
  record WriteResult(
      RequestId id, String path, long version, Optional<StoredRecord> current, long counter) {

    boolean changed() {
      return version != 0;
    }
  }
}
