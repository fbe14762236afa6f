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

  private static final int BUFFER_SIZE = 8_192;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private final byte[] text;
  private final Consumer<IOException> onWriteFailure;
  private final AtomicBoolean reported = new AtomicBoolean();
  private final List<Thread> readers = new ArrayList<>();
  private volatile boolean found;

  /**
   * Creates the reader without starting it.
   *
   * @param text the text to look for; not empty
   * @param onWriteFailure called the first time that output cannot be written
   */
  ProgramOutput(String text, Consumer<IOException> onWriteFailure) {
    this.text = text.getBytes(StandardCharsets.UTF_8);
    this.onWriteFailure = onWriteFailure;
  }

  /** Starts a thread that forwards and searches a stream until the stream ends. */
  void startForwarding(InputStream from, OutputStream to) {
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
        reader.join(DRAIN_TIMEOUT.toMillis());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(IOException cause) {
    if (reported.compareAndSet(/* expectedValue= */ false, /* newValue= */ true)) {
      onWriteFailure.accept(cause);
    }
  }

  private void copy(InputStream from, RetryingOutput to) {
    byte[] buffer = new byte[BUFFER_SIZE];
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
    } catch (IOException _) {
      // The program has ended.
    }
  }

  private void search(byte[] buffer, int length, Line line) {
    for (int i = 0; i < length && !found; i++) {
      // Never write false, which could overwrite what the other stream's thread has just found.
      if (line.appendAndMatch(buffer[i])) {
        found = true;
      }
    }
  }

  /** Keeps the last bytes of the current line, as many as the search text has. */
  private final class Line {

    private final byte[] tail = new byte[text.length]; // A ring buffer.
    private long length;

    /** Appends a byte, and returns whether the line then ends with the search text. */
    boolean appendAndMatch(byte next) {
      if (next == '\n') {
        length = 0;
        return false;
      }
      tail[(int) (length++ % tail.length)] = next;
      return next == text[text.length - 1] && length >= text.length && tailEqualsText();
    }

    private boolean tailEqualsText() {
      for (int i = text.length - 1; i >= 0; i--) {
        if (tail[(int) ((length + i) % tail.length)] != text[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
