package io.primacy.election.atomix;

import static io.primacy.election.atomix.Segments.HEADER_BYTES;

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
  private static final int SECTOR_BYTES = 512;

  /**
   * Returns whether an unreadable entry is torn rather than damaged. A torn entry was written over
   * zeros, so one of its sectors must still be zero, and no later entry may follow.
   *
   * @param term the term of the preceding entry
   */
  static boolean isAt(ByteBuffer segment, int offset, long term) {
    int length = segment.getInt(offset);
    if (length < 0
        || length
            > Math.min(AtomixSettings.MAX_ENTRY_BYTES, segment.limit() - offset - HEADER_BYTES)) {
      return false;
    }
    int used = Segments.usedLength(segment);
    OptionalInt next =
        IntStream.range(offset + 1, used).filter(i -> Segments.hasEntryAt(segment, i)).findFirst();
    if (next.isPresent()) {
      // Previews 1 to 4 erased only the first 160 kB of the entries that a new leader replaced. In
      // their logs, an entry of an older term after a zeroed header is only a leftover.
      return segment.getLong(offset) == 0
          && Segments.entryAt(segment, next.getAsInt()).term() < term;
    }
    int end = offset + HEADER_BYTES + length;
    int secondSector = nextSector(offset);
    if (used > end && isZeroToNextSector(segment, offset)) {
      return true; // The sector with the entry's length was never written.
    }
    return IntStream.iterate(secondSector, i -> i < end, TornEntry::nextSector)
            .anyMatch(i -> isZeroToNextSector(segment, i))
        && !isWholeButForLength(segment, offset);
  }

  private static int nextSector(int offset) {
    return (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
  }

  private static boolean isZeroToNextSector(ByteBuffer segment, int offset) {
    return Segments.usedLength(
            segment.slice(offset, Math.min(nextSector(offset), segment.limit()) - offset))
        == 0;
  }

  /** Returns whether the checksum matches at some length, so that only the length is damaged. */
  private static boolean isWholeButForLength(ByteBuffer segment, int offset) {
    int checksum = segment.getInt(offset + Integer.BYTES);
    int end = Math.min(segment.limit(), offset + HEADER_BYTES + AtomixSettings.MAX_ENTRY_BYTES);
    CRC32 crc = new CRC32();
    for (int i = offset + HEADER_BYTES; i < end && checksum != 0; i++) {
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
