package io.primacy.lab.bench;

import io.primacy.lab.bench.library.BareZooKeeper;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.TargetedCandidate;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The time without a leader when the leader gives up the leadership in a planned way. */
final class PlannedHandover extends Measurement {

  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final int ROUNDS = 30;
  private static final int QUICK_ROUNDS = 5;
  private static final int FIRST = 30;
  private static final int QUICK_FIRST = 5;
  private static final int WARM_UP_ROUNDS = 300;
  private static final Duration WARM_UP = Duration.ofSeconds(60);
  private static final Duration QUICK_WARM_UP = Duration.ofSeconds(16);

  /*
   * In production, a standby has usually been waiting for a long time. Primacy's leader hands over
   * only to a standby that it has seen renew its session, which happens four times per session
   * timeout.
   */
  private static final Duration STANDBY = SESSION.dividedBy(2);
  /* Lets a library finish its remaining work before the next one is measured. */
  private static final Duration REST = Duration.ofMillis(50);

  private static final String CLOSE = "close";
  private static final String TARGETED = "targeted handover";
  private static final String BARE = BareZooKeeper.NAME;

  /** One measured value of a round. */
  private interface Turn {
    void take(Samples samples) throws Exception;
  }

  PlannedHandover() {
    super("handover", "Planned handover on ZooKeeper");
  }

  @Override
  String about() {
    return """
    The time without a leader, from the last action of the old leader to the first one of \
    the next. Two participants run in one JVM, each with its own connection, after up to %d \
    handovers as a warm-up. For *first one in a new JVM*, each value comes from two \
    processes that were started for it a few seconds before. By then, Primacy's renewals \
    have run its code for writing, while LeaderLatch has been idle. The plain client elects nobody; it shows how fast this server is.\
    """
        .formatted(WARM_UP_ROUNDS);
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(SESSION);
    Row latch = Row.rival("LeaderLatch", Lease.of(SESSION));
    return List.of(
        Comparison.of("The leader leaves", CLOSE, primacy, latch),
        Comparison.of("The same, first one in a new JVM", FirstHandover.QUANTITY, primacy, latch),
        Comparison.of("The leader names its successor", TARGETED, primacy),
        Comparison.of(
            "One write, notification and read",
            BARE,
            Row.uncompared(BARE, Lease.NONE).named("plain ZooKeeper client")));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? QUICK_ROUNDS : ROUNDS;
    Samples measured = new Samples();
    FirstHandover.measure(quick ? QUICK_FIRST : FIRST, measured, progress);
    List<Contest> contests = new ArrayList<>();
    try (ZooKeeperServer server = new ZooKeeperServer();
        BareZooKeeper.Transfer bare = new BareZooKeeper.Transfer(server.connect())) {
      try {
        for (ElectionLibrary library : ElectionLibraries.on(Backend.ZOOKEEPER)) {
          contests.add(new Contest(library, server.connect()));
        }
        List<Turn> turns = new ArrayList<>();
        contests.forEach(contest -> turns.add(contest::close));
        turns.add(samples -> samples.add(BARE, BARE, "ms", bare.measure() / 1e6));
        progress.at(0, rounds, "warming up");
        warmUp(contests, bare, quick ? QUICK_WARM_UP : WARM_UP);
        for (int round = 0; round < rounds; round++) {
          progress.at(round, rounds, "round " + (round + 1) + " of " + rounds);
          Pause.take(STANDBY);
          for (Turn turn : Steps.order(round, turns)) {
            Pause.take(REST);
            turn.take(measured);
          }
          Pause.take(STANDBY);
          for (Contest contest : Steps.order(round, contests)) {
            Pause.take(REST);
            contest.handOver(measured);
          }
        }
      } finally {
        for (Contest contest : contests) {
          contest.end();
        }
      }
    }
    return measured.figures();
  }

  private static void warmUp(List<Contest> contests, BareZooKeeper.Transfer bare, Duration limit)
      throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    for (int round = 0; round < WARM_UP_ROUNDS && System.nanoTime() < deadline; round++) {
      Samples ignored = new Samples();
      for (Contest contest : Steps.order(round, contests)) {
        contest.close(ignored);
        contest.handOver(ignored);
      }
      bare.measure();
    }
  }

  /** Two participants that use the same library and lead in turns. */
  private static final class Contest {

    private final ElectionLibrary library;
    private final List<Client> clients;
    private final List<TimedTask> tasks = List.of(new TimedTask(), new TimedTask());
    private final List<Candidate> candidates = new ArrayList<>();
    private int leading;

    Contest(ElectionLibrary library, String service) throws Exception {
      this.library = library;
      clients =
          List.of(library.connect(service, "a", SESSION), library.connect(service, "b", SESSION));
      candidates.add(clients.get(0).campaignAndWait("handover", tasks.get(0)));
      tasks.get(0).awaitStart();
      candidates.add(clients.get(1).campaignAndWait("handover", tasks.get(1)));
    }

    void close(Samples samples) throws Exception {
      int from = leading;
      candidates.get(from).leave();
      samples.add(library.name(), CLOSE, "ms", gap(from) / 1e6);
      candidates.set(from, clients.get(from).campaignAndWait("handover", tasks.get(from)));
    }

    void handOver(Samples samples) throws Exception {
      if (candidates.get(leading) instanceof TargetedCandidate candidate) {
        int from = leading;
        candidate.handOverTo(from == 0 ? "b" : "a");
        samples.add(library.name(), TARGETED, "ms", gap(from) / 1e6);
      }
    }

    private long gap(int from) throws Exception {
      leading = 1 - from;
      return tasks.get(leading).awaitStart() - tasks.get(from).stopped;
    }

    void end() throws Exception {
      for (Client client : clients) {
        client.close();
      }
    }
  }

  /** A leader's task that records the times at which it starts and stops. */
  static final class TimedTask implements LeaderTask {

    private static final int LIMIT_SECONDS = 60;

    private final LinkedBlockingQueue<Long> starts = new LinkedBlockingQueue<>();
    private volatile long stopped;

    @Override
    public void start() {
      starts.add(System.nanoTime());
    }

    @Override
    public void stop() {
      stopped = System.nanoTime();
    }

    /** Waits for the next start that was not returned yet. */
    long awaitStart() throws InterruptedException, TimeoutException {
      Long at = starts.poll(LIMIT_SECONDS, TimeUnit.SECONDS);
      if (at == null) {
        throw new TimeoutException("No participant led within " + LIMIT_SECONDS + " s");
      }
      return at;
    }
  }
}
