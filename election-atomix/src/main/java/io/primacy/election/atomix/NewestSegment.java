package io.primacy.election.atomix;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first entry of the newest segment that was synced. Without it, a lost segment would look like
 * one that a power cut kept from reaching the disk. It is stored among the segments, so that it is
 * moved and restored with them.
 */
record NewestSegment(long index, long term) {

  static final String FILE = "election.newest";

  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");

  /** Index 0, which no log can lose, if nothing is stored. */
  static NewestSegment of(Path log) throws IOException {
    Path file = log.resolve(FILE);
    if (!Files.exists(file)) {
      return new NewestSegment(0, 0);
    }
    Matcher text = FORMAT.matcher(new String(DataDirectory.read(file), StandardCharsets.UTF_8));
    if (!text.matches()) {
      throw Segments.damaged(log, FILE + " does not hold an index and a term");
    }
    return new NewestSegment(Long.parseLong(text.group(1)), Long.parseLong(text.group(2)));
  }

  /** Must be called before the entry is removed on purpose. */
  static void forget(Path log) throws IOException {
    if (Files.deleteIfExists(log.resolve(FILE))) {
      Segments.syncNames(log);
    }
  }

  /** The entry and the name of its segment must already be on disk. */
  void store(Path log) throws IOException {
    if (index == 1) {
      forget(log); // The loss of the only segment is noticed anyway.
    } else if (!of(log).equals(this)) {
      DataDirectory.replace(
          log, FILE, (index + " " + term + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Whether a log with this last entry has lost the segment. Earlier releases do not update the
   * file, so after a rollback a later leader may rightly have shortened the log.
   */
  boolean isLostFrom(long lastIndex, long lastTerm) {
    return lastIndex < index && lastTerm <= term;
  }
}
