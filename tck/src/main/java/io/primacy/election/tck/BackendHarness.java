package io.primacy.election.tck;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Connects the compatibility kit with a running store: provides settings and time limits, and
 * injects faults for the kit's tests, which are called <i>rules</i>. If the store has servers,
 * extend {@link ContainersHarness} or {@link ServersHarness} instead, which inject most faults.
 *
 * <p>One instance serves a whole run. Each rule uses its own namespaces and the nodes {@code a},
 * {@code b}, {@code c} and {@code desk}; some rules open the node {@code a} twice. The node {@code
 * d} is cut off for a minute while other rules run.
 *
 * <p>If {@link #rulesAtOnce} allows several rules at the same time, the nodes of the second rule
 * are named {@code a1}, {@code b1} and so on. Rules that inject faults into servers always run
 * alone. The kit calls the method of a fault only if {@link #faults} contains the fault.
 */
public interface BackendHarness {

  /**
   * Starts the store. The kit calls this method once, before all others except {@link #provider}.
   */
  default void start() throws Exception {}

  /** Returns the provider under test. Must return the same object every time. */
  ElectionProvider provider();

  /** Returns the settings below {@code election.<provider>.} for a node. */
  default Map<String, String> settings(String node) {
    return Map.of();
  }

  /**
   * Returns settings that are well-formed but can never work, for example the name of a missing
   * file. The kit replaces one value of {@link #settings} at a time. It also tries an invalid value
   * for every setting.
   */
  default Map<String, String> unusableSettings() {
    return Map.of();
  }

  /** Returns the longest time to wait for an expected event. */
  default Duration eventually() {
    return Duration.ofSeconds(10);
  }

  /** Returns how long to watch for an event that must not happen. The kit uses at least 100 ms. */
  default Duration quietly() {
    return Duration.ofMillis(300);
  }

  /**
   * Returns the lease of all elections. Store rules, which call the backend directly, also use it
   * as their call timeout. Election rules, which run whole nodes, use a quarter of it.
   */
  default Duration lease() {
    return Duration.ofSeconds(1);
  }

  /**
   * Returns the number of rules that the store can serve at the same time, if JUnit runs tests in
   * parallel. Configure many more JUnit threads, because a waiting rule occupies one.
   */
  default int rulesAtOnce() {
    return 1;
  }

  /**
   * Returns whether the versions of the store are timestamps from a hybrid logical clock: the store
   * chooses them, and they increase even if the clock of a server goes back. The kit cannot set the
   * clocks of servers, so it refuses any other time-based versions.
   */
  default boolean hasHybridClock() {
    return false;
  }

  /** Returns the clock and threads of all clients and nodes. */
  default Environment environment() {
    return Environment.system();
  }

  /** Opens a node. The tests of the kit override this to test a defective election. */
  default Elections open(ElectionsConfig config, Environment environment) {
    return Elections.open(config, environment);
  }

  /**
   * Returns additional information for the report, for example the versions of client and server.
   */
  default Map<String, String> about() {
    return Map.of();
  }

  /**
   * Returns the faults that this harness supports. A rule that needs any other fault gets the
   * verdict "not claimed".
   */
  default Set<Fault> faults() {
    return Set.of();
  }

  /** Deletes a record with the store's own tools, not through the backend. */
  default void deleteRecord(String namespace, RecordKey key) throws Exception {
    throw new UnsupportedOperationException(Fault.DELETE_RECORD.name());
  }

  /**
   * Kills all servers like SIGKILL, and restarts them with their data when the outage ends. Do not
   * shut them down gracefully: that lets them save writes that a crash would lose. The kit cannot
   * tell the difference, so the report lists your implementation as taken on trust.
   */
  default Outage stopService() throws Exception {
    throw new UnsupportedOperationException(Fault.RESTART_SERVICE.name());
  }

  /**
   * Makes all of the servers' disk writes fail. Ending the outage restarts all servers, even those
   * that are still running, because they may still crash later from a failed write.
   */
  default Outage fillDisks() throws Exception {
    throw new UnsupportedOperationException(Fault.FILL_DISKS.name());
  }

  /** Kills one server until the outage ends: the leader of the store, if it has one. */
  default Outage stopOneServer() throws Exception {
    throw new UnsupportedOperationException(Fault.STOP_ONE_SERVER.name());
  }

  /**
   * Drops all traffic between the store and a node in both directions until the outage ends,
   * without closing connections. Also applies to backends that are opened later for this node.
   */
  default Outage cutOff(String node) throws Exception {
    throw new UnsupportedOperationException(Fault.CUT_OFF_CLIENT.name());
  }

  /**
   * Injects a network fault between the store and a node until the outage ends, then closes the
   * affected connections. After {@link Fault#HOLD_REQUESTS} it keeps them and delivers the
   * requests. Also applies to backends that are opened later for this node.
   */
  default Outage disturb(String node, Fault fault) throws Exception {
    throw new UnsupportedOperationException(fault.name());
  }

  /**
   * Counts how often a node sends the given bytes (at most 256) to the store from now on. Includes
   * all connections, even while the node is cut off.
   */
  default LongSupplier countRequests(String node, byte[] content) {
    throw new UnsupportedOperationException(Fault.COUNT_REQUESTS.name());
  }

  /** Suspends one server like SIGSTOP until the outage ends, preferably the leader of the store. */
  default Outage freezeOneServer() throws Exception {
    throw new UnsupportedOperationException(Fault.FREEZE_ONE_SERVER.name());
  }

  /**
   * Returns a fault injector for each server, or an empty list if the harness cannot target
   * individual servers. The rule READ-6 and a part of CALL-8 need them together with {@link
   * Fault#FREEZE_ONE_SERVER}, and CALL-9 uses them to measure the client's reconnect backoff. The
   * kit also calls this method while servers are stopped.
   */
  default List<ServerFaults> faultsOfEachServer() {
    return List.of();
  }

  /**
   * Stops one server as if its machine lost power, preferably the leader of the store. Until the
   * outage ends, its address neither accepts nor refuses connections. {@link
   * io.primacy.election.tck.wire.PowerLoss} does this without root.
   */
  default Outage powerOffOneServer() throws Exception {
    throw new UnsupportedOperationException(Fault.POWER_OFF_ONE_SERVER.name());
  }

  /** Makes every server take a snapshot and truncate its log up to it. */
  default void compactLog() throws Exception {
    throw new UnsupportedOperationException(Fault.COMPACT_LOG.name());
  }

  /**
   * Rejects writes to existing and new records of a namespace until the outage ends. Reads must
   * still work.
   */
  default Outage refuseWrites(String namespace) throws Exception {
    throw new UnsupportedOperationException(Fault.REFUSE_WRITES.name());
  }

  /**
   * Returns the number of repetitions in leak tests, which detect a leak of one thread or file per
   * ten repetitions. {@code -Dtck.cycles} changes the default of 100. The kit runs at least 20.
   */
  default int cycles() {
    return Integer.getInteger("tck.cycles", 100);
  }

  /** Closes everything that the harness has opened. */
  default void close() throws Exception {}
}
