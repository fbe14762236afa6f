package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a thread of a process that has not exited. {@code /proc/PID} describes only the main
 * thread. If that has called {@code pthread_exit}, it shows a zombie without an environment or a
 * namespace, while the other threads keep working.
 */
final class LiveThread {

  private LiveThread() {}

  /**
   * Returns the directory of such a thread, relative to {@code proc}, or empty if the whole process
   * is a zombie. Returns the process's own directory if its state is unknown, as outside Linux.
   */
  static Optional<String> of(Path proc, long pid) {
    String process = Long.toString(pid);
    if (!isZombie(proc.resolve(process))) {
      return Optional.of(process);
    }
    try (Stream<Path> threads = Files.list(proc.resolve(process).resolve("task"))) {
      return threads
          .filter(thread -> !isZombie(thread))
          .map(thread -> proc.relativize(thread).toString())
          .findFirst();
    } catch (IOException | UncheckedIOException e) {
      return Optional.of(process); // It has just ended, or too many files are open.
    }
  }

  private static boolean isZombie(Path directory) {
    try {
      // The state follows the name, which is in parentheses and can contain any bytes.
      String stat = Files.readString(directory.resolve("stat"), ISO_8859_1);
      return stat.startsWith(") Z", stat.lastIndexOf(')'));
    } catch (IOException e) {
      return false;
    }
  }
}
