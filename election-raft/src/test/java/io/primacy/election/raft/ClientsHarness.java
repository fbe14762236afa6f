package io.primacy.election.raft;

import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import io.primacy.election.tck.wire.NodeNetwork;
import io.primacy.election.tck.wire.PowerLoss;
import io.primacy.voters.ClientsOfVoters;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.Version;

/**
 * Three voters as processes that are killed and frozen, and the kit's nodes as clients, each with a
 * wire of its own to each voter.
 */
final class ClientsHarness extends ClientsOfVoters {

  private final ProcessVoters voters;

  ClientsHarness() throws IOException {
    this(new ProcessVoters());
  }

  private ClientsHarness(ProcessVoters voters) {
    super(new RaftProvider(), voters, TestVoters.LEASE);
    this.voters = voters;
    voters.awaitLeader();
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("connect", networkOf(node).connect());
  }

  @Override
  public Map<String, String> about() {
    return Map.of(
        "voters", "3 processes, killed with -9 and frozen; logs synced",
        "library", "jgroups-raft 1.1.4.Final, " + Version.printDescription(),
        "nodes", "clients of the voters");
  }

  @Override
  public Set<Fault> faults() {
    Set<Fault> faults =
        EnumSet.of(
            Fault.RESTART_SERVICE,
            Fault.STOP_ONE_SERVER,
            Fault.FREEZE_ONE_SERVER,
            Fault.POWER_OFF_ONE_SERVER,
            Fault.COMPACT_LOG,
            Fault.CUT_OFF_CLIENT,
            Fault.CUT_OFF_FOR_LONG,
            Fault.COUNT_REQUESTS);
    faults.addAll(NodeNetwork.FAULTS);
    return faults;
  }

  @Override
  public Outage stopService() {
    voters.ids().forEach(voters::kill);
    return () -> voters.ids().forEach(voters::start);
  }

  @Override
  public Outage stopOneServer() {
    String leader = voters.awaitLeader();
    voters.kill(leader);
    return () -> voters.start(leader);
  }

  @Override
  public Outage freezeOneServer() throws Exception {
    String leader = voters.awaitLeader();
    voters.signal(leader, "STOP");
    return () -> voters.signal(leader, "CONT");
  }

  @Override
  public List<ServerFaults> faultsOfEachServer() {
    return voters.ids().stream().map(this::faultsOf).toList();
  }

  private ServerFaults faultsOf(String id) {
    int index = List.copyOf(voters.ids()).indexOf(id);
    return new ServerFaults() {
      @Override
      public Outage freeze() throws Exception {
        voters.signal(id, "STOP");
        return () -> voters.signal(id, "CONT");
      }

      @Override
      public Outage refuse(String node) {
        return networkOf(node).refuse(index);
      }

      @Override
      public long connectionAttempts(String node) {
        return networkOf(node).connectionAttempts(index);
      }

      @Override
      public boolean isLeader() {
        return id.equals(voters.awaitLeader());
      }
    };
  }

  @Override
  public Outage powerOffOneServer() throws Exception {
    String leader = voters.awaitLeader();
    PowerLoss loss = voters.cutPower(leader).closeConnections();
    return () -> {
      loss.end();
      voters.kill(leader);
      voters.start(leader);
    };
  }

  @Override
  public void compactLog() throws Exception {
    voters.compactLogs();
  }

  @Override
  protected List<Integer> clientPorts() {
    return voters.ids().stream().map(id -> voters.port(id) + ClientEndpoint.PORT_OFFSET).toList();
  }
}
