package io.primacy.election.tck.sim;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The network between the nodes and a simulated store, with its faults. Thread-safe. */
final class SimulatedNetwork {

  private static final int MAX_LATENCY_MICROS = 1_000;

  private final Random random; // Guarded by this.
  private final Map<String, Link> links = new ConcurrentHashMap<>(); // By node.
  private final ArrayDeque<Runnable> heldRequests = new ArrayDeque<>(); // Guarded by this.
  private boolean holdsRequests; // Guarded by this.
  private volatile boolean stopped;
  private final List<CountedWrite> writeCounters = new CopyOnWriteArrayList<>();

  /** The faults of the link between one node and the store. */
  record Link(boolean losesRequests, boolean losesAnswers, Duration delay) {
    static final Link HEALTHY =
        new Link(/* losesRequests= */ false, /* losesAnswers= */ false, Duration.ZERO);
  }

  private record CountedWrite(String node, ByteBuffer value, AtomicLong count) {}

  SimulatedNetwork(long seed) {
    this.random = new Random(seed);
  }

  /** Adds a fault to those that a node already has. */
  void disturb(String node, Link fault) {
    links.merge(node, fault, SimulatedNetwork::combine);
  }

  private static Link combine(Link before, Link added) {
    return new Link(
        before.losesRequests || added.losesRequests,
        before.losesAnswers || added.losesAnswers,
        added.delay.isZero() ? before.delay : added.delay);
  }

  void heal(String node) {
    links.remove(node);
  }

  /** Stops or restarts the store. While it is stopped, all packets are lost. */
  void setStopped(boolean isStopped) {
    stopped = isStopped;
  }

  synchronized void holdRequests() {
    holdsRequests = true;
  }

  /** Ends {@link #holdRequests}, and returns the requests that were held. */
  synchronized List<Runnable> releaseRequests() {
    holdsRequests = false;
    List<Runnable> released = List.copyOf(heldRequests);
    heldRequests.clear();
    return released;
  }

  LongSupplier countWrites(String node, byte[] value) {
    CountedWrite write = new CountedWrite(node, ByteBuffer.wrap(value.clone()), new AtomicLong());
    writeCounters.add(write);
    return write.count()::get;
  }

  void countSent(String node, byte[] value) {
    writeCounters.stream()
        .filter(write -> write.node().equals(node) && write.value().equals(ByteBuffer.wrap(value)))
        .forEach(write -> write.count().incrementAndGet());
  }

  /** Executes a request now, or later if requests are held. */
  void receive(Runnable request) {
    synchronized (this) {
      if (holdsRequests) {
        heldRequests.add(request);
        return;
      }
    }
    request.run();
  }

  /** Returns a random latency for one message to or from a node, including any injected delay. */
  Duration latency(String node) {
    int micros;
    synchronized (this) {
      micros = 1 + random.nextInt(MAX_LATENCY_MICROS);
    }
    return link(node).delay().plusNanos(1_000L * micros);
  }

  boolean losesRequests(String node) {
    return stopped || link(node).losesRequests();
  }

  boolean losesAnswers(String node) {
    return stopped || link(node).losesAnswers();
  }

  private Link link(String node) {
    return links.getOrDefault(node, Link.HEALTHY);
  }
}
