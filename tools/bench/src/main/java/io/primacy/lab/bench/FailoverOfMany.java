package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The time without a leader after the process that led many elections was killed. */
final class FailoverOfMany extends Measurement {

  private static final Duration SESSION = Duration.ofSeconds(4);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int COUNT = 10_000;
  private static final int QUICK_COUNT = 1_000;
  private static final int ROUNDS = 4; // With fewer, no difference could be significant.

  FailoverOfMany() {
    super("failover", "Failover of many elections");
  }

  @Override
  String about() {
    return """
    One process leads %s elections over one ZooKeeper connection, and a second one is a \
    candidate in all of them. The time runs from `kill -9` until the second one leads the \
    last election.\
    """
        .formatted(Figure.format(COUNT));
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    int count = quick ? QUICK_COUNT : COUNT;
    return List.of(
        ManyElections.ofAllRecipes(
            "Failover of all " + Figure.format(count), last(count), SESSION));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : ROUNDS;
    int count = quick ? QUICK_COUNT : COUNT;
    List<ElectionLibrary> libraries = ElectionLibraries.withAllRecipes();
    Path folder = ScratchFolders.create();
    Samples samples = new Samples();
    int done = 0;
    try (Steps steps = new Steps()) {
      for (int round = 0; round < rounds; round++) {
        Duration before = SESSION.plus(steps.randomPart(SESSION)); // The same for all libraries.
        for (ElectionLibrary library : Steps.order(round, libraries)) {
          progress.at(done++, rounds * libraries.size(), library.name());
          samples.add(
              library.name(), last(count), "ms", measure(library, count, before, folder) / 1e6);
        }
      }
    }
    return samples.figures();
  }

  /** Returns the nanoseconds from the kill until all elections have a new leader. */
  private static double measure(ElectionLibrary library, int count, Duration before, Path folder)
      throws Exception {
    try (ZooKeeperServer server = new ZooKeeperServer();
        CrowdParticipant first =
            new CrowdParticipant(library, server.connect(), "a", SESSION, count, folder)) {
      first.awaitLeaderships(count, LIMIT);
      try (CrowdParticipant second =
          new CrowdParticipant(library, server.connect(), "b", SESSION, count, folder)) {
        second.awaitCandidate(LIMIT);
        Pause.take(before);
        long killed = first.kill();
        return Collections.max(second.awaitLeaderships(count, LIMIT)) - killed;
      }
    }
  }

  private static String last(int count) {
    return "the last of " + Figure.format(count);
  }
}
