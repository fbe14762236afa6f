package io.primacy.lab.exec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A program that must run only once at any time. It holds an exclusive lock, together with a
 * process that it starts in a session of its own. The kernel releases the lock when both have
 * ended, even if they were suspended, so no overlap is missed.
 */
record ExclusiveProgram(Path directory) {

  private static final String SCRIPT =
      """
      cd "$1" || exit 1
      me="$PRIMACY_NODE with token $PRIMACY_TOKEN: process"
      exec 9>>lock
      flock --nonblock 9 || {
        echo "overlap $me $$; still there:"
        while read line; do kill -0 "${line##* }" 2>/dev/null && echo "$line"; done <pids
      } | paste -sd ' ' >>log
      echo "$me $$" >>pids
      echo "start $PRIMACY_NODE" >>log
      setsid sleep 100000 &
      echo "$me $!" >>pids
      echo started
      exec sleep 100000
      """;

  ExclusiveProgram {
    try {
      Files.writeString(directory.resolve("program.sh"), SCRIPT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As in a configuration file. */
  String command() {
    return "[/bin/sh, \"" + directory.resolve("program.sh") + "\", \"" + directory + "\"]";
  }

  /** A line for each start, in order. */
  List<String> starts() throws IOException {
    return lines("start ");
  }

  /** A line for each start while the program was running already, with its processes. */
  List<String> overlaps() throws IOException {
    return lines("overlap ");
  }

  /** Whether a process of the program exists anywhere. */
  boolean isRunning() throws IOException, InterruptedException {
    return new ProcessBuilder("flock", "--nonblock", directory.resolve("lock").toString(), "true")
            .start()
            .waitFor()
        != 0;
  }

  /** Ends a program whose node was killed together with its supervisor. */
  void kill() throws IOException {
    Path pids = directory.resolve("pids");
    if (Files.exists(pids)) {
      Files.readAllLines(pids).stream()
          .map(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .flatMap(pid -> ProcessHandle.of(pid).stream())
          .filter(process -> process.info().command().orElse("").endsWith("/sleep"))
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  private List<String> lines(String prefix) throws IOException {
    Path log = directory.resolve("log");
    return Files.exists(log)
        ? Files.readAllLines(log).stream().filter(line -> line.startsWith(prefix)).toList()
        : List.of();
  }
}
