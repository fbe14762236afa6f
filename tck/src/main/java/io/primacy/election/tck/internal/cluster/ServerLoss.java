package io.primacy.election.tck.internal.cluster;

import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.servers.ServerGroup;
import java.util.List;
import java.util.Optional;

/** One turn of a rule about losing a server. One of the turns strikes the store's leader. */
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

  public static void inTurns(TckCluster cluster, Fault fault, Scenario scenario) throws Exception {
    inTurns(cluster, fault, cluster.servers().strikes(fault), scenario);
  }

  private static void inTurns(
      TckCluster cluster, Fault fault, List<StoreServers.Strike> strikes, Scenario scenario)
      throws Exception {
    for (int turn = 0; turn < strikes.size(); turn++) {
      if (turn > 0) { // A server may accept connections before it has rejoined the others.
        cluster.pass(cluster.lease());
      }
      scenario.run(new ServerLoss(cluster, fault, strikes.get(turn), turn));
    }
  }

  /** Also stops the servers that the harness takes for followers. */
  public static void ofEveryServer(TckCluster cluster, Scenario scenario) throws Exception {
    inTurns(cluster, Fault.STOP_ONE_SERVER, cluster.servers().stopsOfEveryServer(), scenario);
  }

  /** Distinguishes the records and values of the turns. */
  public int turn() {
    return turn;
  }

  public Outage begin() throws Exception {
    Outage outage = cluster.begin(fault + " for " + strike.server(), strike.inject().call());
    Optional<ServerGroup<?>> group = cluster.servers().group();
    if (fault != Fault.FREEZE_ONE_SERVER // A frozen server still accepts connections.
        && group.isPresent()
        && !cluster.holdsWithin(cluster.lease(), group.get()::missesAServer)) {
      cluster.markNotInjected(fault, "all servers kept running");
    }
    return outage;
  }
}
