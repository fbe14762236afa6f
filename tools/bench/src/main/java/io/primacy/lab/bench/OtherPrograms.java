package io.primacy.lab.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures how much CPU other programs use during a measurement, not counting this process and its
 * descendants. It requires Linux's {@code /proc}.
 */
final class OtherPrograms {

  private static final Path PROCESSES = Path.of("/proc");
  private static final double TICKS_PER_SECOND = 100; // USER_HZ, the unit in /proc.

  /** Init is ignored, because it inherits the CPU time of exited orphans, which may be ours. */
  private static final long INIT = 1;

  /**
   * A process.
   *
   * @param ticks the CPU time of the process and of its exited children
   */
  record Program(long id, long parent, long ticks) {

    /** Reads the file {@code stat}. The name of the program can contain spaces and parentheses. */
    static Program parse(String stat) {
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).strip().split(" ", -1);
      long ticks = 0;
      for (int i = 11; i <= 14; i++) { // utime, stime, cutime and cstime.
        ticks += Long.parseLong(fields[i]);
      }
      long id = Long.parseLong(stat.substring(0, stat.indexOf(' ')));
      return new Program(id, Long.parseLong(fields[1]), ticks);
    }
  }

  private final long begun = System.nanoTime();
  private final long before = now();

  /** The average number of processors that others have used; negative if it is unknown. */
  double processors() {
    long after = now();
    if (before < 0 || after < 0) {
      return -1;
    }
    double seconds = (System.nanoTime() - begun) / 1e9;
    return Math.max(0, (after - before) / TICKS_PER_SECOND / seconds);
  }

  /** The CPU time of all processes except {@code self} and its descendants. */
  static long ticksOfOthers(List<Program> all, long self) {
    Map<Long, Long> parents = new HashMap<>();
    all.forEach(program -> parents.put(program.id, program.parent));
    return all.stream()
        .filter(program -> program.id != INIT && !descends(program.id, self, parents))
        .mapToLong(Program::ticks)
        .sum();
  }

  private static boolean descends(long id, long ancestor, Map<Long, Long> parents) {
    long current = id;
    while (current != ancestor && parents.containsKey(current)) {
      current = parents.get(current);
    }
    return current == ancestor;
  }

  private static long now() {
    List<Program> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(PROCESSES)) {
      for (Path process : files.filter(OtherPrograms::isProcess).toList()) {
        try {
          all.add(Program.parse(Files.readString(process.resolve("stat"))));
        } catch (IOException _) {
          // The process has exited in the meantime.
        }
      }
    } catch (IOException _) {
      return -1;
    }
    return ticksOfOthers(all, ProcessHandle.current().pid());
  }

  private static boolean isProcess(Path file) {
    return file.getFileName().toString().matches("[0-9]+");
  }
}
