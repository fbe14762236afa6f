package io.primacy.election.tck.wire;

import static java.util.stream.Collectors.joining;

import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.election.tck.internal.wire.WireThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The network between one node and all servers: one {@link TcpProxy} for each server. A harness
 * uses it to inject network faults.
 */
public final class NodeNetwork implements AutoCloseable {

  /** The faults that {@link #disturb} supports. */
  public static final Set<Fault> FAULTS =
      Set.copyOf(
          EnumSet.of(
              Fault.LOSE_REQUESTS,
              Fault.LOSE_ANSWERS,
              Fault.HOLD_REQUESTS,
              Fault.RESET_CONNECTIONS,
              Fault.SILENCE_CONNECTIONS,
              Fault.DELAY,
              Fault.DRIP));

  private static final long MIN_RESET_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int RESET_JITTER_NANOS = (int) TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * After resets for longer than this, ending the outage first calls {@link #awaitBackoffPause}.
   */
  private static final long LONG_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /*
   * The time without connection attempts that counts as a backoff pause. It is longer than the gap
   * between a client's attempts on one server and on the next.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int MAX_ATTEMPTS_WITHOUT_PAUSE = 20;

  private final List<TcpProxy> proxies;
  private final Duration lease;

  private NodeNetwork(List<TcpProxy> proxies, Duration lease) {
    this.proxies = proxies;
    this.lease = lease;
  }

  /** Starts a proxy for each of these ports of 127.0.0.1. */
  public static NodeNetwork to(List<Integer> ports, Duration lease) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return toAddresses(
        ports.stream().map(port -> new InetSocketAddress(loopback, port)).toList(), lease);
  }

  /** Starts a proxy for each of these servers. */
  public static NodeNetwork toAddresses(List<InetSocketAddress> servers, Duration lease) {
    List<TcpProxy> proxies = new ArrayList<>();
    try {
      for (InetSocketAddress server : servers) {
        proxies.add(new TcpProxy(server));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start proxies for " + servers, e);
    }
    return new NodeNetwork(proxies, lease);
  }

  /** Returns the addresses that the node must connect to, as {@code host:port,host:port}. */
  public String connect() {
    return proxies.stream().map(TcpProxy::connect).collect(joining(","));
  }

  /** Implements {@link io.primacy.election.tck.BackendHarness#cutOff}. */
  public Outage cutOff() {
    return applyToAllProxies(TcpProxy::dropAll);
  }

  /** Implements {@link io.primacy.election.tck.BackendHarness#disturb}. */
  public Outage disturb(Fault fault) {
    return switch (fault) {
      case LOSE_REQUESTS -> applyToAllProxies(TcpProxy::dropRequests);
      case LOSE_ANSWERS -> applyToAllProxies(TcpProxy::dropAnswers);
      case HOLD_REQUESTS -> {
        proxies.forEach(TcpProxy::holdRequests);
        yield () -> proxies.forEach(TcpProxy::release);
      }
      case SILENCE_CONNECTIONS -> applyToAllProxies(TcpProxy::silence);
      case DELAY -> applyToAllProxies(proxy -> proxy.delay(fault.delay(lease)));
      case DRIP -> applyToAllProxies(TcpProxy::drip);
      case RESET_CONNECTIONS -> resetRepeatedly();
      default -> throw new IllegalArgumentException("Not a network fault: " + fault);
    };
  }

  /** Implements {@link io.primacy.election.tck.BackendHarness#countRequests}. */
  public LongSupplier countRequests(byte[] content) {
    List<LongSupplier> counts =
        proxies.stream().map(proxy -> proxy.countRequests(content)).toList();
    return () -> counts.stream().mapToLong(LongSupplier::getAsLong).sum();
  }

  /**
   * Implements {@link io.primacy.election.tck.ServerFaults#refuse}.
   *
   * @param server the index of its port in {@link #to}
   */
  public Outage refuse(int server) {
    TcpProxy proxy = proxies.get(server);
    proxy.refuse();
    return proxy::heal;
  }

  /**
   * Implements {@link io.primacy.election.tck.ServerFaults#connectionAttempts}.
   *
   * @param server the index of its port in {@link #to}
   */
  public long connectionAttempts(int server) {
    return proxies.get(server).attempts();
  }

  @Override
  public void close() throws IOException {
    for (TcpProxy proxy : proxies) {
      proxy.close();
    }
  }

  private Outage applyToAllProxies(Consumer<TcpProxy> fault) {
    proxies.forEach(fault);
    return () -> proxies.forEach(TcpProxy::heal);
  }

  /*
   * Waits until the client has tried to connect and then pauses. Many clients back off more and
   * more between connection attempts. The fault is ended just as a pause begins, so that the whole
   * pause delays the next call; otherwise the result would depend on chance.
   */
  private void awaitBackoffPause() throws InterruptedException {
    long start = System.nanoTime();
    long initialAttempts = attempts();
    long seenAttempts = initialAttempts;
    long lastAttemptNanos = start;
    while (System.nanoTime() - start < MAX_PAUSE_NANOS
        && seenAttempts - initialAttempts < MAX_ATTEMPTS_WITHOUT_PAUSE
        && (seenAttempts == initialAttempts
            || System.nanoTime() - lastAttemptNanos < MIN_PAUSE_NANOS)) {
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
      long currentAttempts = attempts();
      if (currentAttempts != seenAttempts) {
        seenAttempts = currentAttempts;
        lastAttemptNanos = System.nanoTime();
      }
    }
  }

  private long attempts() {
    return proxies.stream().mapToLong(TcpProxy::attempts).sum();
  }

  /*
   * Resets all connections at random intervals. The seed is fixed, so that every run uses the same
   * intervals.
   */
  private Outage resetRepeatedly() {
    Thread resetting =
        WireThreads.start(
            "proxy-reset",
            () -> {
              Random random = new Random(1);
              do {
                proxies.forEach(TcpProxy::reset);
              } while (WireThreads.sleep(
                  MIN_RESET_INTERVAL_NANOS + random.nextInt(RESET_JITTER_NANOS)));
            });
    long start = System.nanoTime();
    return () -> {
      if (System.nanoTime() - start > LONG_OUTAGE_NANOS) {
        awaitBackoffPause();
      }
      resetting.interrupt();
      resetting.join();
      proxies.forEach(TcpProxy::heal);
    };
  }
}
