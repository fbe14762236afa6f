package io.primacy.lab.bench;

import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.LibraryParticipant.Interval;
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
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** The time during which two processes were both told by their library that they lead. */
final class TwoLeaders extends Measurement {

  private static final Duration SESSION = Duration.ofSeconds(2);

  /** A fault of the leader's process or connection that ends after a while. */
  private enum Fault {
    FROZEN("frozen", Behavior.POLLS),
    BLOCKED("cut off, listener blocked", Behavior.BLOCKS);

    private final String label;
    private final Behavior behavior;

    Fault(String label, Behavior behavior) {
      this.label = label;
      this.behavior = behavior;
    }

    void begin(LibraryParticipant leader, TcpProxy connection) throws Exception {
      if (this == FROZEN) {
        leader.freeze();
      } else {
        connection.dropAll();
      }
    }

    void end(LibraryParticipant leader, TcpProxy connection) throws Exception {
      if (this == FROZEN) {
        leader.thaw();
      } else {
        connection.heal();
      }
    }
  }

  TwoLeaders() {
    super("belief", "Two leaders at once");
  }

  @Override
  String about() {
    return """
    Split brain on ZooKeeper: each process asks its library every millisecond whether it \
    leads. The table shows how long both think so, not counting pauses of the process, until \
    one lease after the fault. *Frozen*: SIGSTOP suspends the leader until another process \
    leads, and for at least two leases. *Cut off*: its connection transmits nothing, and the \
    callback that should stop its work never returns. LeaderLatch answers from a field that \
    a callback updates; Primacy checks the lease on every call. The blocked listener runs on \
    Curator's own thread, which is the default, and the end of the observation limits the \
    time. A listener with an executor of its own would not block that thread. This is not \
    measured, so the row has no result.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(SESSION);
    Row latch = Row.rival("LeaderLatch", Lease.of(SESSION));
    return List.of(
        Comparison.of("A frozen leader resumes", Fault.FROZEN.label, primacy, latch),
        Comparison.of(
                "The leader is cut off, and its listener blocks",
                Fault.BLOCKED.label,
                primacy,
                latch)
            .withoutVerdictFor(latch.peer()));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : 10;
    Path folder = ScratchFolders.create();
    Samples samples = new Samples();
    try (ZooKeeperServer server = new ZooKeeperServer();
        Steps steps = new Steps()) {
      for (int round = 0; round < rounds; round++) {
        progress.at(round, rounds, "fault " + (round + 1) + " of " + rounds);
        List<Trial> trials = new ArrayList<>();
        for (Fault fault : Fault.values()) {
          for (ElectionLibrary library : ElectionLibraries.on(Backend.ZOOKEEPER)) {
            String election = fault.name() + round;
            Duration before = steps.randomPart(SESSION);
            trials.add(new Trial(library, fault, election, before, server.port(), folder));
          }
        }
        List<OptionalLong> shared =
            steps.together(trials.stream().<Callable<OptionalLong>>map(t -> t::run).toList());
        for (int i = 0; i < shared.size(); i++) {
          Trial trial = trials.get(i);
          samples.addGap(trial.library.name(), trial.fault.label, shared.get(i));
        }
      }
    }
    return samples.figures();
  }

  /**
   * Ends all processes and returns the nanoseconds during which the old leader and another process
   * both counted as leader; empty if no other process led, because then the run shows nothing.
   */
  static OptionalLong shared(
      LibraryParticipant leader, List<LibraryParticipant> others, boolean replaced)
      throws Exception {
    leader.finish();
    List<Interval> led = new ArrayList<>();
    for (LibraryParticipant other : others) {
      other.finish();
      led.addAll(other.led());
    }
    long shared = Interval.shared(leader.led(), led);
    boolean shows = replaced && !leader.led().isEmpty() && !led.isEmpty();
    return shows || shared > 0 ? OptionalLong.of(shared) : OptionalLong.empty();
  }

  /**
   * Two processes with the same library, of which the leader has a temporary fault.
   *
   * @param election a name that has not been used before
   * @param before the delay before the fault
   */
  private record Trial(
      ElectionLibrary library,
      Fault fault,
      String election,
      Duration before,
      int port,
      Path folder) {

    OptionalLong run() throws Exception {
      try (TcpProxy connectionOfA = new TcpProxy(port);
          TcpProxy connectionOfB = new TcpProxy(port);
          Pair<LibraryParticipant> pair =
              new Pair<>(
                  node -> start(node, node.equals(Pair.FIRST) ? connectionOfA : connectionOfB))) {
        pair.start();
        Pause.take(before);
        LibraryParticipant leader = pair.leader();
        LibraryParticipant follower = pair.follower();
        TcpProxy connection =
            leader.node().equals(node(Pair.FIRST)) ? connectionOfA : connectionOfB;
        long begun = System.nanoTime();
        fault.begin(leader, connection);
        Pause.take(SESSION.multipliedBy(2));
        boolean replaced =
            follower
                .awaitLeader(begun, SESSION.multipliedBy(Pair.MAX_FAILOVER_SESSIONS))
                .isPresent();
        fault.end(leader, connection);
        Pause.take(SESSION);
        return shared(leader, List.of(follower), replaced);
      }
    }

    private LibraryParticipant start(String node, TcpProxy connection) throws Exception {
      return new LibraryParticipant(
          library, connection.connect(), node(node), SESSION, election, fault.behavior, folder);
    }

    /* Several trials share one server, and node names must be unique there. */
    private String node(String name) {
      return election + "-" + name;
    }
  }
}
