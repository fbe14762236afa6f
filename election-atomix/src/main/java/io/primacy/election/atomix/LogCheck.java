package io.primacy.election.atomix;

import static io.primacy.election.atomix.Segments.FIRST_ENTRY_OFFSET;
import static io.primacy.election.atomix.Segments.HEADER_BYTES;

import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.storage.buffer.Buffer;
import io.atomix.storage.buffer.HeapBuffer;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a voter's log before Atomix opens it. Atomix would silently drop all entries from the
 * first damaged one on. It would also skip commands of a later version.
 *
 * <p>Suppose that a log has two files, or <em>segments</em>, with the entries 1 to 100 and 101 to
 * 150, and that a bit flips in entry 120. Atomix would start with 119 entries. The voter could then
 * elect a leader that lacks the entries 120 to 150, although it has acknowledged them. This class
 * refuses to start the voter instead. It does the same if a segment is missing.
 *
 * <p>Refusing every unreadable entry would be too strict. If the power fails while entry 151 is
 * being written, that entry is incomplete, but it was never acknowledged. Such a {@link TornEntry}
 * at the very end of the log is erased, and the voter starts with 150 entries.
 */
final class LogCheck {

  private static final String SNAPSHOT_SUFFIX = ".snapshot";

  private final Path logDir;
  private final String name;

  /* Files without entries, which a full disk or a crash has left behind. */
  private final List<Path> filesToDelete = new ArrayList<>();

  private @Nullable TornEntry torn;
  private long lastEntryTerm;

  private record Segment(Path file, long firstIndex) {}

  private LogCheck(Path logDir, String name) {
    this.logDir = logDir;
    this.name = name;
  }

  /**
   * Verifies the log, and cleans up what an interrupted write has left behind.
   *
   * @param name Atomix's name for this log
   * @return whether the log has a snapshot but no entry, and so may have lost acknowledged entries
   * @throws BackendException if the log is damaged, or a later version has written a part of it;
   *     nothing is changed in that case
   */
  static boolean requireIntact(Path logDir, String name) {
    if (Files.exists(logDir)) {
      try {
        LogReplacement.recover(logDir, name);
        return new LogCheck(logDir, name).check();
      } catch (IOException e) {
        throw new BackendException(
            "The log in "
                + logDir
                + " cannot be read: "
                + e
                + ". Check the disk, and that this user may read and write the log.",
            e);
      }
    }
    return false;
  }

  /** Returns whether a checked log has no segment file, although every start creates one. */
  static boolean isMissing(Path logDir, String name) throws IOException {
    return Segments.files(logDir, name).isEmpty();
  }

  /* Checks and cleans up the log. Returns whether it has a snapshot but no entry. */
  private boolean check() throws IOException {
    List<Segment> segments = readDescriptors();
    boolean hasEntries = !segments.isEmpty() && requireIntact(segments) > 0;
    if (segments.isEmpty() && hasTerm()) {
      throw damaged("this voter has taken part, but there are no entries");
    }
    if (torn != null) {
      torn.erase();
    }
    for (Path file : filesToDelete) {
      Files.delete(file);
    }
    if (hasEntries) {
      return false;
    }
    NewestSegment.delete(logDir);
    if (!segments.isEmpty() && segments.getFirst().firstIndex() > 1) {
      // Stored data of an early preview that died while replacing its log can have an empty segment
      // that begins at, say, entry 101. If the next leader sent entries from 90 on, Atomix would
      // store them under the wrong indexes.
      try (FileChannel empty =
          FileChannel.open(segments.getFirst().file(), StandardOpenOption.WRITE)) {
        Segments.setFirstIndex(empty, 1);
      }
    }
    return !segments.isEmpty() && latestSnapshotIndex() > 0;
  }

  /* Returns whether this voter has ever stored a term. Atomix's meta file begins with it. */
  private boolean hasTerm() throws IOException {
    Path meta = logDir.resolve(name + ".meta");
    byte[] bytes = Files.exists(meta) ? DataDirectory.read(meta) : new byte[0];
    return bytes.length >= Long.BYTES && ByteBuffer.wrap(bytes).getLong() != 0;
  }

  /* Verifies that the segments are intact and contiguous, and returns the number of entries. */
  private long requireIntact(List<Segment> segments) throws IOException {
    if (!Files.exists(logDir.resolve(name + ".meta"))) {
      throw damaged("there are entries, but no file " + name + ".meta with term and vote");
    }
    long firstIndex = segments.getFirst().firstIndex();
    if (firstIndex > latestSnapshotIndex() + 1) {
      throw damaged("it begins with entry " + firstIndex + ", and no snapshot leads up to that");
    }
    Segment last = segments.getLast();
    long nextIndex = firstIndex;
    for (Segment segment : segments) {
      if (segment.firstIndex() != nextIndex) {
        throw damaged("entry " + nextIndex + " is missing before " + segment.file().getFileName());
      }
      nextIndex += checkEntries(segment, segment.equals(last));
    }
    if (NewestSegment.read(logDir).isMissingFromLog(nextIndex - 1, lastEntryTerm)) {
      throw damaged(
          "the segment with entry " + nextIndex + " was on disk, but is now empty or missing");
    }
    // Delete an empty last segment. Atomix looks for its last entry only in that file, and votes
    // for any candidate if it finds none.
    if (segments.size() > 1 && last.firstIndex() == nextIndex) {
      filesToDelete.add(last.file());
    }
    return nextIndex - firstIndex;
  }

  /* Returns the segments in order. Each begins with a descriptor, which names its first index. */
  private List<Segment> readDescriptors() throws IOException {
    List<Segment> found = new ArrayList<>();
    for (Path file : Segments.files(logDir, name)) {
      ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(file));
      if (wasNeverSynced(bytes)) {
        filesToDelete.add(file); // Atomix cannot open such a file.
        continue;
      }
      if (bytes.remaining() < JournalSegmentDescriptor.BYTES) {
        throw damaged(fileName(file) + " is cut off");
      }
      JournalSegmentDescriptor descriptor =
          new JournalSegmentDescriptor(bytes.slice(0, JournalSegmentDescriptor.BYTES));
      if (bytes.remaining() < descriptor.maxSegmentSize() || descriptor.index() <= 0) {
        throw damaged(fileName(file) + " is cut off");
      }
      found.add(new Segment(file, descriptor.index()));
    }
    found.sort(Comparator.comparingLong(Segment::firstIndex));
    return found;
  }

  /*
   * A new segment's descriptor is synced together with its first entry. So a segment was never
   * synced if it is all zeros, or if its descriptor is zeros and its first entry is torn.
   */
  private static boolean wasNeverSynced(ByteBuffer bytes) {
    return Segments.usedLength(bytes) == 0
        || (bytes.limit() >= FIRST_ENTRY_OFFSET + HEADER_BYTES
            && Segments.usedLength(bytes.slice(0, FIRST_ENTRY_OFFSET + HEADER_BYTES)) == 0
            && TornEntry.isAt(bytes, FIRST_ENTRY_OFFSET, /* term= */ 0));
  }

  /*
   * Verifies and counts a segment's entries. Reads the file again, because all segments together
   * may not fit in memory.
   */
  private long checkEntries(Segment segment, boolean isLast) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(segment.file()));
    long count = 0;
    int offset = FIRST_ENTRY_OFFSET;
    for (; Segments.hasEntryAt(bytes, offset); offset += HEADER_BYTES + bytes.getInt(offset)) {
      RaftLogEntry entry = Segments.entryAt(bytes, offset);
      requireKnown(segment.firstIndex() + count++, entry);
      lastEntryTerm = entry.term();
    }
    int usedLength = Segments.usedLength(bytes);
    // The entries end cleanly if only zeros follow, or if there is no room for another header.
    // In an earlier segment, a header of zeros is enough, because the next segment's first index
    // shows whether entries are missing.
    if (usedLength <= offset
        || bytes.limit() - offset < HEADER_BYTES
        || (!isLast && bytes.getLong(offset) == 0)) {
      return count;
    }
    if (!isLast || !TornEntry.isAt(bytes, offset, lastEntryTerm)) {
      throw damaged("entry " + (segment.firstIndex() + count) + " has a wrong length or checksum");
    }
    torn = new TornEntry(segment.file(), segment.firstIndex() + count, offset, usedLength);
    return count;
  }

  /*
   * Refuses an entry that a later version has written. This applies to uncommitted entries too,
   * because this voter may have acknowledged them.
   */
  private void requireKnown(long index, RaftLogEntry entry) {
    KnownCommands.problem(entry)
        .ifPresent(problem -> {
          throw new BackendException(
              "Entry %d of the log in %s %s: install that version again. Nothing was changed."
                  .formatted(index, logDir, problem));
        });
  }

  /* Returns the index of the latest complete snapshot, or 0. Atomix deletes incomplete ones. */
  private long latestSnapshotIndex() throws IOException {
    long latest = 0;
    for (Path file :
        files(
            logDir,
            path ->
                fileName(path).startsWith(name + "-")
                    && fileName(path).endsWith(SNAPSHOT_SUFFIX))) {
      Buffer head =
          HeapBuffer.wrap(
              Arrays.copyOf(DataDirectory.read(file), SnapshotDescriptor.BYTES + Integer.BYTES));
      try (SnapshotDescriptor descriptor = new SnapshotDescriptor(head)) {
        if (descriptor.isLocked()) { // Atomix locks a snapshot when it is complete.
          String index = fileName(file).substring(name.length() + 1).replace(SNAPSHOT_SUFFIX, "");
          if (Long.parseLong(index) != descriptor.index() || head.readInt() <= 0) {
            throw damaged(fileName(file) + " has a wrong index or length");
          }
          latest = Math.max(latest, descriptor.index());
        }
      }
    }
    return latest;
  }

  private static List<Path> files(Path logDir, Predicate<Path> predicate) throws IOException {
    try (Stream<Path> all = Files.list(logDir)) {
      return all.filter(Files::isRegularFile).filter(predicate).toList();
    }
  }

  private static String fileName(Path file) {
    return String.valueOf(file.getFileName());
  }

  private BackendException damaged(String reason) {
    return Segments.damaged(logDir, reason);
  }
}
