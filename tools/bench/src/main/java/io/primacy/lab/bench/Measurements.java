package io.primacy.lab.bench;

import io.primacy.lab.bench.report.Report;
import io.primacy.lab.bench.report.Result;
import java.util.List;

/** The list of all measurements. */
final class Measurements {

  private Measurements() {}

  /** All measurements, in the order in which they run. */
  static List<Measurement> all() {
    return List.of(
        new PlannedHandover(),
        new CrashFailover(),
        new QuorumElections(),
        new ShortLeases(),
        new Stability(),
        new TwoLeaders(),
        new LateWrites(),
        new PostgresElections(),
        new AdvisoryLockFailover(),
        new MysqlElections(),
        new KubernetesElections(),
        new ManyElections(),
        new FailoverOfMany(),
        new ManyShards(),
        new LockThroughput(),
        new LockCost(),
        new ApplicationStart(),
        new CachedStart(),
        new Jobs(),
        new CostOfCalls(),
        new FencedTransactions());
  }

  /** The names of all measurements, in the same order. */
  static List<String> names() {
    return all().stream().map(Measurement::name).toList();
  }

  /** The measurement with a name from {@link #names()}. */
  static Measurement named(String name) {
    return all().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  /**
   * Presents stored results. The descriptions and leases come from this build, so that they can be
   * corrected without measuring again. If you change what is measured, repeat the measurement.
   */
  static Report report(List<Result> results) {
    return new Report(
        results.stream().map(result -> named(result.name()).section(result)).toList());
  }
}
