package io.primacy.election.atomix;

import static io.primacy.election.atomix.Segments.FIRST_ENTRY;
import static io.primacy.election.atomix.Segments.HEAD;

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

  private static final String SNAPSHOT = ".snapshot";

  private final Path log;
  private final String name;

  /* Files without entries, which a full disk or a crash has left behind. */
  private final List<Path> obsolete = new ArrayList<>();

  private @Nullable TornEntry torn;
  private long term;

  private record Segment(Path file, long first) {}

  private LogCheck(Path log, String name) {
    this.log = log;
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
  static boolean requireWhole(Path log, String name) {
    if (Files.exists(log)) {
      try {
        LogReplacement.recover(log, name);
        return new LogCheck(log, name).check();
      } catch (IOException e) {
        throw new BackendException("The log in " + log + " cannot be read: " + e, e);
      }
    }
    return false;
  }

  /** Returns whether a checked log has no segment file, although every start creates one. */
  static boolean isMissing(Path log, String name) throws IOException {
    return Segments.files(log, name).isEmpty();
  }

  private boolean check() throws IOException {
    List<Segment> segments = segments();
    boolean hasEntries = !segments.isEmpty() && requireWhole(segments) > 0;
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
    NewestSegment.forget(log);
    if (!segments.isEmpty() && segments.get(0).first() > 1) {
      // An earlier release died while replacing its log. If the next leader's log began before this
      // one, Atomix would store its entries under the wrong indexes.
      try (FileChannel empty = FileChannel.open(segments.get(0).file(), StandardOpenOption.WRITE)) {
        Segments.setFirstIndex(empty, 1);
      }
    }
    return !segments.isEmpty() && snapshot() > 0;
  }

  private boolean hasTerm() throws IOException {
    Path meta = log.resolve(name + ".meta");
    byte[] bytes = Files.exists(meta) ? DataDirectory.read(meta) : new byte[0];
    return bytes.length >= Long.BYTES && ByteBuffer.wrap(bytes).getLong() != 0;
  }

  /* Verifies that the segments are intact and contiguous, and returns the number of entries. */
  private long requireWhole(List<Segment> segments) throws IOException {
    if (!Files.exists(log.resolve(name + ".meta"))) {
      throw damaged("there are entries, but no file " + name + ".meta with term and vote");
    }
    long first = segments.get(0).first();
    if (first > snapshot() + 1) {
      throw damaged("it begins with entry " + first + ", and no snapshot leads up to that");
    }
    Segment last = segments.get(segments.size() - 1);
    long next = first;
    for (Segment segment : segments) {
      if (segment.first() != next) {
        throw damaged("entry " + next + " is missing before " + segment.file().getFileName());
      }
      next += entries(segment, segment.equals(last));
    }
    if (NewestSegment.of(log).isLostFrom(next - 1, term)) {
      throw damaged("the segment with entry " + next + " was on disk, but is now empty or missing");
    }
    // Delete an empty last segment. Atomix looks for its last entry only in that file, and votes
    // for any candidate if it finds none.
    if (segments.size() > 1 && last.first() == next) {
      obsolete.add(last.file());
    }
    return next - first;
  }

  private List<Segment> segments() throws IOException {
    List<Segment> found = new ArrayList<>();
    for (Path file : Segments.files(log, name)) {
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
    found.sort(Comparator.comparingLong(Segment::first));
    return found;
  }

  /* A new segment's descriptor is synced together with its first entry. */
  private static boolean wasNeverSynced(ByteBuffer bytes) {
    return Segments.used(bytes) == 0
        || (bytes.limit() >= FIRST_ENTRY + HEAD
            && Segments.used(bytes.slice(0, FIRST_ENTRY + HEAD)) == 0
            && TornEntry.isAt(bytes, FIRST_ENTRY, 0));
  }

  /*
   * Verifies and counts a segment's entries. Reads the file again, because all segments together
   * may not fit in memory.
   */
  private long entries(Segment segment, boolean isLast) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(segment.file()));
    long count = 0;
    int at = FIRST_ENTRY;
    for (; Segments.hasEntryAt(bytes, at); at += HEAD + bytes.getInt(at)) {
      RaftLogEntry entry = Segments.entryAt(bytes, at);
      requireKnown(segment.first() + count++, entry);
      term = entry.term();
    }
    int used = Segments.used(bytes);
    // In an earlier segment, the next one's first index shows whether entries are missing.
    if (used <= at || bytes.limit() - at < HEAD || (!isLast && bytes.getLong(at) == 0)) {
      return count;
    }
    if (!isLast || !TornEntry.isAt(bytes, at, term)) {
      throw damaged("entry " + (segment.first() + count) + " has a wrong length or checksum");
    }
    torn = new TornEntry(segment.file(), segment.first() + count, at, used);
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
                      .formatted(index, log, problem));
            });
  }

  /* Returns the index of the latest complete snapshot, or 0. Atomix deletes incomplete ones. */
  private long snapshot() throws IOException {
    long latest = 0;
    for (Path file :
        files(
            log,
            path -> fileName(path).startsWith(name + "-") && fileName(path).endsWith(SNAPSHOT))) {
      Buffer head =
          HeapBuffer.wrap(
              Arrays.copyOf(DataDirectory.read(file), SnapshotDescriptor.BYTES + Integer.BYTES));
      try (SnapshotDescriptor descriptor = new SnapshotDescriptor(head)) {
        if (descriptor.isLocked()) {
          String index = fileName(file).substring(name.length() + 1).replace(SNAPSHOT, "");
          if (Long.parseLong(index) != descriptor.index() || head.readInt() <= 0) {
            throw damaged(fileName(file) + " has a wrong index or length");
          }
          latest = Math.max(latest, descriptor.index());
        }
      }
    }
    return latest;
  }

  private static List<Path> files(Path log, Predicate<Path> which) throws IOException {
    try (Stream<Path> all = Files.list(log)) {
      return all.filter(Files::isRegularFile).filter(which).toList();
    }
  }

  private static String fileName(Path file) {
    return String.valueOf(file.getFileName());
  }

  private BackendException damaged(String how) {
    return Segments.damaged(log, how);
  }
}
