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
 * Checks a voter's log before Atomix opens it. Atomix would drop all entries after the first
 * damaged one, including acknowledged ones, and continue. It would also skip commands of a later
 * version. Only a {@link TornEntry} is dropped here.
 */
final class LogCheck {

  private static final String SNAPSHOT_SUFFIX = ".snapshot";

  private final Path logDir;
  private final String name;

  /* Files without entries, which a full disk or a crash has left behind. */
  private final List<Path> obsolete = new ArrayList<>();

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
    List<Segment> segments = segments();
    boolean hasEntries = !segments.isEmpty() && requireIntact(segments) > 0;
    if (segments.isEmpty() && hasTerm()) {
      throw damaged("this voter has taken part, but there are no entries");
    }
    if (torn != null) {
      torn.erase();
    }
    for (Path file : obsolete) {
      Files.delete(file);
    }
    if (hasEntries) {
      return false;
    }
    NewestSegment.delete(logDir);
    if (!segments.isEmpty() && segments.get(0).firstIndex() > 1) {
      // An earlier release died while replacing its log. If the next leader's log began before this
      // one, Atomix would store its entries under the wrong indexes.
      try (FileChannel empty = FileChannel.open(segments.get(0).file(), StandardOpenOption.WRITE)) {
        Segments.setFirstIndex(empty, 1);
      }
    }
    return !segments.isEmpty() && latestSnapshotIndex() > 0;
  }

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
    long firstIndex = segments.get(0).firstIndex();
    if (firstIndex > latestSnapshotIndex() + 1) {
      throw damaged("it begins with entry " + firstIndex + ", and no snapshot leads up to that");
    }
    Segment last = segments.get(segments.size() - 1);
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
      obsolete.add(last.file());
    }
    return nextIndex - firstIndex;
  }

  private List<Segment> segments() throws IOException {
    List<Segment> found = new ArrayList<>();
    for (Path file : Segments.files(logDir, name)) {
      ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(file));
      if (wasNeverSynced(bytes)) {
        obsolete.add(file); // Atomix cannot open such a file.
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

  /* A new segment's descriptor is synced together with its first entry. */
  private static boolean wasNeverSynced(ByteBuffer bytes) {
    return Segments.usedLength(bytes) == 0
        || (bytes.limit() >= FIRST_ENTRY_OFFSET + HEADER_BYTES
            && Segments.usedLength(bytes.slice(0, FIRST_ENTRY_OFFSET + HEADER_BYTES)) == 0
            && TornEntry.isAt(bytes, FIRST_ENTRY_OFFSET, 0));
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
    int used = Segments.usedLength(bytes);
    // In an earlier segment, the next one's first index shows whether entries are missing.
    if (used <= offset
        || bytes.limit() - offset < HEADER_BYTES
        || (!isLast && bytes.getLong(offset) == 0)) {
      return count;
    }
    if (!isLast || !TornEntry.isAt(bytes, offset, lastEntryTerm)) {
      throw damaged("entry " + (segment.firstIndex() + count) + " has a wrong length or checksum");
    }
    torn = new TornEntry(segment.file(), segment.firstIndex() + count, offset, used);
    return count;
  }

  /*
   * Applies to uncommitted entries too, because this voter may have acknowledged them.
   */
  private void requireKnown(long index, RaftLogEntry entry) {
    KnownCommands.problem(entry)
        .ifPresent(
            problem -> {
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
        if (descriptor.isLocked()) {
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
