package io.primacy.lab.bench;

import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Measures which instance runs a periodic job, with leader election and with a lock per run. */
final class Jobs extends Measurement {

  private static final int RUNS = 30;
  private static final int RUNS_QUICK = 10;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String ALL = "runs";
  private static final String LESS_BUSY = "runs on the less busy instance";
  private static final String TWICE = "due times at which both instances ran it";

  /**
   * How the instances agree on who runs the job. The names match the events that the application
   * prints.
   */
  private enum Variant {
    LEADER("Primacy"),
    HELD_LOCK("ShedLock"),
    LOCK("ShedLock without lockAtLeastFor");

    private final String title;

    Variant(String title) {
      this.title = title;
    }
  }

  Jobs() {
    super("jobs", "Periodic jobs on two instances");
  }

  @Override
  String about() {
    return """
    Two instances of a Spring Boot application on PostgreSQL have a job that is due every \
    second and returns immediately, for %d seconds. Primacy's `@LeaderOnly` keeps the job on one \
    instance, while ShedLock lets either instance take each run; neither is better in \
    itself. *ShedLock* follows the example in its README that runs a job at most once per \
    due time, with `lockAtMostFor` and `lockAtLeastFor` at 14/15 of the period. *Without \
    lockAtLeastFor* is the first example there. The lease of ShedLock is its \
    `lockAtMostFor`.\
    """
        .formatted(RUNS);
  }

  /** This measurement counts runs and compares no times. */
  @Override
  boolean needsQuietMachine() {
    return false;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(TimedLibrary.DEFAULT_TIMEOUT);
    Lease held = Lease.of(Duration.ofMillis(933));
    Lease plain = Lease.of(Duration.ofMinutes(10));
    Row heldLock = Row.uncompared(Variant.HELD_LOCK.title, held);
    Row lock = Row.uncompared(Variant.LOCK.title, plain);
    return List.of(
        Comparison.of(
                "Both instances ran the job",
                TWICE,
                primacy,
                Row.rival(heldLock.peer(), held),
                Row.rival(lock.peer(), plain))
            .counted(),
        Comparison.of("Runs in total", ALL, primacy, heldLock, lock),
        Comparison.of("Of these, on the less busy instance", LESS_BUSY, primacy, heldLock, lock));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int count = quick ? RUNS_QUICK : RUNS;
    Path folder = ScratchFolders.create();
    List<Path> outputs = List.of(folder.resolve("a.log"), folder.resolve("b.log"));
    List<Process> instances = new ArrayList<>();
    try (PostgresServer server = PostgresServer.start()) {
      try (Connection connection = server.dataSource().getConnection()) {
        LockTableLibrary.createTables(connection);
      }
      try {
        for (Path output : outputs) {
          instances.add(
              ApplicationStart.application(
                      "io.primacy.jobs.EverySecond",
                      library -> true,
                      server,
                      "--spring.task.scheduling.pool.size=" + Variant.values().length)
                  .redirectErrorStream(true)
                  .redirectOutput(output.toFile())
                  .start());
        }
        awaitJobs(outputs);
        // The first due time is that of the next full second.
        long first = System.currentTimeMillis() / 1000 + 1;
        for (int run = 0; run < count; run++) {
          progress.at(run, count, ALL);
          Pause.take(Duration.ofSeconds(1));
        }
        Pause.take(Duration.ofSeconds(1)); // Allows for a run that starts late.
        return figures(outputs, first, count);
      } finally {
        instances.forEach(instance -> instance.destroyForcibly().onExit().join());
      }
    }
  }

  /** Waits until both instances have started, and one of them leads. */
  private static void awaitJobs(List<Path> outputs) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!haveStarted(outputs)) {
      if (System.nanoTime() - end > 0) {
        throw new TimeoutException("The jobs did not begin within " + LIMIT + "; see " + outputs);
      }
      Pause.take(Duration.ofMillis(50));
    }
  }

  private static boolean haveStarted(List<Path> outputs) throws IOException {
    boolean leads = false;
    for (Path output : outputs) {
      if (Files.readAllLines(output).stream().noneMatch(line -> line.startsWith("READY "))) {
        return false;
      }
      leads |= !dueTimes(output, Variant.LEADER).isEmpty();
    }
    return leads;
  }

  private static List<Figure> figures(List<Path> outputs, long first, int count)
      throws IOException {
    Samples samples = new Samples();
    for (Variant variant : Variant.values()) {
      List<Set<Long>> runs = new ArrayList<>();
      for (Path output : outputs) {
        Set<Long> times = dueTimes(output, variant);
        times.removeIf(time -> time < first || time >= first + count);
        runs.add(times);
      }
      Set<Long> both = new HashSet<>(runs.get(0));
      both.retainAll(runs.get(1));
      int all = runs.get(0).size() + runs.get(1).size();
      int fewer = Math.min(runs.get(0).size(), runs.get(1).size());
      samples.add(variant.title, ALL, "runs", all);
      samples.add(variant.title, LESS_BUSY, "runs", fewer);
      samples.add(variant.title, TWICE, "times", both.size());
    }
    return samples.figures();
  }

  /** The seconds for which an instance has run a job; each run begins just after its second. */
  private static Set<Long> dueTimes(Path output, Variant variant) throws IOException {
    Set<Long> times = new HashSet<>();
    for (String line : Files.readAllLines(output)) {
      if (line.startsWith(variant.name() + " ")) {
        times.add(Long.parseLong(line.substring(line.indexOf(' ') + 1)) / 1000);
      }
    }
    return times;
  }
}
