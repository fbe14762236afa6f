package io.primacy.lab.bench;

import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** Handover, crash failover and a frozen leader, with all libraries of one backend in one run. */
abstract class BackendComparison extends Measurement {

  static final String CLOSE = "close";
  static final String KILLED = "kill -9";

  /** ShedLock has no election, so the benchmark chooses how often it tries the lock. */
  static final String SHEDLOCK = "ShedLock";

  private final Backend backend;
  private final Duration timeout;

  BackendComparison(String title, Backend backend, Duration timeout) {
    super(backend.provider(), title);
    this.backend = backend;
    this.timeout = timeout;
  }

  /**
   * Creates a group of processes for a separate election, without starting them.
   *
   * @param election a name that has not been used before
   */
  abstract Group group(
      ElectionLibrary library, String election, Duration timeout, Behavior behavior)
      throws Exception;

  final List<ElectionLibrary> libraries() {
    return ElectionLibraries.on(backend);
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    return List.of(
        comparison("Planned handover", CLOSE, timeout).withoutVerdictFor(SHEDLOCK),
        comparison("Failover after a crash", KILLED, timeout));
  }

  /** A row for each library. */
  final Comparison comparison(String title, String quantity, Duration lease) {
    return Comparison.of(
        title,
        quantity,
        libraries().stream().map(library -> row(library, Lease.of(lease))).toArray(Row[]::new));
  }

  private static Row row(ElectionLibrary library, Lease lease) {
    return library.name().startsWith("Primacy")
        ? Row.ours(library.name(), lease)
        : Row.rival(library.name(), lease).named(shown(library));
  }

  private static String shown(ElectionLibrary library) {
    return library.name().equals(SHEDLOCK) ? "a loop around " + SHEDLOCK : library.name();
  }

  /** Freezes leaders, and measures what they still do after another process leads. */
  abstract void measureFrozen(boolean quick, Steps steps, Samples samples, Progress progress)
      throws Exception;

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : 15;
    int closes = quick ? 1 : 2; // Per round, before the kill.
    List<ElectionLibrary> libraries = libraries();
    Samples samples = new Samples();
    List<Group> groups = new ArrayList<>();
    try (Steps steps = new Steps()) {
      try {
        for (ElectionLibrary library : libraries) {
          groups.add(group(library, "killed", timeout, Behavior.PLAIN));
        }
        progress.at(0, rounds, "starting");
        for (int round = 0; round < rounds; round++) {
          steps.forEach(groups, Group::prepare);
          progress.at(round, rounds, CLOSE);
          for (int turn = round == 0 ? -1 : 0; turn < closes; turn++) {
            Samples kept = turn < 0 ? new Samples() : samples; // The first is a warm-up.
            for (Group group : Steps.order(closes * round + Math.max(0, turn), groups)) {
              kept.addGap(libraries.get(groups.indexOf(group)).name(), CLOSE, group.leave());
            }
            Pause.take(timeout.dividedBy(2)); // See PlannedHandover.STANDBY.
          }
          progress.at(round, rounds, KILLED);
          List<Callable<OptionalLong>> kills = new ArrayList<>();
          for (Group group : groups) {
            Duration before = steps.randomPart(timeout); // A different delay for each group.
            kills.add(() -> group.kill(before));
          }
          List<OptionalLong> gaps = steps.together(kills);
          for (int i = 0; i < gaps.size(); i++) {
            samples.addGap(libraries.get(i).name(), KILLED, gaps.get(i));
          }
        }
      } finally {
        groups.forEach(Group::close);
      }
      measureFrozen(quick, steps, samples, progress);
    }
    return samples.figures();
  }
}
