package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Comparison.Role;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Result.Figure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A row of the table in docs/start/alternatives.md, which compares Primacy with the best
 * alternative that was measured.
 *
 * @param measurement the name of the measurement
 * @param peer the name under which Primacy's values are stored
 */
record Claim(String title, String measurement, String quantity, String peer) {

  private static final String LATE_WRITES = "writes after another one led";

  private static final Claim ADVISORY_FAILOVER =
      new Claim("Failover after a crash, PostgreSQL", "advisory", "Crash: failover");
  private static final Claim TWO_LEADERS =
      new Claim("Two leaders after a frozen one resumes, ZooKeeper", "belief", "frozen");
  private static final Claim ZOOKEEPER_FAILOVER =
      new Claim("Failover after a crash, ZooKeeper", "crash", "kill -9");
  private static final Claim RAFT_FAILOVER = ofVoters("Failover after a crash", "kill -9", "Raft");
  private static final Claim ATOMIX_FAILOVER =
      ofVoters("Failover after a crash", "kill -9", "Atomix");
  private static final Claim RAFT_STOP = ofVoters("Failover after SIGTERM", "SIGTERM", "Raft");

  /**
   * The few rows of the project's README. They show what Primacy costs as well as what it gains.
   */
  static final List<Claim> HEADLINES =
      List.of(ZOOKEEPER_FAILOVER, RAFT_FAILOVER, ATOMIX_FAILOVER, TWO_LEADERS, ADVISORY_FAILOVER);

  /** All rows in their order. */
  static final List<Claim> ALL =
      List.of(
          ZOOKEEPER_FAILOVER,
          RAFT_FAILOVER,
          ATOMIX_FAILOVER,
          RAFT_STOP,
          new Claim("Failover after a crash, PostgreSQL", "postgres", "kill -9"),
          ADVISORY_FAILOVER,
          new Claim("Failover after a freeze, PostgreSQL", "advisory", "Frozen process: failover"),
          new Claim(
              "Failover after a lost network, PostgreSQL", "advisory", "Lost network: failover"),
          new Claim(
              "Two leaders after a frozen one resumes, PostgreSQL",
              "advisory",
              "Frozen process: two leaders"),
          new Claim("Planned handover, PostgreSQL", "postgres", "close"),
          new Claim("Planned handover, MariaDB", "mysql", "close"),
          new Claim("Planned handover, ZooKeeper", "handover", "close"),
          new Claim("The same, first one in a new JVM", "handover", "first handover"),
          TWO_LEADERS,
          new Claim("Its late writes without fencing, ZooKeeper", "frozen", LATE_WRITES),
          new Claim("The same, PostgreSQL", "postgres", "frozen, " + LATE_WRITES),
          new Claim(
              "Acquiring 1,000 new elections, per election", "elections", "acquire each of 1,000"),
          new Claim("Heap per election", "elections", "heap of each of 1,000"),
          new Claim("Asking \"am I the leader?\"", "calls", "time of a call"));

  Claim(String title, String measurement, String quantity) {
    this(title, measurement, quantity, "Primacy");
  }

  private static Claim ofVoters(String title, String quantity, String backend) {
    return new Claim(title + ", " + backend, "voters", quantity, "Primacy on " + backend);
  }

  /** The cells of the row; empty if one side was not measured. */
  Optional<List<String>> row(List<Section> sections) {
    return sections.stream()
        .filter(section -> section.result().name().equals(measurement))
        .flatMap(section ->
            section.comparisons().stream()
                .filter(comparison -> comparison.quantity().equals(quantity))
                .flatMap(
                    comparison -> row(comparison.beginningWith(peer), section.result()).stream()))
        .findFirst();
  }

  private Optional<List<String>> row(Comparison comparison, Result result) {
    Row ours = comparison.first();
    return comparison.rows().stream()
        .filter(row -> row.role() == Role.RIVAL && comparison.verdict(row, result).isPresent())
        .min(Comparator.comparingDouble(row -> figure(comparison, row, result).summary().median()))
        .map(best ->
            List.of(
                title,
                ours.lease().text(ours.peer(), result),
                value(figure(comparison, ours, result)),
                value(figure(comparison, best, result)),
                best.name(),
                switch (comparison.verdict(best, result).orElseThrow()) {
                  case BETTER -> best.name();
                  case WORSE -> "Primacy";
                  case TIE -> "tie";
                  case TOO_FEW_VALUES -> "too few values";
                }));
  }

  private static Figure figure(Comparison comparison, Row row, Result result) {
    return comparison.figure(row, result).orElseThrow();
  }

  /** A median of 0 would hide that a late write can happen at all, so writes show their range. */
  private static String value(Figure figure) {
    return figure.unit().equals("writes")
        ? figure.range() + " " + figure.unitOf(figure.summary().highest())
        : figure.median();
  }
}
