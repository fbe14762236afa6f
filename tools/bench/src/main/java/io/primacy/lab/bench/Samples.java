package io.primacy.lab.bench;

import io.primacy.lab.bench.report.Result.Figure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Collects measured values by peer and quantity, in the order in which they first occur. */
final class Samples {

  private record Key(String quantity, String unit, String peer) {}

  private final Map<Key, List<Double>> values = new LinkedHashMap<>();

  void add(String peer, String quantity, String unit, double value) {
    values.computeIfAbsent(new Key(quantity, unit, peer), _ -> new ArrayList<>()).add(value);
  }

  /** Adds a time without a leader; a run without a new leader is counted in a row of its own. */
  void addGap(String peer, String quantity, OptionalLong nanos) {
    add(peer, quantity, "ms", nanos, 1e6);
  }

  /** Adds a number of writes; a run without a new leader is counted as above. */
  void addWrites(String peer, String quantity, OptionalLong writes) {
    add(peer, quantity, "writes", writes, 1);
  }

  private void add(String peer, String quantity, String unit, OptionalLong value, double size) {
    if (value.isPresent()) {
      add(peer, quantity, unit, value.getAsLong() / size);
    } else {
      add(peer, quantity + ", no new leader", "runs", 1);
    }
  }

  List<Figure> figures() {
    List<Figure> figures = new ArrayList<>();
    values.forEach((key, all) -> figures.add(new Figure(key.peer, key.quantity, key.unit, all)));
    return figures;
  }
}
