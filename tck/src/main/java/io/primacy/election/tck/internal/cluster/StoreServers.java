package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.Settings;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import io.primacy.election.tck.internal.servers.ServerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;

/**
 * Describes a store's servers to the kit, and chooses which of them a fault must target. In this
 * class, "leader" and "follower" are roles among the store's servers, not among nodes.
 *
 * @param group present if the kit itself runs the servers
 * @param usesBuiltInFaults whether the kit injects per-server faults by its built-in means, because
 *     the harness offers none
 */
public record StoreServers(
    BackendHarness harness, Optional<ServerGroup<?>> group, boolean usesBuiltInFaults) {

  /** A {@link Fault} aimed at one server. Injecting it returns the {@link Outage} that ends it. */
  record Strike(String server, Callable<Outage> inject) {}

  public StoreServers withBuiltInFaults() {
    return new StoreServers(harness, group, /* usesBuiltInFaults= */ true);
  }

  /** Returns a fault injector for each server, or an empty list if servers cannot be targeted. */
  public List<ServerFaults> perServerFaults() {
    return usesBuiltInFaults ? group.orElseThrow().builtInFaults() : harness.faultsOfEachServer();
  }

  /**
   * Returns whether there are two servers, which need not stay available when one of them fails.
   */
  public boolean isPair() {
    return perServerFaults().size() == 2;
  }

  /** Returns the number of servers, or empty if neither the harness nor the provider lists any. */
  public OptionalInt count() {
    if (group.isPresent()) {
      return OptionalInt.of(group.get().size());
    }
    int known = perServerFaults().isEmpty() ? countFromSettings() : perServerFaults().size();
    return known == 0 ? OptionalInt.empty() : OptionalInt.of(known);
  }

  private int countFromSettings() {
    List<String> problems = new ArrayList<>(); // Reported when the first client opens.
    Settings settings =
        Settings.check("", harness.provider().settings(), harness.settings("a"), problems);
    return problems.isEmpty() ? harness.provider().servers(settings).size() : 0;
  }

  /** Returns the index of the server that the harness names as the leader. */
  public OptionalInt leaderIndex() throws Exception {
    List<ServerFaults> servers = perServerFaults();
    for (int i = 0; i < servers.size(); i++) {
      if (servers.get(i).isLeader()) {
        return OptionalInt.of(i);
      }
    }
    return OptionalInt.empty();
  }

  /**
   * Returns the strikes that are needed for a fault to hit the leader: one per server if the leader
   * is unknown. Losing a follower gives the leader no reason to resign, so it still leads when its
   * turn comes.
   */
  List<Strike> strikes(Fault fault) throws Exception {
    Callable<Outage> harnessFault =
        switch (fault) {
          case STOP_ONE_SERVER -> harness::stopOneServer;
          case FREEZE_ONE_SERVER -> harness::freezeOneServer;
          case POWER_OFF_ONE_SERVER -> harness::powerOffOneServer;
          default -> throw new IllegalArgumentException("Not a fault of one server: " + fault);
        };
    List<Strike> strikes = new ArrayList<>();
    if (group.isPresent() && group.get().size() > 1 && group.get().reportedLeader().isEmpty()) {
      for (int i = 0; i < group.get().size(); i++) {
        int index = i;
        strikes.add(
            new Strike("server " + (i + 1), () -> group.get().injectInto(index, harnessFault)));
      }
    } else {
      strikes.add(new Strike("the server that the harness chose", harnessFault));
    }
    // A vendor's own freezeOneServer() may miss the leader, so each server is also frozen directly.
    // That applies if the vendor overrides the kit's method, or runs the servers itself and reports
    // no leader.
    if (fault == Fault.FREEZE_ONE_SERVER
        && (group.isPresent() ? group.get().hasCustomFreeze() : leaderIndex().isEmpty())) {
      List<ServerFaults> servers = perServerFaults();
      for (int i = 0; i < servers.size(); i++) {
        strikes.add(new Strike("server " + (i + 1), servers.get(i)::freeze));
      }
    }
    return strikes;
  }

  /**
   * Returns strikes that stop the reported leader and then, if possible, each follower, because the
   * harness may be wrong about the leader.
   */
  List<Strike> stopStrikes() throws Exception {
    List<Strike> strikes = new ArrayList<>(strikes(Fault.STOP_ONE_SERVER));
    // The kit kills followers itself. That needs a majority to survive, and may have no effect on
    // servers for which the vendor had to override stopOneServer().
    if (group.isPresent() && group.get().size() > 2 && !group.get().hasCustomStop()) {
      for (int index : group.get().reportedFollowers()) {
        strikes.add(new Strike("server " + (index + 1), () -> group.get().killAt(index)));
      }
    }
    return strikes;
  }
}
