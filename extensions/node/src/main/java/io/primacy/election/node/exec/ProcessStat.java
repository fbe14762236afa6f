package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Fields of {@code /proc/PID/stat}. Unlike {@link ProcessHandle#info}, reading them does not look
 * up the user, which can wait for a directory server.
 *
 * @param startTicks when the process started, in clock ticks since the machine did
 * @param isExiting whether its main thread has begun to exit. That precedes the moment at which its
 *     children become orphans
 */
record ProcessStat(long startTicks, boolean isExiting) {

  // Positions after the name, which is in parentheses and can contain any bytes.
  private static final int FLAGS = 6;
  private static final int START_TIME = 19;

  private static final long PF_EXITING = 4;

  /** Returns empty if the process has ended, or its file cannot be read. */
  static Optional<ProcessStat> of(ProcessHandle process) {
    try {
      String stat =
          Files.readString(ProcessGroup.PROC.resolve(process.pid() + "/stat"), ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Optional.of(
          new ProcessStat(
              Long.parseLong(fields[START_TIME]),
              (Long.parseLong(fields[FLAGS]) & PF_EXITING) != 0));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
