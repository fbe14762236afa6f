package io.primacy.election.atomix;

import io.atomix.storage.journal.JournalSegment;
import io.atomix.storage.journal.SegmentedJournal;
import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces a log atomically with one that follows a leader's snapshot. The library deletes all
 * segments first, so a crash would leave a voter without entries, which votes for any candidate.
 * Here they are set aside until the new log's first entry is on disk.
 */
final class LogReplacement {

  private static final String BEFORE = ".before-";
  private static final Pattern SET_ASIDE =
      Pattern.compile("(?<name>.+\\.log)" + Pattern.quote(BEFORE) + "(?<first>\\d{1,18})");

  private LogReplacement() {}

  /** Sets all segments aside for a log that begins with this index. */
  static void begin(SegmentedJournal<?> journal, long first) throws IOException {
    for (JournalSegment<?> segment : journal.segments()) {
      Path file = segment.file().file().toPath();
      Files.move(file, Path.of(file + BEFORE + first));
    }
    Segments.syncNames(journal.directory().toPath());
  }

  /** Deletes the old log. The first new entry must be on disk, and not yet acknowledged. */
  static void complete(Path log) throws IOException {
    for (Matcher old : setAside(log)) {
      Files.delete(log.resolve(old.group()));
    }
    Segments.syncNames(log);
  }

  /** Completes or undoes a replacement that was interrupted. Can itself be interrupted. */
  static void recover(Path log, String name) throws IOException {
    List<Matcher> old = setAside(log);
    if (old.isEmpty()) {
      return;
    }
    long first = Long.parseLong(old.get(0).group("first"));
    List<Path> empty = new ArrayList<>();
    for (Path file : Segments.files(log, name)) {
      ByteBuffer segment = ByteBuffer.wrap(DataDirectory.read(file));
      if (!Segments.hasEntryAt(segment, Segments.FIRST_ENTRY)) {
        empty.add(file);
      } else if (Segments.firstIndex(segment) >= first) {
        // Windows syncs only files that are open for writing.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.force(true); // If only the process died, the entry may not be on disk yet.
        }
        complete(log);
        return;
      }
    }
    for (Path file : empty) {
      Files.delete(file);
    }
    for (Matcher segment : old) {
      Files.move(log.resolve(segment.group()), log.resolve(segment.group("name")));
    }
    Segments.syncNames(log);
  }

  private static List<Matcher> setAside(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      return files
          .map(file -> SET_ASIDE.matcher(String.valueOf(file.getFileName())))
          .filter(Matcher::matches)
          .toList();
    }
  }
}
