package io.primacy.election.atomix;

import static io.primacy.election.atomix.Segments.HEAD;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The last entry of a log, of which a part did not reach the disk before the power failed. It was
 * never synced, and so never acknowledged.
 *
 * @param from where it begins in the file
 * @param to where its remains end
 */
record TornEntry(Path file, long index, int from, int to) {

  private static final Logger LOG = System.getLogger(TornEntry.class.getName());
  private static final int SECTOR = 512;

  /**
   * Whether an unreadable entry is torn rather than damaged. It was written over zeros, so one of
   * its sectors must still be zero, and no later entry may follow.
   *
   * @param term that of the entry before it
   */
  static boolean isAt(ByteBuffer segment, int at, long term) {
    int length = segment.getInt(at);
    if (length < 0
        || length > Math.min(AtomixSettings.LARGEST_ENTRY, segment.limit() - at - HEAD)) {
      return false;
    }
    int used = Segments.used(segment);
    OptionalInt next =
        IntStream.range(at + 1, used).filter(i -> Segments.hasEntryAt(segment, i)).findFirst();
    if (next.isPresent()) {
      // Earlier releases erased only the first 160 kB of the entries that a new leader replaced.
      return segment.getLong(at) == 0 && Segments.entryAt(segment, next.getAsInt()).term() < term;
    }
    int end = at + HEAD + length;
    int second = nextSector(at);
    if (used > end && isZeroToNextSector(segment, at)) {
      return true; // Its length is lost.
    }
    return IntStream.iterate(second, i -> i < end, TornEntry::nextSector)
            .anyMatch(i -> isZeroToNextSector(segment, i))
        && !isWholeButForLength(segment, at);
  }

  private static int nextSector(int at) {
    return (at / SECTOR + 1) * SECTOR;
  }

  private static boolean isZeroToNextSector(ByteBuffer segment, int at) {
    return Segments.used(segment.slice(at, Math.min(nextSector(at), segment.limit()) - at)) == 0;
  }

  /** Whether the checksum of an entry fits some length, whatever length is stored. */
  private static boolean isWholeButForLength(ByteBuffer segment, int at) {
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
    try (FileChannel segment = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Segments.erase(segment, from, to);
    }
  }
}
