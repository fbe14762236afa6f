package io.primacy.election.tck.internal.cluster;

import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.servers.ServerGroup;
import java.util.List;
import java.util.Optional;

/**
 * The failure of one server, which a rule injects by calling {@link #begin}. If the kit does not
 * know which server leads the store, it repeats the rule's scenario for each server, so that one of
 * these <i>turns</i> hits the leader.
 */
public final class ServerLoss {

  /** What a rule does in each turn. It must end the outage that it begins. */
  public interface Scenario {
    void run(ServerLoss loss) throws Exception;
  }

  private final TckCluster cluster;
  private final Fault fault;
  private final StoreServers.Strike strike;
  private final int turn;

  private ServerLoss(TckCluster cluster, Fault fault, StoreServers.Strike strike, int turn) {
    this.cluster = cluster;
    this.fault = fault;
    this.strike = strike;
    this.turn = turn;
  }

  /** Runs the scenario in as many turns as are needed for the fault to hit the store's leader. */
  public static void runInTurns(TckCluster cluster, Fault fault, Scenario scenario)
      throws Exception {
    runInTurns(cluster, fault, cluster.servers().strikes(fault), scenario);
  }

  private static void runInTurns(
      TckCluster cluster, Fault fault, List<StoreServers.Strike> strikes, Scenario scenario)
      throws Exception {
    for (int turn = 0; turn < strikes.size(); turn++) {
      // The previous turn's server may accept connections before it has rejoined, so it gets a
      // lease to do so.
      if (turn > 0) {
        cluster.sleep(cluster.lease());
      }
      scenario.run(new ServerLoss(cluster, fault, strikes.get(turn), turn));
    }
  }

  /** Runs the scenario with a stopped leader, and also with each follower that the kit can stop. */
  public static void runForEveryServer(TckCluster cluster, Scenario scenario) throws Exception {
    runInTurns(cluster, Fault.STOP_ONE_SERVER, cluster.servers().stopStrikes(), scenario);
  }

  /**
   * Returns the number of this turn, with which a scenario keeps its records and values distinct.
   */
  public int turn() {
    return turn;
  }

  /**
   * Injects the fault. Marks the attempt as inconclusive if a server should be down but none is.
   */
  public Outage begin() throws Exception {
    Outage outage =
        cluster.registerOutage(fault + " for " + strike.server(), strike.inject().call());
    Optional<ServerGroup<?>> group = cluster.servers().group();
    if (fault != Fault.FREEZE_ONE_SERVER // A frozen server still accepts connections.
        && group.isPresent()
        && !cluster.pollUntil(cluster.lease(), group.get()::isAnyServerDown)) {
      cluster.markNotInjected(fault, "all servers kept running");
    }
    return outage;
  }
}
