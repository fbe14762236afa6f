package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Finds out whether a process has a thread that has not exited. {@code /proc/PID} describes only
 * the main thread. If that has called {@code pthread_exit}, it shows a zombie, while the other
 * threads keep working.
 */
final class LiveThread {

  private LiveThread() {}

  /** Returns false if the whole process is a zombie, and true if unknown, as outside Linux. */
  static boolean exists(Path proc, long pid) {
    Path process = proc.resolve(Long.toString(pid));
    if (!isZombie(process)) {
      return true;
    }
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      return threads.anyMatch(thread -> !isZombie(thread));
    } catch (IOException | UncheckedIOException _) {
      return true; // It has just ended, or too many files are open.
    }
  }

  private static boolean isZombie(Path directory) {
    try {
      // The state follows the name, which is in parentheses and can contain any bytes.
      String stat = Files.readString(directory.resolve("stat"), ISO_8859_1);
      return stat.startsWith(") Z", stat.lastIndexOf(')'));
    } catch (IOException _) {
      return false;
    }
  }
}
