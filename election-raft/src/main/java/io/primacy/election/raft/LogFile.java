package io.primacy.election.raft;

import io.primacy.election.internal.text.Plural;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jgroups.protocols.raft.LogEntry;

/**
 * Encodes and decodes log entries in the file format of JGroups-raft, and checks and recovers a log
 * before {@link DurableLog} opens it.
 *
 * <p>An entry in {@code entries.raft} consists of the magic byte 1, its total length (int), its
 * term (long), its index (long), the "internal" flag (byte), the length of the command (int), and
 * the command.
 */
final class LogFile {

  private static final Logger LOG = System.getLogger(LogFile.class.getName());

  static final String ENTRIES = "entries.raft";
  static final int HEADER_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES + 1 + Integer.BYTES;
  private static final int SECTOR_BYTES = 512;

  private final Path directory;
  private final byte[] array;
  private final ByteBuffer bytes;
  private final Metadata metadata;
  private final int newestFormat;

  private long lastIndex;
  private long lastTerm = 1;

  private LogFile(Path directory, byte[] array, Metadata metadata, int newestFormat) {
    this.directory = directory;
    this.array = array;
    this.bytes = ByteBuffer.wrap(array);
    this.metadata = metadata;
    this.newestFormat = newestFormat;
  }

  /**
   * Makes a log ready to be opened: checks it, and drops an incomplete entry at its end. Such an
   * entry was never acknowledged, because entries are acknowledged only after they are written.
   *
   * @param newestFormat the newest {@linkplain Formats format} that this voter reads
   * @throws BackendException if the log is damaged in another way, or a newer release has written a
   *     part of it; nothing is changed in that case
   */
  static void recover(Path directory, int newestFormat) {
    Path entries = directory.resolve(ENTRIES);
    boolean isNew = !Metadata.existsIn(directory) && entries.toFile().length() == 0;
    if (isNew && !Admission.load(directory).isAdmitted()) {
      return;
    }
    try {
      if (!Files.exists(entries) || !Metadata.existsIn(directory)) {
        throw DamagedLog.exception(
            directory, ENTRIES + " or " + Metadata.FILE + " is missing or too short");
      }
      Metadata metadata = Metadata.read(directory);
      requireKnownSnapshot(directory, newestFormat);
      new LogFile(directory, DataDirectory.read(entries), metadata, newestFormat).recover();
    } catch (IOException e) {
      throw new BackendException(
          "The log in "
              + directory
              + " cannot be read: "
              + e
              + ". Check the disk, and that this user may read and write the log.",
          e);
    }
  }

  static void writeEntry(ByteBuffer out, long index, LogEntry entry) {
    out.put((byte) 1).putInt(HEADER_BYTES + entry.length()).putLong(entry.term()).putLong(index);
    out.put((byte) (entry.internal() ? 1 : 0)).putInt(entry.length());
    if (entry.length() > 0) {
      out.put(entry.command(), entry.offset(), entry.length());
    }
  }

  static LogEntry readEntry(ByteBuffer in) {
    long term = in.getLong(1 + Integer.BYTES);
    boolean internal = in.get(HEADER_BYTES - Integer.BYTES - 1) == 1;
    byte[] command = new byte[in.limit() - HEADER_BYTES];
    in.position(HEADER_BYTES).get(command);
    return new LogEntry(term, command).internal(internal);
  }

  /** Returns whether an entry begins at a position, in a log that was checked. */
  static boolean hasEntryAt(ByteBuffer log, int position) {
    return log.limit() - position >= HEADER_BYTES && log.get(position) == 1;
  }

  static int entryLengthAt(ByteBuffer log, int position) {
    return log.getInt(position + 1);
  }

  static long indexAt(ByteBuffer log, int position) {
    return log.getLong(position + 1 + Integer.BYTES + Long.BYTES);
  }

  private static void requireKnownSnapshot(Path directory, int newestFormat) throws IOException {
    byte[] snapshot = SnapshotFile.read(directory);
    if (snapshot != null) {
      int format = SnapshotFile.format(ByteBuffer.wrap(snapshot));
      if (!Formats.isKnown(format, newestFormat)) {
        throw new BackendException(
            Formats.unknownFormatMessage("The snapshot in " + directory, format));
      }
    }
  }

  private void recover() throws IOException {
    int position = 0;
    while (isIntactAt(position)) {
      lastIndex = indexAt(bytes, position);
      LogEntry entry = readEntry(bytes.slice(position, entryLengthAt(bytes, position)));
      requireKnownFormat(entry);
      requirePlausibleHeader(entry);
      position += entryLengthAt(bytes, position);
    }
    long commitIndex = metadata.commitIndex();
    if (lastIndex < commitIndex) {
      throw DamagedLog.exception(
          directory,
          "entry "
              + (lastIndex + 1)
              + " cannot be read, and "
              + Plural.of(commitIndex, "was", "were")
              + " committed");
    }
    if (!isZero(position, bytes.limit())) {
      requireNoIntactEntryAfter(position);
      if (metadata.hasChecksum() && !isTornAt(position)) {
        throw DamagedLog.exception(
            directory, "entry " + (lastIndex + 1) + " was written completely, but cannot be read");
      }
      truncate(position);
    }
  }

  private boolean isIntactAt(int position) {
    if (!hasEntryAt(bytes, position) || entryLengthAt(bytes, position) > bytes.limit() - position) {
      return false;
    }
    int length = bytes.getInt(position + HEADER_BYTES - Integer.BYTES);
    boolean indexFollows = lastIndex == 0 || indexAt(bytes, position) == lastIndex + 1;
    boolean headerValid =
        length >= 0
            && entryLengthAt(bytes, position) == HEADER_BYTES + length
            && indexAt(bytes, position) > 0
            && indexFollows;
    return headerValid
        && (length == 0 || Command.hasValidChecksum(array, position + HEADER_BYTES, length));
  }

  /*
   * Rejects an entry in an unknown format. This applies to uncommitted entries too, because this
   * voter may have acknowledged them.
   */
  private void requireKnownFormat(LogEntry entry) {
    int format = Command.format(entry);
    if (!Formats.isKnown(format, newestFormat)) {
      throw new BackendException(
          Formats.unknownFormatMessage(
              "Entry " + lastIndex + " of the log in " + directory, format));
    }
  }

  /*
   * Checks the header for damage, because the checksum covers only the command. Terms never
   * decrease within a log, and never exceed the stored term, which a voter writes first. Internal
   * entries cannot occur, because they change the membership, which is fixed.
   */
  private void requirePlausibleHeader(LogEntry entry) {
    if (entry.term() < lastTerm || (metadata.hasChecksum() && entry.term() > metadata.term())) {
      throw DamagedLog.exception(
          directory, "entry " + lastIndex + " has the impossible term " + entry.term());
    }
    if (entry.internal()) {
      throw DamagedLog.exception(directory, "entry " + lastIndex + " has an impossible type");
    }
    // An empty entry is a snapshot's placeholder. Its term is ignored, because after a crash it is
    // only an estimate.
    if (entry.length() > 0) {
      lastTerm = entry.term();
    }
  }

  /*
   * Checks that no intact entry follows the unreadable one. Only then is it a torn write at the
   * end of the log rather than corruption.
   */
  private void requireNoIntactEntryAfter(int position) {
    for (int next = position + 1; next < bytes.limit() - HEADER_BYTES; next++) {
      int length = bytes.getInt(next + HEADER_BYTES - Integer.BYTES);
      boolean looksLikeEntry =
          bytes.get(next) == 1
              && length > 0
              && entryLengthAt(bytes, next) == HEADER_BYTES + length
              && indexAt(bytes, next) > lastIndex + 1
              && entryLengthAt(bytes, next) <= bytes.limit() - next;
      if (looksLikeEntry && Command.hasValidChecksum(array, next + HEADER_BYTES, length)) {
        throw DamagedLog.exception(
            directory,
            "entry "
                + (lastIndex + 1)
                + " cannot be read, but "
                + indexAt(bytes, next)
                + " follows");
      }
    }
  }

  /*
   * Returns whether an unreadable entry is a torn write. Entries overwrite preallocated zeros, so
   * an interrupted write leaves a short file, zeros up to the end, or a sector of zeros. Any other
   * unreadable entry may have been acknowledged before it was damaged.
   */
  private boolean isTornAt(int position) {
    if (bytes.limit() - position <= HEADER_BYTES) {
      return true;
    }
    int length = bytes.getInt(position + HEADER_BYTES - Integer.BYTES);
    boolean hasLength = length > 0 && entryLengthAt(bytes, position) == HEADER_BYTES + length;
    // If the length is unusable, only the command's first byte is checked, which is never zero in a
    // complete entry.
    long end = (long) position + HEADER_BYTES + (hasLength ? length : 1);
    if (end > bytes.limit() || isZero((int) end - 1, bytes.limit())) {
      return true;
    }
    for (int sector = position - position % SECTOR_BYTES; sector < end; sector += SECTOR_BYTES) {
      if (isZero(Math.max(position, sector), Math.min(sector + SECTOR_BYTES, bytes.limit()))) {
        return true;
      }
    }
    return false;
  }

  private void truncate(int position) throws IOException {
    LOG.log(
        Level.WARNING,
        "The log in "
            + directory
            + " ends in the middle of entry "
            + (lastIndex + 1)
            + ", which was being written when the process ended. It is dropped.");
    try (FileChannel file =
        FileChannel.open(directory.resolve(ENTRIES), StandardOpenOption.WRITE)) {
      file.truncate(position);
      file.force(/* metaData= */ true);
    }
  }

  private boolean isZero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}
