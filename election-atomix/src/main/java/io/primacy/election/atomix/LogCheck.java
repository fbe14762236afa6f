package io.primacy.election.atomix;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import io.atomix.storage.journal.JournalSegmentFile;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Checks a voter's log before the library opens it. The library would drop all entries after the
 * first damaged one, including acknowledged ones, and continue. It would also skip commands of a
 * later version. Only a {@link TornEntry} is dropped here.
 */
final class LogCheck {

  private static final int HEAD = Integer.BYTES + Integer.BYTES;
  private static final String SNAPSHOT = ".snapshot";

  private final Path log;
  private final String name;

  /* Files without entries, which a full disk or a crash has left behind. */
  private final List<Path> obsolete = new ArrayList<>();

  private @Nullable TornEntry torn;

  private record Segment(Path file, long first) {}

  private LogCheck(Path log, String name) {
    this.log = log;
    this.name = name;
  }

  /**
   * @param name the library's name for this log
   * @throws BackendException if it is damaged, or a later version has written a part of it; nothing
   *     is changed in that case
   */
  static void requireWhole(Path log, String name) {
    if (Files.exists(log)) {
      try {
        new LogCheck(log, name).check();
      } catch (IOException e) {
        throw new BackendException("The log in " + log + " cannot be read: " + e, e);
      }
    }
  }

  /** Whether a log that was checked has no file for entries, which every start creates. */
  static boolean isMissing(Path log, String name) throws IOException {
    return new LogCheck(log, name).segmentFiles().isEmpty();
  }

  private List<Path> segmentFiles() throws IOException {
    return files(path -> JournalSegmentFile.isSegmentFile(name, fileName(path)));
  }

  private void check() throws IOException {
    List<Segment> segments = segments();
    if (!segments.isEmpty()) {
      requireWhole(segments);
    } else if (hasTerm()) {
      throw damaged("this voter has taken part, but there are no entries");
    }
    if (torn != null) {
      torn.erase();
    }
    for (Path file : obsolete) {
      Files.delete(file);
    }
  }

  private boolean hasTerm() throws IOException {
    Path meta = log.resolve(name + ".meta");
    byte[] bytes = Files.exists(meta) ? DataDirectory.read(meta) : new byte[0];
    return bytes.length >= Long.BYTES && ByteBuffer.wrap(bytes).getLong() != 0;
  }

  private void requireWhole(List<Segment> segments) throws IOException {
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
    // The library looks for its last entry only in the last file. If it finds none, it votes for
    // any candidate.
    if (segments.size() > 1 && last.first() == next) {
      obsolete.add(last.file());
    }
  }

  private List<Segment> segments() throws IOException {
    List<Segment> found = new ArrayList<>();
    for (Path file : segmentFiles()) {
      ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(file));
      if (isZero(bytes)) {
        obsolete.add(file); // The library cannot open it.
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

  private static boolean isZero(ByteBuffer bytes) {
    for (int at = 0; at < bytes.limit(); at++) {
      if (bytes.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  /*
   * Reads the file again, because all segments together may not fit in memory.
   */
  private long entries(Segment segment, boolean isLast) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(segment.file()));
    bytes.position(JournalSegmentDescriptor.BYTES);
    long count = 0;
    while (bytes.remaining() >= HEAD) {
      int at = bytes.position();
      int length = bytes.getInt();
      int checksum = bytes.getInt();
      if (length == 0 && !TornEntry.isWholeButForLength(bytes, at)) {
        return count;
      }
      if (length <= 0 || length > bytes.remaining() || !matches(bytes, length, checksum)) {
        if (isLast && TornEntry.isAt(bytes, at)) {
          torn = new TornEntry(segment.file(), segment.first() + count, at, at + HEAD + length);
          return count;
        }
        throw damaged("entry " + (segment.first() + count) + " has a wrong length or checksum");
      }
      requireKnown(segment.first() + count, bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      count++;
    }
    return count;
  }

  /*
   * Applies to uncommitted entries too, because this voter may have acknowledged them.
   */
  private void requireKnown(long index, ByteBuffer bytes) {
    RaftLogEntry entry = RaftNamespaces.RAFT_STORAGE.deserialize(bytes);
    KnownCommands.problem(entry)
        .ifPresent(
            problem -> {
              throw new BackendException(
                  "Entry %d of the log in %s %s: install that version again. Nothing was changed."
                      .formatted(index, log, problem));
            });
  }

  private static boolean matches(ByteBuffer bytes, int length, int checksum) {
    CRC32 crc = new CRC32();
    crc.update(bytes.slice(bytes.position(), length));
    return (int) crc.getValue() == checksum;
  }

  private long snapshot() throws IOException {
    return files(path -> fileName(path).startsWith(name + "-") && fileName(path).endsWith(SNAPSHOT))
        .stream()
        .map(LogCheck::fileName)
        .mapToLong(
            file ->
                Long.parseLong(
                    file.substring(name.length() + 1, file.length() - SNAPSHOT.length())))
        .max()
        .orElse(0);
  }

  private List<Path> files(java.util.function.Predicate<Path> which) throws IOException {
    try (Stream<Path> all = Files.list(log)) {
      return all.filter(Files::isRegularFile).filter(which).toList();
    }
  }

  private static String fileName(Path file) {
    return String.valueOf(file.getFileName());
  }

  private BackendException damaged(String how) {
    return new BackendException(
        "The log in "
            + log
            + " is damaged: "
            + how
            + ". Nothing was changed. While all other voters run, move this directory away and"
            + " start this voter with an empty one; see docs/stores/atomix.md.");
  }
}
