package io.primacy.voters.sites;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * What a site's process tells the test, through a file.
 *
 * @param connected whether all its nodes have a session
 */
record SiteReport(boolean leadsStore, boolean connected, List<Work> work) {

  static final String FILE = "report";

  /**
   * A time in which a leadership was certainly held, by {@link System#nanoTime}. On Linux, all
   * processes share that clock.
   */
  record Work(String election, long token, long from, long to) {}

  void write(Path directory) throws IOException {
    List<String> lines =
        new ArrayList<>(List.of(String.valueOf(leadsStore), String.valueOf(connected)));
    work.forEach(w -> lines.add(w.election() + " " + w.token() + " " + w.from() + " " + w.to()));
    Path next = Files.write(directory.resolve(FILE + ".new"), lines);
    Files.move(next, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
  }

  static SiteReport read(Path directory) {
    try {
      List<String> lines = Files.readAllLines(directory.resolve(FILE));
      return new SiteReport(
          Boolean.parseBoolean(lines.get(0)),
          Boolean.parseBoolean(lines.get(1)),
          lines.stream()
              .skip(2)
              .map(line -> line.split(" ", -1))
              .map(w ->
                  new Work(w[0], Long.parseLong(w[1]), Long.parseLong(w[2]), Long.parseLong(w[3])))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
