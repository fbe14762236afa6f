package io.primacy.election.core.node;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.spi.BatchingConnection;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.TestProvider;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A node of a {@link SimulatedCluster}, with its current process and that process's contenders. */
final class SimulatedNode {

  final String name;
  final String application; // If not null, the node takes a free name of this application.
  final Timing timing;
  final Map<String, SimulatedContender> contenders = new TreeMap<>();
  final FaultyStore.Link link = new FaultyStore.Link();
  FaultyMachine machine;
  Node process;
  boolean closing;

  private final SimulatedCluster cluster;
  private final SafetyChecker checker;
  private final SimulatedLedger ledger;

  private final double rate;

  SimulatedNode(
      SimulatedCluster cluster, String name, Timing timing, double rate, SimulatedLedger ledger) {
    this(cluster, name, null, timing, rate, ledger);
  }

  SimulatedNode(
      SimulatedCluster cluster,
      String name,
      String application,
      Timing timing,
      double rate,
      SimulatedLedger ledger) {
    this.cluster = cluster;
    this.name = name;
    this.application = application;
    this.timing = timing;
    this.rate = rate;
    this.checker = cluster.checker;
    this.ledger = ledger;
    start();
    checker.watch(this);
  }

  void start() {
    machine = cluster.mutations.newMachine(cluster.scheduler, rate);
    contenders.clear();
    closing = false;
    ElectionsConfig.Builder named =
        application == null
            ? ElectionsConfig.builder().node(name)
            : ElectionsConfig.builder().application(application);
    ElectionProvider network = cluster.store.provider(machine, link);
    ElectionProvider store =
        cluster.batchesWrites
            ? new TestProvider(context ->
                new BatchingConnection(network.open(context), cluster.store, machine, context))
            : network;
    ElectionsConfig config = named.timing(timing).provider(store).build();
    process =
        cluster.changesLeases
            ? Node.open(
                config,
                machine,
                cluster.mutations.safety(),
                new RandomLeases(Double.doubleToLongBits(rate) ^ cluster.scheduler.now(), timing))
            : Node.open(config, machine, cluster.mutations.safety());
    process.failed().thenAccept(why -> checker.fail("L9: " + name + " failed: " + why));
    checker.note(() -> name + " starts");
  }

  void kill() {
    checker.note(() -> name + " is killed");
    machine.kill();
  }

  LeaderElection election(String election) {
    return process.election(election);
  }

  void campaign(String election, Candidacy candidacy) {
    SimulatedContender contender = stand(election, candidacy);
    contender.handle.campaign(candidacy, contender);
  }

  /** Records what the checks expect of a candidate, and returns its contender. */
  SimulatedContender stand(String election, Candidacy candidacy) {
    SimulatedContender contender =
        contenders.computeIfAbsent(election, e -> new SimulatedContender(e, election(e)));
    Internals.administration(process).managed(election).describe(contender, contender);
    contender.campaigning = true;
    contender.withdrawn = false;
    contender.confirmedIneligible = false;
    contender.eligible = candidacy.eligible();
    contender.priority = candidacy.priority();
    contender.changes++;
    return contender;
  }

  void withdraw(SimulatedContender contender) {
    contender.campaigning = false;
    contender
        .handle
        .withdraw()
        .thenRun(() -> {
          if (!contender.campaigning) {
            checker.note(() -> contender + " is out");
            contender.withdrawn = true;
          }
        });
  }

  void eligible(SimulatedContender contender, boolean eligible) {
    contender.eligible = eligible;
    contender.confirmedIneligible = false;
    long change = ++contender.changes;
    contender
        .handle
        .eligible(eligible)
        .thenRun(() -> contender.confirmedIneligible = !eligible && contender.changes == change);
  }

  /** Closes the node cleanly, and ends the process afterwards. */
  void close() {
    checker.note(() -> name + " closes");
    closing = true;
    FaultyMachine closed = machine;
    List<SimulatedContender> working = List.copyOf(contenders.values());
    process
        .closeAsync()
        .thenRun(() -> {
          checker.note(() -> name + " is closed");
          endOnceWorkHasEnded(closed, working);
        });
  }

  /** The threads of the work can keep a process alive after it has closed its node. */
  private void endOnceWorkHasEnded(FaultyMachine closed, List<SimulatedContender> working) {
    if (working.stream().anyMatch(SimulatedContender::hasStuckWork)) {
      closed.schedule(Simulation.LEASE / 2, () -> endOnceWorkHasEnded(closed, working));
    } else {
      closed.kill();
    }
  }

  boolean isUp() {
    return !machine.isKilled() && !closing;
  }

  boolean mayLead(String election) {
    SimulatedContender contender = contenders.get(election);
    return isUp() && contender != null && contender.campaigning && contender.eligible;
  }

  /**
   * The application's code in one election. It reports each callback to the {@link SafetyChecker}.
   */
  final class SimulatedContender implements Contender, WorkReports {
    final String election;
    final LeaderElection handle;
    boolean campaigning; // The test wants it to be a candidate.
    boolean eligible = true;
    int priority;
    boolean withdrawn; // Its withdrawal has been confirmed.
    boolean confirmedIneligible; // Its ineligibility has been confirmed.
    boolean failing; // Its callback throws.
    long changes; // Counts changes of the candidacy, to recognize outdated confirmations.
    Leadership current; // Granted and not revoked yet.
    long lastToken;
    ElectionView lastView;
    long lastShown;
    long floor; // Its tokens must be above this.
    boolean active; // The ledger has accepted its token.
    long incarnation; // The session of its last leadership.
    LateWork lateWork; // Null once all its work has ended.

    SimulatedContender(String election, LeaderElection handle) {
      this.election = election;
      this.handle = handle;
    }

    String node() {
      return name;
    }

    Optional<Leadership> leadership() {
      return handle.leadership();
    }

    @Override
    public void granted(Leadership leadership) {
      checker.granted(this, leadership);
      incarnation = process.session().incarnation();
      if (failing) {
        throw new IllegalStateException("thrown by a contender of the simulation");
      }
      active = ledger.enter(election, leadership.token().value());
      if (!active) {
        raise();
      }
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      active = false;
      checker.revoked(this, leadership, reason);
      if (cluster.hasSlowWork && cluster.scheduler.chance(0.6)) {
        lateWork = new LateWork(cluster, SimulatedNode.this, this, leadership.token(), reason);
      }
    }

    @Override
    public String describeWork() {
      return WorkReports.plain(this).describeWork();
    }

    @Override
    public boolean hasStuckWork() {
      return lateWork != null;
    }

    /** Raises future tokens above the highest one that the ledger has seen. */
    void raise() {
      long seen = ledger.floor(election);
      if (seen > 0) {
        checker.note(() -> this + " is told that the ledger has seen " + seen);
        handle.raiseAbove(new FencingToken(seen)).thenRun(() -> floor = Math.max(floor, seen));
      }
    }

    @Override
    public String toString() {
      return name + " in " + election;
    }
  }
}
