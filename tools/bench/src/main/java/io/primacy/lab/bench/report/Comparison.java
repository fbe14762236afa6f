package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Result.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The rows of a table that show one quantity. The first row is the one that the others are compared
 * with, and lower values are better.
 *
 * @param title what is measured, for the reader
 * @param quantity the name under which the values are stored
 * @param eventsPerUnit turns a value into a number of counted events; 0 if nothing is counted
 */
public record Comparison(String title, String quantity, long eventsPerUnit, List<Row> rows) {

  public Comparison {
    rows = List.copyOf(rows);
  }

  /** A quantity that is measured several times. */
  public static Comparison of(String title, String quantity, Row... rows) {
    return new Comparison(title, quantity, 0, List.of(rows));
  }

  /** This comparison with one more row. */
  public Comparison and(Row row) {
    List<Row> all = new ArrayList<>(rows);
    all.add(row);
    return new Comparison(title, quantity, eventsPerUnit, all);
  }

  /** Gives no verdict for a peer whose result depends on a setting that the benchmark chose. */
  public Comparison withoutVerdictFor(String peer) {
    List<Row> all =
        rows.stream()
            .map(row ->
                row.peer.equals(peer) ? new Row(peer, row.name, row.lease, Role.UNCOMPARED) : row)
            .toList();
    return new Comparison(title, quantity, eventsPerUnit, all);
  }

  /** The values are numbers of events, each counted once. */
  public Comparison counted() {
    return new Comparison(title, quantity, 1, rows);
  }

  /** The values are events per second, each counted once during this time. */
  public Comparison countedFor(Duration time) {
    return new Comparison(title, quantity, time.toSeconds(), rows);
  }

  /** The same rows, compared with those of this peer. */
  Comparison beginningWith(String peer) {
    List<Row> all = new ArrayList<>(rows);
    all.sort(Comparator.comparing(row -> !row.peer.equals(peer)));
    return new Comparison(title, quantity, eventsPerUnit, all);
  }

  Row first() {
    return rows.get(0);
  }

  Optional<Figure> figure(Row row, Result result) {
    return result.figure(row.peer, quantity);
  }

  /** How a row compares with the first one; empty if it is not compared or was not measured. */
  Optional<Verdict> verdict(Row row, Result result) {
    if (row.equals(first()) || row.role == Role.UNCOMPARED) {
      return Optional.empty();
    }
    return figure(first(), result)
        .flatMap(first -> figure(row, result).map(own -> Verdict.of(own, first, eventsPerUnit)));
  }

  enum Role {
    OURS,
    RIVAL,
    UNCOMPARED
  }

  /**
   * One library or variant.
   *
   * @param peer the name under which its values are stored
   * @param name the name for the reader
   * @param lease its lease or session timeout
   */
  public record Row(String peer, String name, Lease lease, Role role) {

    /** Primacy without options. */
    public static Row primacy(Duration lease) {
      return ours("Primacy", Lease.of(lease));
    }

    /** Primacy, or a variant of it. */
    public static Row ours(String peer, Lease lease) {
      return new Row(peer, peer, lease, Role.OURS);
    }

    /** An alternative to Primacy. */
    public static Row rival(String peer, Lease lease) {
      return new Row(peer, peer, lease, Role.RIVAL);
    }

    /** A row for which "better" would mean nothing, for example because its lease differs. */
    public static Row uncompared(String peer, Lease lease) {
      return new Row(peer, peer, lease, Role.UNCOMPARED);
    }

    /** This row with another name for the reader. */
    public Row named(String shown) {
      return new Row(peer, shown, lease, role);
    }
  }
}
