package io.primacy.election.node.operate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
          .forEach(cells ->
              all.computeIfAbsent(
                      cells[0] + cells[1],
                      any -> new Situation(cells[0], cells[1], new ArrayList<>()))
                  .rows()
                  .add(row(cells)));
    }
    return List.copyOf(all.values());
  }

  static List<Situation> ofLeaders() throws IOException {
    return all().stream().filter(each -> !each.isOfShards()).toList();
  }

  static List<Situation> ofShards() throws IOException {
    return all().stream().filter(Situation::isOfShards).toList();
  }

  private boolean isOfShards() {
    return broken.equals("shards");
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
  void play(int interval, ObjIntConsumer<SimulatedPair> observer) {
    try (SimulatedPair pair = begin()) {
      for (int second = 0; second <= rows.getLast().to(); second += interval) {
        pair.advanceTo(second);
        observer.accept(pair, second);
        if (second >= REPAIRED_AT) {
          pair.repair();
        }
      }
    }
  }

  /** The same for three shard workers. */
  void playShards(int interval, ObjIntConsumer<SimulatedWorkers> observer) {
    try (SimulatedWorkers workers = new SimulatedWorkers()) {
      workers.settle(SimulatedWorkers.THREE);
      long begun = workers.millis();
      injectInto(workers);
      for (int second = 0; second <= rows.getLast().to(); second += interval) {
        workers.advanceTo(begun + second * 1_000L);
        observer.accept(workers, second);
        if (second >= shardsRepairedAt()) {
          workers.repair();
        } else if (fault.equals("rolling restart")) {
          restartInTurn(workers, second);
        }
      }
    }
  }

  private int shardsRepairedAt() {
    return switch (fault) {
      case "short outage" -> 3 * 60;
      case "shard times out" -> 16 * 60;
      default -> REPAIRED_AT;
    };
  }

  private void injectInto(SimulatedWorkers workers) {
    switch (fault) {
      case "n1 is sick" -> workers.failsCheck.add("n1");
      case "n1, n2 are sick" -> workers.failsCheck.addAll(List.of("n1", "n2"));
      case "all are sick" -> workers.failsCheck.addAll(SimulatedWorkers.THREE);
      case "bad release: n1" -> workers.breakWork((node, shard) -> node.equals("n1"));
      case "bad release: n1, n2" -> workers.breakWork((node, shard) -> !node.equals("n3"));
      case "poison shard" -> workers.breakWork((node, shard) -> shard.equals("7"));
      // Work that has run for a minute counts as healthy, so exactly 60 s would be a race.
      case "shard times out" -> workers.timeOut("7", Duration.ofSeconds(59));
      case "shared outage", "short outage" -> {
        workers.failsCheck.addAll(SimulatedWorkers.THREE);
        workers.breakWork((node, shard) -> true);
      }
      case "scale-out" -> workers.start("n4");
      case "rolling restart" -> {}
      default -> throw new IllegalArgumentException(fault);
    }
  }

  private static void restartInTurn(SimulatedWorkers workers, int second) {
    String node = SimulatedWorkers.THREE.get(second / 120);
    if (second % 120 == 0) {
      workers.stop(node);
    } else if (second % 120 == 30) {
      workers.start(node);
    }
  }

  /** The metrics of the running nodes every few seconds, by series. */
  public List<Map<String, String>> scrapes(int interval) {
    List<Map<String, String>> scrapes = new ArrayList<>();
    if (isOfShards()) {
      playShards(interval, (workers, second) -> scrapes.add(workers.scrape()));
    } else {
      play(interval, (pair, second) -> scrapes.add(pair.scrape()));
    }
    return scrapes;
  }

  @Override
  public String toString() {
    return broken + ": " + fault;
  }
}
