package io.primacy.lab.bench;

import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.AdvisoryLockLibrary;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Primacy and a PostgreSQL advisory lock, when the leader is killed, frozen or cut off. */
final class AdvisoryLockFailover extends Measurement {

  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration LIMIT = LEASE.multipliedBy(5);
  private static final int ROUNDS = 7;

  private enum Fault {
    KILLED("Crash"),
    FROZEN("Frozen process"),
    CUT_OFF("Lost network");

    private final String title;

    Fault(String title) {
      this.title = title;
    }

    String failover() {
      return title + ": failover";
    }

    String overlap() {
      return title + ": two leaders";
    }
  }

  AdvisoryLockFailover() {
    super("advisory", "PostgreSQL advisory lock");
  }

  @Override
  String about() {
    return """
    The standby waits in `pg_advisory_lock`, and the leader sends `select 1` four times per \
    lease. *With timeouts*, `idle_session_timeout` is one lease, and the leader stops if an \
    answer takes half a lease. *Failover* runs from the fault until the standby leads; a run \
    without one within %d s counts as *no new leader*, and *Values* is the number of such \
    runs. *Two leaders* is how long both \
    processes believe that they lead, not counting the freeze, which ends with the failover. \
    For the lost network, a proxy drops all data and hides closed connections. TCP \
    keepalives, which Linux begins after two hours by default, are not measured.\
    """
        .formatted(LIMIT.toSeconds());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row[] rows = {
      Row.primacy(LEASE),
      Row.rival(AdvisoryLockLibrary.PLAIN.name(), Lease.NONE),
      Row.rival(AdvisoryLockLibrary.WITH_TIMEOUTS.name(), Lease.of(LEASE))
    };
    List<Comparison> all = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      all.add(Comparison.of(fault.failover(), fault.failover(), rows));
      if (fault != Fault.KILLED) {
        all.add(Comparison.of(fault.overlap(), fault.overlap(), rows));
      }
    }
    return all;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : ROUNDS;
    Samples samples = new Samples();
    try (PostgresServer server = PostgresServer.start();
        Steps steps = new Steps()) {
      for (int round = 0; round < rounds; round++) {
        for (Fault fault : Fault.values()) {
          progress.at(round, rounds, fault.title);
          measure(fault, fault.name() + round, server, steps, samples);
        }
      }
    }
    return samples.figures();
  }

  private static void measure(
      Fault fault, String name, PostgresServer server, Steps steps, Samples samples)
      throws Exception {
    List<Trial> trials = new ArrayList<>();
    try {
      for (ElectionLibrary library : ElectionLibraries.withAdvisoryLocks()) {
        trials.add(new Trial(library, name + "-" + trials.size(), server.port()));
      }
      // All processes are started before a failover is timed.
      steps.forEach(trials, trial -> trial.pair.start());
      Pause.take(LEASE.dividedBy(2).plus(steps.randomPart(LEASE)));
      steps.forEach(trials, trial -> trial.inject(fault));
      for (Trial trial : trials) {
        samples.addGap(trial.library.name(), fault.failover(), trial.failover);
        if (trial.overlap.isPresent()) {
          samples.addGap(trial.library.name(), fault.overlap(), trial.overlap);
        }
      }
    } finally {
      for (Trial trial : trials) {
        trial.close();
      }
    }
  }

  /** Two processes with the same library, each behind its own proxy. */
  private static final class Trial {

    private final ElectionLibrary library;
    private final String election;
    private final Path folder = ScratchFolders.create();
    private final TcpProxy first;
    private final TcpProxy second;
    private final Pair<LibraryParticipant> pair = new Pair<>(this::start);
    private OptionalLong failover = OptionalLong.empty();
    private OptionalLong overlap = OptionalLong.empty();

    Trial(ElectionLibrary library, String election, int port) throws IOException {
      this.library = library;
      this.election = election;
      this.first = new TcpProxy(port);
      this.second = new TcpProxy(port);
    }

    private LibraryParticipant start(String name) throws IOException {
      String node = election + "-" + name; // All trials share one server.
      String url = PostgresServer.url(URI.create("//" + proxyOf(node).connect()).getPort());
      return new LibraryParticipant(library, url, node, LEASE, election, Behavior.POLLS, folder);
    }

    private TcpProxy proxyOf(String node) {
      return node.endsWith(Pair.FIRST) ? first : second;
    }

    void inject(Fault fault) throws Exception {
      LibraryParticipant leader = pair.leader();
      LibraryParticipant standby = pair.follower();
      long begun = System.nanoTime();
      switch (fault) {
        case KILLED -> leader.kill();
        case FROZEN -> leader.freeze();
        case CUT_OFF -> {
          proxyOf(leader.node()).silence();
          proxyOf(leader.node()).dropAll();
        }
      }
      standby.awaitLeader(begun, LIMIT).ifPresent(at -> failover = OptionalLong.of(at - begun));
      if (fault == Fault.FROZEN) {
        leader.thaw();
      }
      if (fault != Fault.KILLED && failover.isPresent()) {
        Pause.take(LEASE);
        overlap = TwoLeaders.shared(leader, List.of(standby), true);
      }
    }

    void close() throws IOException {
      pair.close();
      first.close();
      second.close();
    }
  }
}
