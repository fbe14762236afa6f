package io.primacy.election.tck.internal.servers;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import io.primacy.election.tck.wire.NodeNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Injects faults into the servers of a store, and into each node's connections to them. Processes
 * and containers share this class, so passing the compatibility kit means the same for both.
 *
 * @param <S> a server as the vendor's harness sees it
 */
public final class ServerGroup<S> {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 20;

  /** The vendor's check of whether a server can serve clients. */
  public interface Readiness<S> {
    boolean isReady(S server) throws Exception;
  }

  private final BackendHarness harness;
  private final Class<?> baseClass;
  private final List<S> servers;
  private final Function<S, ManagedServer> toManagedServer;
  private final Readiness<S> readiness;
  private final Callable<S> leaderLookup;
  // Counts the calls of guessLeader(), so that reportedLeader() can recognize a guess.
  private final AtomicLong guessCount = new AtomicLong();
  private volatile int targetIndex;
  private volatile boolean hasReportedLeader;
  private final Map<String, NodeNetwork> networks = new ConcurrentHashMap<>();
  private final Set<S> frozen = ConcurrentHashMap.newKeySet();

  /**
   * @param baseClass the class of the kit that the vendor's harness extends
   */
  public ServerGroup(
      BackendHarness harness,
      Class<?> baseClass,
      List<S> servers,
      Function<S, ManagedServer> toManagedServer,
      Readiness<S> readiness,
      Callable<S> leaderLookup) {
    this.harness = harness;
    this.baseClass = baseClass;
    this.servers = servers;
    this.toManagedServer = toManagedServer;
    this.readiness = readiness;
    this.leaderLookup = leaderLookup;
  }

  public int size() {
    return servers.size();
  }

  /**
   * Implements the harness's default {@code leader()}: returns the server that {@link #injectInto}
   * has selected, or else the first server.
   */
  public S guessLeader() {
    guessCount.incrementAndGet();
    return servers.get(targetIndex);
  }

  /**
   * Returns the leader that the vendor's harness reports, or empty if the harness returns null or
   * falls back on {@link #guessLeader}.
   */
  public Optional<S> reportedLeader() throws Exception {
    long before = guessCount.get();
    S found = leaderLookup.call();
    if (guessCount.get() != before || found == null) {
      return Optional.empty();
    }
    hasReportedLeader = true;
    return Optional.of(found);
  }

  /** Returns whether the harness has ever reported a leader, which the kit then had to trust. */
  public boolean hasReportedLeader() {
    return hasReportedLeader;
  }

  /** Returns the indexes of all servers but the reported leader; empty if no leader is reported. */
  public List<Integer> reportedFollowers() throws Exception {
    return reportedLeader()
        .map(servers::indexOf)
        .map(leaderIndex ->
            IntStream.range(0, size()).filter(i -> i != leaderIndex).boxed().toList())
        .orElse(List.of());
  }

  public Outage killLeader() throws Exception {
    return kill(leaderLookup.call());
  }

  public Outage freezeLeader() throws Exception {
    return freeze(leaderLookup.call());
  }

  public Outage powerOffLeader() throws Exception {
    return powerOff(leaderLookup.call());
  }

  public Outage killAt(int index) {
    return kill(servers.get(index));
  }

  /**
   * Injects a fault into the given server, by making {@link #guessLeader} return that server
   * meanwhile. The fault goes through the harness, so that the vendor's overrides apply.
   */
  public Outage injectInto(int index, Callable<Outage> fault) throws Exception {
    targetIndex = index;
    try {
      return fault.call();
    } finally {
      targetIndex = 0;
    }
  }

  /**
   * Returns whether any server is down. Probes the servers rather than their processes, because a
   * process may be only a wrapper.
   */
  public boolean isAnyServerDown() {
    if (!managedServers().stream().allMatch(ManagedServer::acceptsConnections)) {
      return true;
    }
    try {
      for (S server : servers) {
        if (!readiness.isReady(server)) {
          return true;
        }
      }
      return false;
    } catch (Exception unreachable) {
      return true;
    }
  }

  /**
   * Returns the faults that this class can inject, and those that the vendor has implemented. The
   * set is mutable.
   */
  public Set<Fault> faults() {
    Set<Fault> faults = EnumSet.copyOf(NodeNetwork.FAULTS);
    faults.addAll(
        List.of(
            Fault.DELETE_RECORD,
            Fault.RESTART_SERVICE,
            Fault.CUT_OFF_CLIENT,
            Fault.CUT_OFF_FOR_LONG,
            Fault.COUNT_REQUESTS));
    // Only with three or more servers does a majority survive the loss of one.
    if (servers.size() > 2) {
      faults.addAll(
          List.of(Fault.STOP_ONE_SERVER, Fault.FREEZE_ONE_SERVER, Fault.POWER_OFF_ONE_SERVER));
    }
    if (isOverridden("fillDisks")) {
      faults.add(Fault.FILL_DISKS);
    }
    if (isOverridden("compactLog")) {
      faults.add(Fault.COMPACT_LOG);
    }
    if (isOverridden("refuseWrites")) {
      faults.add(Fault.REFUSE_WRITES);
    }
    return faults;
  }

  /** Returns whether the vendor has implemented this method of {@link BackendHarness}. */
  public boolean isOverridden(String method) {
    Class<?>[] parameters =
        Stream.of(BackendHarness.class.getMethods())
            .filter(each -> each.getName().equals(method))
            .findFirst()
            .orElseThrow()
            .getParameterTypes();
    try {
      Class<?> declaring = harness.getClass().getMethod(method, parameters).getDeclaringClass();
      return !declaring.isAssignableFrom(baseClass);
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }

  /** Describes the servers for the report. */
  public Map<String, String> about(Callable<String> version) {
    try {
      String number = servers.size() == 1 ? "" : ", " + servers.size() + " servers";
      return Map.of("server", version.call() + number);
    } catch (Exception e) {
      throw new IllegalStateException("The version of the servers is unknown", e);
    }
  }

  public NodeNetwork network(String node) {
    return networks.computeIfAbsent(
        node,
        name ->
            NodeNetwork.toAddresses(
                managedServers().stream().map(ManagedServer::address).toList(), harness.lease()));
  }

  /** Starts every server that is not running, including those that died from a fault. */
  public void startAll() throws Exception {
    for (ManagedServer server : managedServers()) {
      if (!server.isRunning()) {
        server.start();
      }
    }
    awaitReady();
  }

  public void awaitReady() throws Exception {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    for (S server : servers) {
      while (!readiness.isReady(server)) {
        // After the timeout, all servers are checked, because this server may be waiting for
        // another that has exited.
        boolean timedOut = System.nanoTime() - deadline > 0;
        for (ManagedServer each :
            timedOut ? managedServers() : List.of(toManagedServer.apply(server))) {
          if (!each.isRunning()) {
            throw new IllegalStateException(each.log().explain("exited"));
          }
        }
        if (timedOut) {
          String problem =
              "is not ready after %d s: check that it listens on %s"
                  .formatted(
                      START_TIMEOUT.toSeconds(), toManagedServer.apply(server).listenAddress());
          throw new IllegalStateException(toManagedServer.apply(server).log().explain(problem));
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
  }

  public Outage killAll() {
    managedServers().forEach(ManagedServer::kill);
    return this::startAll;
  }

  public Outage kill(S server) {
    toManagedServer.apply(server).kill();
    return this::startAll;
  }

  public Outage powerOff(S server) throws Exception {
    Outage loss = toManagedServer.apply(server).powerOff();
    return () -> {
      loss.end();
      startAll();
    };
  }

  public Outage freeze(S server) throws IOException {
    toManagedServer.apply(server).pause();
    frozen.add(server);
    return () -> {
      toManagedServer.apply(server).resume();
      frozen.remove(server);
      if (frozen.isEmpty()) { // A server may need the others to become ready.
        awaitReady();
      }
    };
  }

  /**
   * Returns a fault injector for each server. Returns an empty list if the vendor overrides {@code
   * freezeOneServer}, because the built-in way of freezing may then have no effect.
   */
  public List<ServerFaults> faultsOfEachServer() {
    return hasCustomFreeze() ? List.of() : builtInFaults();
  }

  public boolean hasCustomStop() {
    return isOverridden("stopOneServer");
  }

  public boolean hasCustomFreeze() {
    return isOverridden("freezeOneServer");
  }

  public List<ServerFaults> builtInFaults() {
    return servers.stream().map(this::faultsOf).toList();
  }

  private ServerFaults faultsOf(S server) {
    return new ServerFaults() {
      @Override
      public Outage freeze() throws IOException {
        return ServerGroup.this.freeze(server);
      }

      @Override
      public Outage refuse(String node) {
        return network(node).refuse(servers.indexOf(server));
      }

      @Override
      public long connectionAttempts(String node) {
        return network(node).connectionAttempts(servers.indexOf(server));
      }

      @Override
      public boolean isLeader() throws Exception {
        return reportedLeader().equals(Optional.of(server));
      }
    };
  }

  /** Closes the proxies and removes the servers. One failure does not leave the others running. */
  public void close() throws Exception {
    List<AutoCloseable> parts = new ArrayList<>(networks.values());
    managedServers().forEach(server -> parts.add(server::remove));
    Exception firstFailure = null;
    for (AutoCloseable part : parts) {
      try {
        part.close();
      } catch (Exception e) {
        if (firstFailure == null) {
          firstFailure = e;
        } else {
          firstFailure.addSuppressed(e);
        }
      }
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
  }

  private List<ManagedServer> managedServers() {
    return servers.stream().map(toManagedServer).toList();
  }
}
