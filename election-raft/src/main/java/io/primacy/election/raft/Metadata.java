package io.primacy.election.raft;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jgroups.Address;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * What a voter stores besides its entries: the term, its vote in that term, and the commit index.
 *
 * <p>The file {@code metadata.raft} begins like that of JGroups-raft: commit index, term, length of
 * the vote, vote. It ends with a checksum, and has the size of one sector, which a disk writes
 * atomically.
 *
 * @param hasChecksum whether it was read from a file with a checksum
 */
record Metadata(long commitIndex, long term, @Nullable Address vote, boolean hasChecksum) {

  static final String FILE = "metadata.raft";

  /*
   * A marker file that shows that metadata.raft has a checksum. A new log has neither yet.
   * Existing logs have the marker under this name and with this text, so both must stay.
   */
  private static final String CHECKSUM_MARKER = "entries.raft.tmp";

  private static final byte[] CHECKSUM_MARKER_TEXT =
      "metadata.raft has a checksum\n".getBytes(StandardCharsets.UTF_8);

  private static final int SIZE = 512;

  private static final int CHECKSUM_OFFSET = SIZE - Integer.BYTES;
  private static final int MIN_SIZE = 2 * Long.BYTES;

  /** Returns whether the file exists and has content. */
  static boolean existsIn(Path logDirectory) {
    return logDirectory.resolve(FILE).toFile().length() >= MIN_SIZE;
  }

  /**
   * Reads the file.
   *
   * @throws io.primacy.election.spi.BackendException if it is damaged
   */
  static Metadata read(Path logDirectory) throws IOException {
    byte[] bytes =
        existsIn(logDirectory) ? DataDirectory.read(logDirectory.resolve(FILE)) : new byte[0];
    Path mark = logDirectory.resolve(CHECKSUM_MARKER);
    boolean hasChecksum =
        Files.exists(mark) && Arrays.equals(DataDirectory.read(mark), CHECKSUM_MARKER_TEXT);
    if (hasChecksum
        && (bytes.length != SIZE
            || ByteBuffer.wrap(bytes).getInt(CHECKSUM_OFFSET)
                != checksum(bytes, 0, CHECKSUM_OFFSET))) {
      throw DamagedLog.exception(
          logDirectory,
          FILE
              + " has a wrong checksum, so this voter does not know whom it voted for and must not"
              + " vote");
    }
    if (bytes.length == 0) {
      return new Metadata(0, 0, null, /* hasChecksum= */ false);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Metadata(in.getLong(), in.getLong(), readVote(in), hasChecksum);
  }

  /** Writes the whole file at once. */
  void write(RandomAccessFile file) throws IOException {
    ByteArrayDataOutputStream encoded =
        new ByteArrayDataOutputStream(64, /* grow_exponentially= */ true);
    Util.writeAddress(vote, encoded);
    ByteBuffer out = ByteBuffer.allocate(SIZE);
    out.putLong(commitIndex).putLong(term);
    out.putInt(encoded.position()).put(encoded.buffer(), 0, encoded.position());
    out.putInt(CHECKSUM_OFFSET, checksum(out.array(), 0, CHECKSUM_OFFSET));
    file.seek(0);
    file.write(out.array());
  }

  /** Records on disk that the file has a checksum from now on. */
  static void markChecksum(Path logDirectory) throws IOException {
    DataDirectory.replace(logDirectory, CHECKSUM_MARKER, CHECKSUM_MARKER_TEXT);
  }

  static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /* An incomplete vote counts as none, as in JGroups-raft. */
  private static @Nullable Address readVote(ByteBuffer in) throws IOException {
    int length = in.remaining() < Integer.BYTES ? 0 : in.getInt();
    if (length <= 0 || length > in.remaining()) {
      return null;
    }
    try {
      byte[] encoded = new byte[length];
      in.get(encoded);
      return Util.readAddress(new ByteArrayDataInputStream(encoded));
    } catch (ClassNotFoundException e) {
      throw new IOException("The vote in " + FILE + " has an unknown type", e);
    }
  }
}
