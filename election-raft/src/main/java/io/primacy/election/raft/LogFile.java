package io.primacy.election.raft;

import io.primacy.election.internal.Plural;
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
  static final int HEADER = 1 + Integer.BYTES + 2 * Long.BYTES + 1 + Integer.BYTES;
  private static final int SECTOR = 512;

  private final Path directory;
  private final byte[] array;
  private final ByteBuffer bytes;
  private final Metadata metadata;
  private final int newest;

  private long lastIndex;
  private long lastTerm = 1;

  private LogFile(Path directory, byte[] array, Metadata metadata, int newest) {
    this.directory = directory;
    this.array = array;
    this.bytes = ByteBuffer.wrap(array);
    this.metadata = metadata;
    this.newest = newest;
  }

  /**
   * Makes a log ready to be opened: checks it, and drops an incomplete entry at its end. Such an
   * entry was never acknowledged, because entries are acknowledged only after they are written.
   *
   * @param newest the newest {@linkplain Formats format} that this voter reads
   * @throws BackendException if the log is damaged in another way, or a newer release has written a
   *     part of it; nothing is changed in that case
   */
  static void recover(Path directory, int newest) {
    Path entries = directory.resolve(ENTRIES);
    boolean isNew = !Metadata.isIn(directory) && entries.toFile().length() == 0;
    if (isNew && !Admission.in(directory).isAdmitted()) {
      return;
    }
    try {
      if (!Files.exists(entries) || !Metadata.isIn(directory)) {
        throw DamagedLog.exception(
            directory, ENTRIES + " or " + Metadata.FILE + " is missing or too short");
      }
      Metadata metadata = Metadata.read(directory);
      requireKnownSnapshot(directory, newest);
      new LogFile(directory, DataDirectory.read(entries), metadata, newest).recover();
    } catch (IOException e) {
      throw new BackendException(
          "The log in " + directory + " cannot be read: " + e + ". Check the disk.", e);
    }
  }

  /** Writes an entry. */
  static void put(ByteBuffer out, long index, LogEntry entry) {
    out.put((byte) 1).putInt(HEADER + entry.length()).putLong(entry.term()).putLong(index);
    out.put((byte) (entry.internal() ? 1 : 0)).putInt(entry.length());
    if (entry.length() > 0) {
      out.put(entry.command(), entry.offset(), entry.length());
    }
  }

  /** Reads an entry. */
  static LogEntry entry(ByteBuffer in) {
    long term = in.getLong(1 + Integer.BYTES);
    boolean internal = in.get(HEADER - Integer.BYTES - 1) == 1;
    byte[] command = new byte[in.limit() - HEADER];
    in.position(HEADER).get(command);
    return new LogEntry(term, command).internal(internal);
  }

  /** Returns whether an entry begins at a position, in a log that was checked. */
  static boolean beginsAt(ByteBuffer log, int at) {
    return log.limit() - at >= HEADER && log.get(at) == 1;
  }

  static int totalAt(ByteBuffer log, int at) {
    return log.getInt(at + 1);
  }

  static long indexAt(ByteBuffer log, int at) {
    return log.getLong(at + 1 + Integer.BYTES + Long.BYTES);
  }

  private static void requireKnownSnapshot(Path directory, int newest) throws IOException {
    byte[] snapshot = SnapshotFile.read(directory);
    if (snapshot != null) {
      int format = SnapshotFile.format(ByteBuffer.wrap(snapshot));
      if (!Formats.isKnown(format, newest)) {
        throw new BackendException(Formats.unknown("The snapshot in " + directory, format));
      }
    }
  }

  private void recover() throws IOException {
    int at = 0;
    while (isWholeAt(at)) {
      lastIndex = indexAt(bytes, at);
      LogEntry entry = entry(bytes.slice(at, totalAt(bytes, at)));
      requireKnown(entry);
      requirePossible(entry);
      at += totalAt(bytes, at);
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
    if (!isZero(at, bytes.limit())) {
      requireEndFrom(at);
      if (metadata.hasChecksum() && !isTornAt(at)) {
        throw DamagedLog.exception(
            directory, "entry " + (lastIndex + 1) + " was written completely, but cannot be read");
      }
      truncate(at);
    }
  }

  private boolean isWholeAt(int at) {
    if (!beginsAt(bytes, at) || totalAt(bytes, at) > bytes.limit() - at) {
      return false;
    }
    int length = bytes.getInt(at + HEADER - Integer.BYTES);
    boolean follows = lastIndex == 0 || indexAt(bytes, at) == lastIndex + 1;
    boolean header =
        length >= 0 && totalAt(bytes, at) == HEADER + length && indexAt(bytes, at) > 0 && follows;
    return header && (length == 0 || Command.isWhole(array, at + HEADER, length));
  }

  /*
   * Rejects an entry in an unknown format. This applies to uncommitted entries too, because this
   * voter may have acknowledged them.
   */
  private void requireKnown(LogEntry entry) {
    int format = Command.format(entry);
    if (!Formats.isKnown(format, newest)) {
      throw new BackendException(
          Formats.unknown("Entry " + lastIndex + " of the log in " + directory, format));
    }
  }

  /*
   * Checks the header for damage, because the checksum covers only the command. Terms never
   * decrease within a log, and never exceed the stored term, which a voter writes first. Internal
   * entries cannot occur, because they change the membership, which is fixed.
   */
  private void requirePossible(LogEntry entry) {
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
  private void requireEndFrom(int at) {
    for (int next = at + 1; next < bytes.limit() - HEADER; next++) {
      int length = bytes.getInt(next + HEADER - Integer.BYTES);
      boolean looksLikeOne =
          bytes.get(next) == 1
              && length > 0
              && totalAt(bytes, next) == HEADER + length
              && indexAt(bytes, next) > lastIndex + 1
              && totalAt(bytes, next) <= bytes.limit() - next;
      if (looksLikeOne && Command.isWhole(array, next + HEADER, length)) {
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
  private boolean isTornAt(int at) {
    if (bytes.limit() - at <= HEADER) {
      return true;
    }
    int length = bytes.getInt(at + HEADER - Integer.BYTES);
    boolean hasLength = length > 0 && totalAt(bytes, at) == HEADER + length;
    // If the length is unusable, only the command's first byte is checked, which is never zero in a
    // complete entry.
    long end = (long) at + HEADER + (hasLength ? length : 1);
    if (end > bytes.limit() || isZero((int) end - 1, bytes.limit())) {
      return true;
    }
    for (int sector = at - at % SECTOR; sector < end; sector += SECTOR) {
      if (isZero(Math.max(at, sector), Math.min(sector + SECTOR, bytes.limit()))) {
        return true;
      }
    }
    return false;
  }

  private void truncate(int at) throws IOException {
    LOG.log(
        Level.WARNING,
        "The log in "
            + directory
            + " ends in the middle of entry "
            + (lastIndex + 1)
            + ", which was being written when the process ended. It is dropped.");
    try (FileChannel file =
        FileChannel.open(directory.resolve(ENTRIES), StandardOpenOption.WRITE)) {
      file.truncate(at);
      file.force(true);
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
