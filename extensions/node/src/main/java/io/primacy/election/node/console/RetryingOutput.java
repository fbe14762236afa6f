package io.primacy.election.node.console;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an output that can fail temporarily, for example on a full disk. It buffers the most recent
 * output and retries with the next write, so callers never see a failure.
 */
public final class RetryingOutput extends OutputStream {

  /** Enough for thousands of events. */
  static final int MAX_BYTES = 1 << 20;

  private static final byte[] LINE_BREAK = {'\n'};

  private final OutputStream target;
  private final Consumer<IOException> onFirstFailure;

  // All guarded by this.
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
  private int size; // The total size of the buffered output.
  private boolean isCutOff; // The first buffer may have been partly written.
  private boolean failureReported;

  /**
   * Wraps a stream.
   *
   * @param onFirstFailure called once, when output cannot be written for the first time
   */
  public RetryingOutput(OutputStream target, Consumer<IOException> onFirstFailure) {
    this.target = target;
    this.onFirstFailure = onFirstFailure;
  }

  /**
   * Replaces standard output and standard error of this process. Call this before they are used.
   */
  public static void install() {
    System.setOut(wrapStandardStream("Standard output", FileDescriptor.out));
    System.setErr(wrapStandardStream("Standard error", FileDescriptor.err));
  }

  private static PrintStream wrapStandardStream(String name, FileDescriptor descriptor) {
    Consumer<IOException> log =
        cause ->
            System.getLogger(RetryingOutput.class.getName())
                .log(
                    Level.WARNING,
                    "{0} cannot be written: {1}. This process continues, and prints the last 1 MB of"
                        + " it when that is possible again.",
                    name,
                    cause.getMessage());
    return new PrintStream(
        new RetryingOutput(new FileOutputStream(descriptor), log),
        /* autoFlush= */ true,
        Charset.defaultCharset());
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] text, int from, int length) {
    IOException cause = writeAll(Arrays.copyOfRange(text, from, from + length));
    if (cause != null) {
      onFirstFailure.accept(cause);
    }
  }

  /**
   * Buffers the bytes and tries to write everything that is buffered. Returns the exception if this
   * is the stream's first failure, and otherwise null.
   */
  private synchronized @Nullable IOException writeAll(byte[] next) {
    waiting.add(next);
    size += next.length;
    while (size > MAX_BYTES && waiting.size() > 1) {
      size -= waiting.remove().length;
    }
    try {
      while (!waiting.isEmpty()) {
        if (isCutOff) {
          target.write(LINE_BREAK);
          isCutOff = false;
        }
        target.write(waiting.element());
        size -= waiting.remove().length;
      }
      return null;
    } catch (IOException e) {
      isCutOff = true;
      boolean isFirst = !failureReported;
      failureReported = true;
      return isFirst ? e : null;
    }
  }
}
