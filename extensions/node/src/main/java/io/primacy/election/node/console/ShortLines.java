package io.primacy.election.node.console;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads ASCII lines and truncates long ones, so that an endless line cannot exhaust the memory. */
public final class ShortLines {

  /** The maximum length of a line. The rest of a longer line is dropped. */
  public static final int MAX_LENGTH = 128;

  private final InputStream input;

  /** Creates a buffered reader, which may read beyond the lines that it returns. */
  public ShortLines(InputStream input) {
    this.input = new BufferedInputStream(input);
  }

  /** Returns the next line without its line feed, or null at the end of the stream. */
  public @Nullable String next() throws IOException {
    StringBuilder line = new StringBuilder();
    int next = input.read();
    if (next < 0) {
      return null;
    }
    for (; next >= 0 && next != '\n'; next = input.read()) {
      if (line.length() < MAX_LENGTH) {
        line.append((char) next);
      }
    }
    return line.toString();
  }
}
