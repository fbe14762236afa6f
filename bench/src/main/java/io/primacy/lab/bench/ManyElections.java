package io.primacy.lab.bench;

import io.primacy.lab.bench.library.BareZooKeeper;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.PrimacyLibrary;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Result.Goal;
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
  private static final Duration SETTLED = Duration.ofSeconds(2); // The library has no work left.
  /* What a process loads once, soon after its first session has opened, belongs to no election. */
  private static final Duration STARTED = SESSION.dividedBy(3);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int BUSY_ROUNDS = 5;
  private static final Duration BUSY_SESSION = Duration.ofSeconds(4);

  private static final String ACQUIRE = "acquire each of " + Figure.format(COUNT);
  private static final String HEAP = "heap of each of " + Figure.format(COUNT);
  private static final String LOST = "lost in a start on busy processors";

  ManyElections() {
    super("elections", "Many elections on one connection");
  }

  @Override
  String about() {
    return """
        *acquire*: from the first call until all %,d elections are led, divided by their number; all \
        are requested without waiting. They are new, so Primacy sets its watches after this time; \
        bare ZooKeeper sets none. *heap*: additional reachable objects, divided by the number \
        of elections. *lost*: a new process with a lease of %d s starts all elections while other \
        threads keep all processors busy; the highest value of %d starts counts."""
        .formatted(COUNT, BUSY_SESSION.toSeconds(), BUSY_ROUNDS);
  }

  @Override
  List<Goal> goals() {
    return List.of(
        Goal.ratio(
            "Time to acquire 1,000 elections, relative to bare ZooKeeper",
            "Primacy",
            ACQUIRE,
            BareZooKeeper.NAME,
            1.5),
        Goal.limit("Heap for each of 1,000 elections, in bytes", "Primacy", HEAP, 2_048),
        Goal.never(
            "Leaderships lost while 1,000 elections start on busy processors", "Primacy", LOST));
  }

  /** One measured library, or the bare client. */
  private interface Turn {
    void take(Samples samples) throws Exception;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    int rounds = quick ? 1 : ROUNDS;
    List<Turn> turns = new ArrayList<>();
    for (ElectionLibrary library : ElectionLibrary.on(Backend.ZOOKEEPER)) {
      turns.add(kept -> measure(library, kept));
    }
    turns.add(ManyElections::measureBare);
    for (int round = 0; round < rounds; round++) {
      progress.at(round, rounds, "round " + (round + 1) + " of " + rounds);
      for (Turn turn : Steps.order(round, turns)) {
        turn.take(samples);
      }
    }
    for (int round = 0; round < (quick ? 1 : BUSY_ROUNDS); round++) {
      progress.at(rounds - 1, rounds, "on busy processors");
      samples.add("Primacy", LOST, "leaderships", lostInBusyStart());
    }
    return samples.figures();
  }

  /** The only candidate leads each lost election again, so each further leadership is a loss. */
  private static int lostInBusyStart() throws Exception {
    ElectionLibrary primacy = new PrimacyLibrary(Backend.ZOOKEEPER);
    Path folder = MeasurementProcess.createFolder();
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

  private static void measureBare(Samples samples) throws Exception {
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      Pause.take(STARTED); // The server is as old as for the libraries.
      double written = BareZooKeeper.Acquisition.measure(COUNT, server.connect()) / 1e6;
      samples.add(BareZooKeeper.NAME, ACQUIRE, "ms", written / COUNT);
    }
  }

  private static void measure(ElectionLibrary library, Samples samples) throws Exception {
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      Client client = library.connect(server.connect(), "a", SESSION);
      try {
        leadAll(client, "warm", 1);
        Pause.take(STARTED);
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
