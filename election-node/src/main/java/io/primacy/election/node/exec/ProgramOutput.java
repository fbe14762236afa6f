package io.primacy.election.node.exec;

import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.console.RetryingOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Forwards the output of a program, and searches it for the text that shows that the program is
 * ready.
 *
 * <p>The program never learns that its output {@linkplain RetryingOutput cannot be written}.
 */
final class ProgramOutput {

  private static final int BUFFER = 8_192;
  private static final Duration LAST_OUTPUT = Duration.ofSeconds(1);

  private final byte[] text;
  private final Consumer<IOException> lost;
  private final AtomicBoolean reported = new AtomicBoolean();
  private final List<Thread> readers = new ArrayList<>();
  private volatile boolean found;

  /**
   * Creates the reader without starting it.
   *
   * @param text the text to look for; not empty
   * @param lost called the first time that output cannot be written
   */
  ProgramOutput(String text, Consumer<IOException> lost) {
    this.text = text.getBytes(StandardCharsets.UTF_8);
    this.lost = lost;
  }

  /** Starts a thread that forwards and searches a stream until the stream ends. */
  void follow(InputStream from, OutputStream to) {
    RetryingOutput output = new RetryingOutput(to, this::report);
    readers.add(NodeThreads.start("program-output", () -> copy(from, output)));
  }

  /** Returns whether the program has printed the text. */
  boolean hasText() {
    return found;
  }

  /** Waits briefly for the remaining output, after the program has exited. */
  void close() {
    try {
      for (Thread reader : readers) {
        reader.join(LAST_OUTPUT.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(IOException cause) {
    if (reported.compareAndSet(false, true)) {
      lost.accept(cause);
    }
  }

  private void copy(InputStream from, RetryingOutput to) {
    byte[] buffer = new byte[BUFFER];
    Line line = new Line();
    try (from) {
      // The JDK would close the pipe when the main process exits, although its children may still
      // print. Holding the stream's lock prevents that.
      synchronized (from) {
        for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
          to.write(buffer, 0, length);
          search(buffer, length, line);
        }
      }
    } catch (IOException e) {
      // The program has ended.
    }
  }

  private void search(byte[] buffer, int length, Line line) {
    for (int i = 0; i < length && !found; i++) {
      found = line.endsWithText(buffer[i]);
    }
  }

  /** Keeps the last bytes of the current line, as many as the search text has. */
  private final class Line {

    private final byte[] end = new byte[text.length]; // A ring buffer.
    private long length;

    /** Appends a byte, and returns whether the line then ends with the search text. */
    boolean endsWithText(byte next) {
      if (next == '\n') {
        length = 0;
        return false;
      }
      end[(int) (length++ % end.length)] = next;
      return next == text[text.length - 1] && length >= text.length && isText();
    }

    private boolean isText() {
      for (int i = text.length - 1; i >= 0; i--) {
        if (end[(int) ((length + i) % end.length)] != text[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
