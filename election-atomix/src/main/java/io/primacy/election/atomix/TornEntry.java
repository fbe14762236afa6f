package io.primacy.election.atomix;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The last entry of a log, whose end did not reach the disk before the power failed. It was never
 * synced, and so never acknowledged.
 *
 * @param from where it begins in the file
 * @param to where it would have ended
 */
record TornEntry(Path file, long index, int from, int to) {

  private static final Logger LOG = System.getLogger(TornEntry.class.getName());
  private static final int HEAD = 2 * Integer.BYTES; // Length and checksum.
  private static final int SECTOR = 512;

  /**
   * Whether an unreadable entry is torn rather than damaged. A segment begins as zeros, so its last
   * sector and everything after it must still be zero.
   */
  static boolean isAt(ByteBuffer segment, int at) {
    int length = segment.getInt(at);
    if (length <= 0
        || length > Math.min(AtomixSettings.LARGEST_ENTRY, segment.limit() - at - HEAD)) {
      return false;
    }
    int lastSector = (at + HEAD + length - 1) / SECTOR * SECTOR;
    return IntStream.range(lastSector, segment.limit()).allMatch(i -> segment.get(i) == 0)
        && !isWholeButForLength(segment, at);
  }

  /** Whether the checksum of an entry fits some length, whatever length is stored. */
  static boolean isWholeButForLength(ByteBuffer segment, int at) {
    int checksum = segment.getInt(at + Integer.BYTES);
    int end = Math.min(segment.limit(), at + HEAD + AtomixSettings.LARGEST_ENTRY);
    CRC32 crc = new CRC32();
    for (int i = at + HEAD; i < end && checksum != 0; i++) {
      crc.update(segment.get(i));
      if ((int) crc.getValue() == checksum) {
        return true;
      }
    }
    return false;
  }

  /** Erases it, because its remains would look like damage after a shorter entry. */
  void erase() throws IOException {
    LOG.log(
        Level.WARNING,
        "The log in "
            + file.getParent()
            + " ends in the middle of entry "
            + index
            + ", which was being written when the voter stopped. It is dropped.");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rwd")) {
      // The head goes last, so that the entry is still recognized if this is interrupted too.
      out.seek(from + HEAD);
      out.write(new byte[to - from - HEAD]);
      out.seek(from);
      out.write(new byte[HEAD]);
    }
  }
}
