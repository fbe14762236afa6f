package io.primacy.election.zookeeper;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The paths and the content of records in ZooKeeper. A record is the znode {@code
 * <root>/<namespace>/<kind>/<name>}. Its only child is its <i>mark</i>, a randomly named znode by
 * which a {@link ConditionalWrite} detects that the record was deleted and recreated.
 */
record Layout(String root, String namespace) {

  String recordPath(RecordKey key) {
    // The path is interned to save memory, because several maps use it as a key.
    return child(child(namespacePath(), key.kind()), key.name()).intern();
  }

  /** Returns the path of the znode that contains all records of this namespace. */
  String namespacePath() {
    return child(root, namespace);
  }

  static String markPath(String record, long markId) {
    return child(record, HexFormat.of().toHexDigits(markId));
  }

  /** Returns the parent of a path below the root. */
  static String parent(String path) {
    int slash = path.lastIndexOf('/');
    return slash == 0 ? "/" : path.substring(0, slash);
  }

  static String child(String parent, String name) {
    return parent.equals("/") ? "/" + name : parent + "/" + name;
  }

  /**
   * The content of a record's znode: a line {@code #id=<16 hex digits>} with the id of its mark,
   * then the value.
   */
  static final class Content {

    /** No mark has this id. A write that finds no mark creates one first. */
    private static final long NO_MARK = 0;

    private static final byte[] HEADER_PREFIX = "#id=".getBytes(StandardCharsets.US_ASCII);
    private static final int ID_DIGITS = 16;
    private static final int HEADER_LENGTH = HEADER_PREFIX.length + ID_DIGITS + 1;

    /** The maximum size of a record's znode, including the header line. */
    static final int MAX_ZNODE_BYTES = HEADER_LENGTH + StoredRecord.MAX_BYTES;

    private final long markId;
    private final byte[] value;

    Content(long markId, byte[] value) {
      this.markId = markId;
      this.value = value;
    }

    long markId() {
      return markId;
    }

    byte[] value() {
      return value;
    }

    byte[] encode() {
      String line = "#id=" + HexFormat.of().toHexDigits(markId) + "\n";
      byte[] data =
          Arrays.copyOf(line.getBytes(StandardCharsets.US_ASCII), HEADER_LENGTH + value.length);
      System.arraycopy(value, 0, data, HEADER_LENGTH, value.length);
      return data;
    }

    /**
     * Returns a placeholder for a znode that is too large to read. The placeholder exceeds the
     * record size limit too, so whoever parses the record rejects it.
     */
    static Content oversizedPlaceholder(int length) {
      byte[] value = new byte[StoredRecord.MAX_BYTES + 1];
      Arrays.fill(value, (byte) '\n');
      byte[] text =
          ("This record has "
                  + length
                  + " bytes, which Primacy did not read. If you need them, copy them with zkCli.sh"
                  + " and a higher jute.maxbuffer before you replace the record.")
              .getBytes(StandardCharsets.US_ASCII);
      System.arraycopy(text, 0, value, 0, text.length);
      return new Content(NO_MARK, value);
    }

    /**
     * Decodes the content of a znode. Content that this backend did not write becomes the value as
     * it is: the reader of the record reports the problem, and a write can replace it.
     */
    static Content decode(byte[] data) {
      if (data.length < HEADER_LENGTH
          || !Arrays.equals(data, 0, HEADER_PREFIX.length, HEADER_PREFIX, 0, HEADER_PREFIX.length)
          || data[HEADER_LENGTH - 1] != '\n') {
        return new Content(NO_MARK, data);
      }
      for (int i = HEADER_PREFIX.length; i < HEADER_LENGTH - 1; i++) {
        if ("0123456789abcdef".indexOf(data[i]) < 0) {
          return new Content(NO_MARK, data);
        }
      }
      String digits = new String(data, HEADER_PREFIX.length, ID_DIGITS, StandardCharsets.US_ASCII);
      long markId = HexFormat.fromHexDigitsToLong(digits);
      return new Content(markId, Arrays.copyOfRange(data, HEADER_LENGTH, data.length));
    }
  }
}
