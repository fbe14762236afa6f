package io.primacy.election.tck;

import io.primacy.election.tck.internal.cluster.StoreServers;
import io.primacy.election.tck.internal.servers.ServerGroup;
import io.primacy.election.tck.sim.VirtualTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists, for the report, what the kit has to assume about a harness because it cannot verify it.
 * Most assumptions concern faults that a correct store may hide from its clients, so that no call
 * can show whether they were really injected.
 */
final class TakenOnTrust {
  /** An assumption that applies if the vendor implements the harness method for this fault. */
  private record Claim(Fault fault, String method, String description) {}

  private static final List<Claim> VENDOR_FAULT_CLAIMS =
      List.of(
          new Claim(
              Fault.RESTART_SERVICE,
              "stopService",
              "stopService() kills the servers. A graceful shutdown would hide writes that a crash loses."),
          new Claim(
              Fault.STOP_ONE_SERVER, "stopOneServer", "stopOneServer() kills the store's leader."),
          new Claim(
              Fault.FREEZE_ONE_SERVER,
              "freezeOneServer",
              "freezeOneServer() suspends the store's leader."),
          new Claim(
              Fault.POWER_OFF_ONE_SERVER,
              "powerOffOneServer",
              "powerOffOneServer() makes the store's leader unreachable."),
          new Claim(Fault.COMPACT_LOG, "compactLog", "compactLog() compacts the log."),
          new Claim(Fault.RESET_CONNECTIONS, "disturb", "disturb() resets connections."),
          new Claim(Fault.SILENCE_CONNECTIONS, "disturb", "disturb() silences connections."),
          new Claim(Fault.DRIP, "disturb", "disturb() delivers data in small pieces."));

  private TakenOnTrust() {}

  static List<String> of(StoreServers servers) {
    BackendHarness harness = servers.harness();
    List<String> assumptions = new ArrayList<>();
    if (servers.group().filter(ServerGroup::hasReportedLeader).isPresent()) {
      assumptions.add("leader() names the store's leader. Most rules strike only that server.");
    }
    for (Claim claim : VENDOR_FAULT_CLAIMS) {
      // Without a server group, the kit runs no servers, so the vendor implements every fault.
      if (harness.faults().contains(claim.fault())
          && servers.group().map(group -> group.isOverridden(claim.method())).orElse(true)) {
        assumptions.add(claim.description());
      }
    }
    if (harness.hasHybridClock()) {
      assumptions.add("Versions keep rising when a server's clock goes back.");
    }
    if (harness.environment() instanceof VirtualTime) {
      assumptions.add("The store behaves in real time as it does in simulated time.");
    }
    return assumptions;
  }
}
