package io.primacy.lab.bench;

import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.cluster.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The first handover between two processes that were just started. In production, a handover is
 * rare, so its code is not JIT-compiled yet, and some of its classes are not loaded yet.
 */
final class FirstHandover {

  static final String QUANTITY = "first handover";

  private static final Duration SESSION = Duration.ofSeconds(2);

  /** Gives the standby time to renew its session, and both processes time to finish starting. */
  private static final Duration STANDBY = SESSION;

  /** Lets the processes of one library finish before those of the next one are measured. */
  private static final Duration REST = Duration.ofMillis(300);

  private record Contest(ElectionLibrary library, Pair<LibraryParticipant> pair) {}

  private FirstHandover() {}

  /** Measures Primacy and LeaderLatch in turns, with new processes in each round. */
  static void measure(int rounds, Samples samples, Measurement.Progress progress) throws Exception {
    Path folder = ScratchFolders.create();
    try (ZooKeeperServer server = new ZooKeeperServer();
        Steps steps = new Steps()) {
      for (int round = 0; round < rounds; round++) {
        progress.at(round, rounds, "first handover " + (round + 1) + " of " + rounds);
        List<Contest> contests = new ArrayList<>();
        try {
          for (ElectionLibrary library : ElectionLibraries.on(Backend.ZOOKEEPER)) {
            contests.add(contest(library, server.connect(), "first" + round, folder));
          }
          steps.forEach(contests, contest -> contest.pair.start());
          Pause.take(STANDBY);
          for (Contest contest : Steps.order(round, contests)) {
            samples.addGap(contest.library.name(), QUANTITY, handOver(contest.pair));
            Pause.take(REST);
          }
        } finally {
          contests.forEach(contest -> contest.pair.close());
        }
      }
    }
  }

  /**
   * Each round uses new names, so that it need not wait for a killed process's session to expire.
   */
  private static Contest contest(
      ElectionLibrary library, String service, String election, Path folder) {
    return new Contest(
        library,
        new Pair<>(node ->
            new LibraryParticipant(
                library,
                service,
                election + "-" + node,
                SESSION,
                election,
                Behavior.PLAIN,
                folder)));
  }

  private static OptionalLong handOver(Pair<LibraryParticipant> pair) throws Exception {
    LibraryParticipant leader = pair.leader();
    LibraryParticipant follower = pair.follower();
    leader.leave();
    long stopped = leader.awaitStop(leader.leaderSince());
    OptionalLong leads =
        follower.awaitLeader(stopped, SESSION.multipliedBy(Pair.MAX_FAILOVER_SESSIONS));
    return leads.isPresent() ? OptionalLong.of(leads.getAsLong() - stopped) : leads;
  }
}
