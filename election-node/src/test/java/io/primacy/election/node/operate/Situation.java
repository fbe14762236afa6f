package io.primacy.election.node.operate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/**
 * One fault in situations.txt, with its rows. SituationsTest checks the commands, and
 * PrometheusTest the alerts.
 */
public record Situation(String broken, String fault, List<Row> rows) {

  private static final int REPAIRED_AT = 6 * 60;

  /** What operators see between two times, in seconds. */
  public record Row(int from, int to, String commands, List<String> alerts) {}

  public static List<Situation> all() throws IOException {
    Map<String, Situation> all = new LinkedHashMap<>();
    try (InputStream table = Situation.class.getResourceAsStream("situations.txt")) {
      new String(table.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" *\\| *", -1))
          .forEach(
              cells ->
                  all.computeIfAbsent(
                          cells[0] + cells[1],
                          any -> new Situation(cells[0], cells[1], new ArrayList<>()))
                      .rows()
                      .add(row(cells)));
    }
    return List.copyOf(all.values());
  }

  private static Row row(String[] cells) {
    String[] minutes = cells[2].split("-", 2);
    return new Row(
        60 * Integer.parseInt(minutes[0]),
        60 * Integer.parseInt(minutes[1]),
        String.join(" | ", cells[3], cells[4], cells[5]),
        cells[6].isEmpty() ? List.of() : List.of(cells[6].split(" ", -1)));
  }

  SimulatedPair begin() {
    return new SimulatedPair(
        broken.equals("both") ? List.of("big", "small") : List.of(broken),
        SimulatedPair.Fault.valueOf(fault.toUpperCase(Locale.ROOT).replace(' ', '_')));
  }

  /** Runs the trouble and its repair, and calls the observer every few seconds. */
  public void play(int interval, ObjIntConsumer<SimulatedPair> observer) {
    try (SimulatedPair pair = begin()) {
      for (int second = 0; second <= rows.get(rows.size() - 1).to(); second += interval) {
        pair.advanceTo(second);
        observer.accept(pair, second);
        if (second >= REPAIRED_AT) {
          pair.repair();
        }
      }
    }
  }

  @Override
  public String toString() {
    return broken + ": " + fault;
  }
}
