package io.primacy.election.node.console;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads ASCII lines from a source that may send a line of unbounded length. */
public final class ShortLines {

  /** The rest of a longer line is dropped. */
  public static final int LONGEST = 128;

  private final InputStream from;

  /** Can read more from the stream than the lines that it returns. */
  public ShortLines(InputStream from) {
    this.from = new BufferedInputStream(from);
  }

  /** The next line without its end, or null if there is none. */
  public @Nullable String next() throws IOException {
    StringBuilder line = new StringBuilder();
    int next = from.read();
    if (next < 0) {
      return null;
    }
    for (; next >= 0 && next != '\n'; next = from.read()) {
      if (line.length() < LONGEST) {
        line.append((char) next);
      }
    }
    return line.toString();
  }
}
