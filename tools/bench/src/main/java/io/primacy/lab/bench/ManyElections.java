package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.PrimacyLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The cost of acquiring and holding many elections over one connection. */
final class ManyElections extends Measurement {

  private static final int COUNT = 1_000;
  private static final int ROUNDS = 10;
  private static final Duration SESSION = Duration.ofSeconds(10);
  private static final Duration SETTLED = Duration.ofSeconds(2); // By then the library is idle.
  private static final Duration FIRST_SETTLED = Duration.ofMillis(500);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int BUSY_ROUNDS = 5;
  private static final Duration BUSY_SESSION = Duration.ofSeconds(4);

  private static final String ACQUIRE = "acquire each of " + Figure.format(COUNT);
  private static final String HEAP = "heap of each of " + Figure.format(COUNT);
  private static final String LOST = "lost in a start on busy processors";

  ManyElections() {
    super("elections", "Many elections on one ZooKeeper connection");
  }

  @Override
  String about() {
    return """
    One client enters %s new elections on a new ZooKeeper server, all without waiting and \
    without a competitor; the time runs until it leads them all. LeaderSelector and InterProcessMutex block, so each \
    election has a thread of its own. Primacy batches its requests, and sets its watches \
    after the measured time. *Heap* counts the additional reachable objects, and so not the \
    stacks of those threads. *Lost*: a new process starts all elections while other threads \
    keep every processor busy.\
    """
        .formatted(Figure.format(COUNT));
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    return List.of(
        ofAllRecipes("Time to acquire, per election", ACQUIRE, SESSION),
        ofAllRecipes("Heap per election", HEAP, SESSION),
        Comparison.of("Lost while starting on busy processors", LOST, Row.primacy(BUSY_SESSION)));
  }

  /** A row for Primacy, and one for each recipe of Curator. */
  static Comparison ofAllRecipes(String title, String quantity, Duration session) {
    Comparison comparison = Comparison.of(title, quantity, Row.primacy(session));
    List<ElectionLibrary> libraries = ElectionLibraries.withAllRecipes();
    for (ElectionLibrary recipe : libraries.subList(1, libraries.size())) {
      comparison = comparison.and(Row.rival(recipe.name(), Lease.of(session)));
    }
    return comparison;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    int rounds = quick ? 1 : ROUNDS;
    for (int round = 0; round < rounds; round++) {
      progress.at(round, rounds, "round " + (round + 1) + " of " + rounds);
      for (ElectionLibrary library : Steps.order(round, ElectionLibraries.withAllRecipes())) {
        measure(library, samples);
      }
    }
    for (int round = 0; round < (quick ? 1 : BUSY_ROUNDS); round++) {
      progress.at(rounds - 1, rounds, "on busy processors");
      samples.add("Primacy", LOST, "leaderships", lostInBusyStart());
    }
    return samples.figures();
  }

  /**
   * Counts lost leaderships. The only candidate wins every lost election again, so each leadership
   * beyond the first stands for one loss.
   */
  private static int lostInBusyStart() throws Exception {
    ElectionLibrary primacy = new PrimacyLibrary(Backend.ZOOKEEPER);
    Path folder = ScratchFolders.create();
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      BusyProcessors busy = BusyProcessors.start(LIMIT);
      try (busy;
          CrowdParticipant crowd =
              new CrowdParticipant(primacy, server.connect(), "a", BUSY_SESSION, COUNT, folder)) {
        crowd.awaitLeaderships(COUNT, LIMIT);
        Pause.take(BUSY_SESSION.multipliedBy(2));
        return crowd.leaderships() - COUNT;
      }
    }
  }

  private static void measure(ElectionLibrary library, Samples samples) throws Exception {
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      Client client = library.connect(server.connect(), "a", SESSION);
      try {
        leadAll(client, "warm", 1);
        Pause.take(FIRST_SETTLED);
        long heapBefore = JvmStatistics.reachableBytes();
        long begun = System.nanoTime();
        List<Candidate> candidates = leadAll(client, "e", COUNT);
        double acquired = (System.nanoTime() - begun) / 1e6;
        samples.add(library.name(), ACQUIRE, "ms", acquired / COUNT);
        Pause.take(SETTLED);
        double heap = (JvmStatistics.reachableBytes() - heapBefore) / (double) COUNT;
        samples.add(library.name(), HEAP, "bytes", heap);
        if (!candidates.stream().allMatch(Candidate::isLeader)) {
          throw new IllegalStateException(
              library.name() + " lost an election during the measurement");
        }
      } finally {
        client.close();
      }
    }
  }

  private static List<Candidate> leadAll(Client client, String prefix, int count) throws Exception {
    CountDownLatch led = new CountDownLatch(count);
    List<Candidate> candidates = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      candidates.add(client.campaign(prefix + i, LeaderTask.onStart(led::countDown)));
    }
    if (!led.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException(led.getCount() + " elections have no leader");
    }
    return candidates;
  }
}
