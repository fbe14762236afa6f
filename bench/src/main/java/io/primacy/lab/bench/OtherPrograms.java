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
 * How much other programs use the processors while this process and those that it starts measure.
 * It needs the folder {@code /proc} of Linux.
 */
final class OtherPrograms {

  private static final Path PROCESSES = Path.of("/proc");
  private static final double TICKS_PER_SECOND = 100; // For programs, on all architectures.

  /** It inherits the times of ended processes without a parent, which can be ours. */
  private static final long INIT = 1;

  /**
   * A process.
   *
   * @param ticks the processor time of the process and of its ended children
   */
  record Program(long id, long parent, long ticks) {

    /** Reads the file {@code stat}. The name of the program can contain spaces and parentheses. */
    static Program parse(String stat) {
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).strip().split(" ", -1);
      long ticks = 0;
      for (int i = 11; i <= 14; i++) { // In user and system mode; the same of ended children.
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

  /** The processor time of all programs that neither are a process nor descend from it. */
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
        } catch (IOException e) {
          // It has ended in the meantime.
        }
      }
    } catch (IOException e) {
      return -1;
    }
    return ticksOfOthers(all, ProcessHandle.current().pid());
  }

  private static boolean isProcess(Path file) {
    return file.getFileName().toString().matches("[0-9]+");
  }
}
