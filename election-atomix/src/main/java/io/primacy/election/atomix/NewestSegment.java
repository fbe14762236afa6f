package io.primacy.election.atomix;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A marker file with the index and term of the first entry in the newest synced segment of a
 * voter's log. {@link LogCheck} uses it to tell a lost segment from a segment that never reached
 * the disk before a power cut. The file lies among the segments, so that it is moved and restored
 * with them.
 */
record NewestSegment(long index, long term) {

  static final String FILE = "election.newest";

  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");

  /** Reads the marker. Without a file, returns index 0, which never counts as lost. */
  static NewestSegment read(Path logDir) throws IOException {
    Path file = logDir.resolve(FILE);
    if (!Files.exists(file)) {
      return new NewestSegment(0, 0);
    }
    Matcher text = FORMAT.matcher(new String(DataDirectory.read(file), StandardCharsets.UTF_8));
    if (!text.matches()) {
      throw Segments.damaged(logDir, FILE + " does not hold an index and a term");
    }
    return new NewestSegment(Long.parseLong(text.group(1)), Long.parseLong(text.group(2)));
  }

  /** Deletes the marker. Must be called before its entry is deliberately removed from the log. */
  static void delete(Path logDir) throws IOException {
    if (Files.deleteIfExists(logDir.resolve(FILE))) {
      Segments.syncDirectory(logDir);
    }
  }

  /** Writes the marker. Its log entry and the segment's directory entry must already be synced. */
  void store(Path logDir) throws IOException {
    if (index == 1) {
      // The first segment needs no marker, because LogCheck detects a log without segments.
      delete(logDir);
    } else if (!read(logDir).equals(this)) {
      DataDirectory.replace(
          logDir, FILE, (index + " " + term + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Returns whether a log with the given last entry has lost the marked segment.
   *
   * <p>A log that ends before the marker but in a later term is intact. A new leader has truncated
   * it while this voter was downgraded to a release that does not update the marker.
   */
  boolean isMissingFromLog(long lastIndex, long lastTerm) {
    return lastIndex < index && lastTerm <= term;
  }
}
