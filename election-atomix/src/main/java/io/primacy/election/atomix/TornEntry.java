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
 * The last entry of a voter's log, if it was only partly written when the power failed. It was
 * never synced, and so never acknowledged, which makes it safe to drop.
 *
 * @param from the file offset at which the entry begins
 * @param to the offset at which its written bytes end
 */
record TornEntry(Path file, long index, int from, int to) {

  private static final Logger LOG = System.getLogger(TornEntry.class.getName());
  private static final int SECTOR = 512;

  /**
   * Returns whether an unreadable entry is torn rather than damaged. A torn entry was written over
   * zeros, so one of its sectors must still be zero, and no later entry may follow.
   *
   * @param term the term of the preceding entry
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
      // Earlier releases erased only the first 160 kB of the entries that a new leader replaced, so
      // an entry of an older term after a zeroed header is only a leftover.
      return segment.getLong(at) == 0 && Segments.entryAt(segment, next.getAsInt()).term() < term;
    }
    int end = at + HEAD + length;
    int second = nextSector(at);
    if (used > end && isZeroToNextSector(segment, at)) {
      return true; // The sector with the entry's length was never written.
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

  /** Returns whether the checksum matches at some length, so that only the length is damaged. */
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

  /** Erases the entry, whose remains would look like damage once a shorter entry overwrites it. */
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
