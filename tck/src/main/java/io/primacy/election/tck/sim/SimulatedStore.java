package io.primacy.election.tck.sim;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Timing;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedNetwork.Link;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongSupplier;

/**
 * An in-memory store that all nodes of one test share, and into which the test can inject faults.
 *
 * <p>In {@link VirtualTime} each run with the same seed is identical. In {@link
 * Environment#system()} the store uses one thread. Open nodes with {@link #elections}, then inject
 * faults. A fault for a node that this store does not know is refused with an {@link
 * IllegalArgumentException}.
 */
public final class SimulatedStore implements ElectionProvider, AutoCloseable {

  /** The lease of nodes that are opened without a timing. */
  public static final Duration LEASE = Duration.ofSeconds(10);

  private final Environment world;
  private final EventLoop loop;
  private final SimulatedNetwork network;
  private final RecordTable<Place> records = new RecordTable<>();
  private final Set<SimulatedConnection> connections = new LinkedHashSet<>(); // Guarded by this.
  private final Map<String, Machine> machines = new HashMap<>(); // Guarded by this.
  private final Set<String> nodes = new ConcurrentSkipListSet<>(); // All that were ever opened.
  private final Set<String> readOnlyNamespaces = ConcurrentHashMap.newKeySet();

  private record Place(String namespace, RecordKey key) {}

  private SimulatedStore(Environment world) {
    this.world = world;
    this.network = new SimulatedNetwork(world.nonce());
    this.loop = world.newLoop("simulated-store");
  }

  /** Creates an empty store. */
  public static SimulatedStore in(Environment world) {
    return new SimulatedStore(world);
  }

  /** Opens a node with a lease of {@link #LEASE}. */
  public Elections elections(String node) {
    return elections(node, Timing.ofLease(LEASE));
  }

  /** Opens a node on its own {@linkplain #machine machine}. */
  public Elections elections(String node, Timing timing) {
    ElectionsConfig config =
        ElectionsConfig.builder().node(node).provider(this).timing(timing).build();
    return Elections.open(config, machine(node));
  }

  /** Returns the machine of a node, which can be frozen. */
  public synchronized Machine machine(String node) {
    return machines.computeIfAbsent(node, name -> new Machine(world, loop));
  }

  /** Stops a node for some time, like a long garbage collection or SIGSTOP. */
  public void freeze(String node, Duration duration) {
    existingMachine(node).freeze(duration);
  }

  /**
   * Ends all leaderships of a node immediately: its wall clock moves forward by a day, as after a
   * suspension that is longer than any lease.
   */
  public void loseLeadershipNow(String node) {
    existingMachine(node).stepWallClock(Duration.ofDays(1));
  }

  private synchronized Machine existingMachine(String node) {
    requireKnown("machine", node, machines.keySet());
    return machine(node);
  }

  /**
   * Rejects an unknown name. A fault for a misspelled name would have no effect, and the test would
   * prove nothing.
   */
  private static void requireKnown(String kind, String name, Set<String> known) {
    if (!known.contains(name)) {
      throw new IllegalArgumentException(
          "This store has no " + kind + " '" + name + "'. It has: " + new TreeSet<>(known) + ".");
    }
  }

  /** Drops every packet between a node and the store until {@link #reconnect}. */
  public void disconnect(String node) {
    disturb(node, new Link(/* losesRequests= */ true, /* losesAnswers= */ true, Duration.ZERO));
  }

  /** Drops the requests of a node until {@link #reconnect}. */
  public void loseRequests(String node) {
    disturb(node, new Link(/* losesRequests= */ true, /* losesAnswers= */ false, Duration.ZERO));
  }

  /** Drops the responses to a node until {@link #reconnect}. */
  public void loseAnswers(String node) {
    disturb(node, new Link(/* losesRequests= */ false, /* losesAnswers= */ true, Duration.ZERO));
  }

  /** Delays every packet between a node and the store until {@link #reconnect}. */
  public void delay(String node, Duration delay) {
    disturb(node, new Link(/* losesRequests= */ false, /* losesAnswers= */ false, delay));
  }

  private void disturb(String node, Link fault) {
    requireKnown("node", node, nodes);
    network.disturb(node, fault);
  }

  /** Ends the faults between a node and the store. Lost packets stay lost. */
  public void reconnect(String node) {
    requireKnown("node", node, nodes);
    network.heal(node);
    connectionsOf(node).forEach(SimulatedConnection::onReconnected);
  }

  /** Closes the connection of a node. Calls in progress have an unknown outcome. */
  public void reset(String node) {
    requireKnown("node", node, nodes);
    connectionsOf(node).forEach(SimulatedConnection::reset);
  }

  /** Counts how often a node sends a write of this value from now on, including lost requests. */
  public LongSupplier countWrites(String node, byte[] value) {
    return network.countWrites(node, value);
  }

  /** Refuses all writes in a namespace until {@link #acceptWrites}. */
  public void refuseWrites(String namespace) {
    readOnlyNamespaces.add(namespace);
  }

  /** Ends {@link #refuseWrites}. */
  public void acceptWrites(String namespace) {
    readOnlyNamespaces.remove(namespace);
  }

  /** Holds all requests until {@link #releaseRequests}. They then take effect late. */
  public void holdRequests() {
    network.holdRequests();
  }

  /** Ends {@link #holdRequests}. */
  public void releaseRequests() {
    network.releaseRequests().forEach(loop::execute);
  }

  /** Stops the store: it loses all packets until {@link #start}. */
  public void stop() {
    network.setStopped(true);
  }

  /** Ends {@link #stop}. The records are unchanged. */
  public void start() {
    network.setStopped(false);
    allConnections().forEach(SimulatedConnection::onReconnected);
  }

  /** Deletes a record, like an operator with the store's own tools. */
  public void deleteRecord(String namespace, RecordKey key) {
    if (records.delete(new Place(namespace, key))) {
      allConnections()
          .forEach(connection -> connection.onRecordChanged(namespace, key, Hint.UNKNOWN));
    }
  }

  /** Ends the store's thread. The test closes its nodes itself. */
  @Override
  public void close() {
    loop.close();
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of();
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.of(
        Capability.SURVIVES_FULL_RESTART,
        Capability.SURVIVES_OPERATOR_DELETION,
        Capability.REMOTE_CLIENTS);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    nodes.add(context.node());
    SimulatedConnection connection = new SimulatedConnection(new Server(), network, context, loop);
    synchronized (this) {
      connections.add(connection);
    }
    return connection;
  }

  Optional<StoredRecord> read(String namespace, RecordKey key) {
    return records.read(new Place(namespace, key));
  }

  WriteOutcome write(String namespace, RecordKey key, long expectedVersion, byte[] value) {
    if (readOnlyNamespaces.contains(namespace)) {
      return new WriteOutcome.Unknown(new BackendException("The store refuses writes"));
    }
    WriteOutcome outcome = records.write(new Place(namespace, key), expectedVersion, value);
    if (outcome instanceof WriteOutcome.Committed committed) {
      allConnections()
          .forEach(connection -> connection.onRecordChanged(namespace, key, committed.version()));
    }
    return outcome;
  }

  private synchronized List<SimulatedConnection> allConnections() {
    return List.copyOf(connections);
  }

  private List<SimulatedConnection> connectionsOf(String node) {
    return allConnections().stream().filter(c -> c.node().equals(node)).toList();
  }

  private final class Server implements SimulatedConnection.Server {

    @Override
    public Optional<StoredRecord> read(String namespace, RecordKey key) {
      return SimulatedStore.this.read(namespace, key);
    }

    @Override
    public WriteOutcome write(String namespace, RecordKey key, long expectedVersion, byte[] value) {
      return SimulatedStore.this.write(namespace, key, expectedVersion, value);
    }

    @Override
    public void onDisconnected(SimulatedConnection connection) {
      synchronized (SimulatedStore.this) {
        connections.remove(connection);
      }
    }
  }
}
