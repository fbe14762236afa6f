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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The time without a leader after the process of the leader was killed. */
final class CrashFailover extends Measurement {

  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final String ELECTION = "crash";
  private static final String KILLED = "kill -9";
  private static final String SUPERVISED = "Primacy supervised";

  CrashFailover() {
    super("crash", "Crash failover on ZooKeeper");
  }

  @Override
  String about() {
    return """
    The leader gets `kill -9` at a random moment; the time runs until the first action of \
    the next leader. Most of it is the rest of the lease or session. A supervisor (`primacy \
    run --supervised`) closes the session at once, but only if its machine survives. Curator \
    has no counterpart to it.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Lease lease = Lease.of(SESSION);
    return List.of(
        Comparison.of(
            "Failover after a crash",
            KILLED,
            Row.primacy(SESSION),
            Row.rival("LeaderLatch", lease),
            Row.ours(SUPERVISED, lease).named("Primacy with supervisor")));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : 15;
    Samples samples = new Samples();
    List<Contest> contests = new ArrayList<>();
    try (ZooKeeperServer server = new ZooKeeperServer();
        Steps steps = new Steps()) {
      try {
        Path folder = ScratchFolders.create();
        String service = server.connect();
        for (ElectionLibrary library : ElectionLibraries.on(Backend.ZOOKEEPER)) {
          contests.add(
              new Contest(
                  library.name(),
                  node ->
                      new LibraryParticipant(
                          library, service, node, SESSION, ELECTION, Behavior.PLAIN, folder)));
        }
        contests.add(
            new Contest(
                SUPERVISED,
                node ->
                    new SupervisedParticipant(service, node, SESSION, List.of(ELECTION), folder)));
        progress.at(0, rounds, "starting");
        killLeaders(contests, rounds, steps, samples, progress);
      } finally {
        contests.forEach(contest -> contest.pair.close());
      }
    }
    return samples.figures();
  }

  /** Kills the leader of each contest in each round, and adds the times without a leader. */
  private static void killLeaders(
      List<Contest> contests, int rounds, Steps steps, Samples samples, Progress progress)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      // All processes are started before a failover is timed.
      steps.forEach(contests, Contest::prepare);
      progress.at(round, rounds, "kill " + (round + 1) + " of " + rounds);
      List<Callable<OptionalLong>> kills = new ArrayList<>();
      for (Contest contest : contests) {
        Duration before = steps.randomPart(SESSION);
        kills.add(() -> contest.kill(before, SESSION));
      }
      List<OptionalLong> gaps = steps.together(kills);
      for (int i = 0; i < gaps.size(); i++) {
        samples.addGap(contests.get(i).name, KILLED, gaps.get(i));
      }
    }
  }

  /** The two processes of one library. */
  static final class Contest {

    private final String name;
    final Pair<Participant> pair;
    private @Nullable Participant dead;

    Contest(String name, Pair.Starter<Participant> starter) {
      this.name = name;
      this.pair = new Pair<>(starter);
    }

    /** The leader that was killed last; empty if nobody replaced it. */
    Optional<Participant> dead() {
      return Optional.ofNullable(dead);
    }

    void prepare() throws Exception {
      if (dead == null) {
        pair.start();
      } else {
        pair.replace(dead);
      }
    }

    /** Kills the leader after a pause; returns the time until the other process leads. */
    OptionalLong kill(Duration before, Duration session) throws Exception {
      Pause.take(before);
      Participant leader = pair.leader();
      Participant follower = pair.follower();
      long killed = leader.kill();
      OptionalLong leads =
          follower.awaitLeader(killed, session.multipliedBy(Pair.MAX_FAILOVER_SESSIONS));
      dead = leads.isPresent() ? leader : null; // Otherwise both processes are started again.
      return leads.isPresent() ? OptionalLong.of(leads.getAsLong() - killed) : leads;
    }
  }
}
