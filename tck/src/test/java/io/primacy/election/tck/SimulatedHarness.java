package io.primacy.election.tck;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Runs the kit on the simulated store, in virtual or real time. */
class SimulatedHarness implements BackendHarness {

  private static final Duration FLAP = Duration.ofMillis(60);

  private final Environment world;
  private final SimulatedStore store;
  private final AtomicInteger frozen = new AtomicInteger();
  private final AtomicLong attempts = new AtomicLong();
  private volatile boolean isOneResumed;

  SimulatedHarness(Environment world) {
    this.world = world;
    this.store = SimulatedStore.in(world);
  }

  @Override
  public ElectionProvider provider() {
    return store;
  }

  @Override
  public Environment environment() {
    return world;
  }

  @Override
  public Duration lease() {
    return Duration.ofMillis(500);
  }

  @Override
  public Duration quietly() {
    return Duration.ofMillis(100);
  }

  @Override
  public Set<Fault> faults() {
    return EnumSet.allOf(Fault.class);
  }

  /* The simulated store has only one server, which always has a quorum. */
  @Override
  public Outage stopOneServer() {
    return () -> {};
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) {
    store.deleteRecord(namespace, key);
  }

  @Override
  public Outage stopService() {
    store.stop();
    return store::start;
  }

  /* The simulated server ends when it cannot write. */
  @Override
  public Outage fillDisks() {
    return stopService();
  }

  @Override
  public Outage cutOff(String node) {
    store.disconnect(node);
    return () -> store.reconnect(node);
  }

  @Override
  public Outage freezeOneServer() {
    return stopOneServer();
  }

  /* Three names for the one server, to which clients connect all the time. */
  @Override
  public List<ServerFaults> faultsOfEachServer() {
    ServerFaults server =
        new ServerFaults() {
          @Override
          public Outage freeze() {
            if (frozen.incrementAndGet() == 3) {
              store.holdRequests();
            }
            return () -> {
              isOneResumed = frozen.decrementAndGet() == 2;
              store.releaseRequests();
            };
          }

          @Override
          public Outage refuse(String node) {
            return () -> {};
          }

          @Override
          public long connectionAttempts(String node) {
            return triesToConnect() ? attempts.incrementAndGet() : attempts.get();
          }

          @Override
          public boolean isLeader() {
            return true;
          }
        };
    return List.of(server, server, server);
  }

  /** Whether clients without a connection try to connect now. */
  boolean triesToConnect() {
    return true;
  }

  /** Whether a server continues after a suspension, while the two others are suspended. */
  final boolean hasLoneServer() {
    return isOneResumed;
  }

  @Override
  public Outage powerOffOneServer() {
    return stopOneServer();
  }

  /** How long held requests are delayed. It must exceed the call timeout. */
  Duration holdTime() {
    return lease().dividedBy(2);
  }

  @Override
  public Outage disturb(String node, Fault fault) {
    switch (fault) {
      case LOSE_REQUESTS -> store.loseRequests(node);
      case LOSE_ANSWERS -> store.loseAnswers(node);
      case HOLD_REQUESTS -> store.delay(node, holdTime());
      case DELAY, DRIP -> store.delay(node, fault.delay(lease()));
      case RESET_CONNECTIONS -> {
        return flap(node);
      }
      case SILENCE_CONNECTIONS -> {
        return replaceConnection(node);
      }
      default -> throw new IllegalArgumentException(fault + " is no fault of a wire");
    }
    return () -> store.reconnect(node);
  }

  @Override
  public LongSupplier countRequests(String node, byte[] content) {
    return store.countWrites(node, content);
  }

  /* The simulated store has no log. */
  @Override
  public void compactLog() {}

  @Override
  public Outage refuseWrites(String namespace) {
    store.refuseWrites(namespace);
    return () -> store.acceptWrites(namespace);
  }

  /* The simulated client notices after a lease that its connection is silent. */
  private Outage replaceConnection(String node) {
    EventLoop loop = world.newLoop("silence");
    store.disconnect(node);
    loop.schedule(lease(), () -> store.reconnect(node));
    return () -> {
      loop.close();
      store.reconnect(node);
    };
  }

  private Outage flap(String node) {
    EventLoop loop = world.newLoop("flap");
    resetOverAndOver(loop, node);
    return () -> {
      loop.close();
      store.reconnect(node);
    };
  }

  private void resetOverAndOver(EventLoop loop, String node) {
    store.reset(node);
    loop.schedule(FLAP, () -> resetOverAndOver(loop, node));
  }

  @Override
  public void close() {
    store.close();
  }
}
