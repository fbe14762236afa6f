package io.primacy.election.node.http;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Limits the number of connections and how long each stays open. When there are too many, it closes
 * the oldest rather than the newest, which may be a health check that needs only milliseconds.
 */
final class ConnectionLimits implements SelectorManager.AcceptListener, Connection.Listener {

  static final int MAX_OPEN = 128;
  static final int MAX_OPEN_PER_ADDRESS = 64;

  /**
   * The time for the request, the response and the client's close together. It equals Prometheus's
   * default scrape timeout.
   */
  static final Duration MAX_LIFETIME = Duration.ofSeconds(10);

  /**
   * The limit for connections that wait for a thread. Here the newest is rejected, because closing
   * an older one would not free its slot in the thread pool's queue.
   */
  private static final int MAX_WAITING = 512;

  static final int MAX_WAITING_PER_ADDRESS = 256;

  private static final int MAX_ADDRESSES_LOGGED = 10;
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Logger LOG = System.getLogger(ConnectionLimits.class.getName());

  private final Scheduler scheduler;

  // All guarded by this.
  private final Map<SelectableChannel, InetAddress> waiting = new HashMap<>();
  private final Map<Connection, Client> open = new LinkedHashMap<>(); // The oldest first.
  private final Map<InetAddress, Long> lastLoggedAt = new HashMap<>();

  private record Client(InetAddress address, EndPoint endPoint, Scheduler.Task deadline) {}

  ConnectionLimits(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public void onAccepting(SelectableChannel channel) {
    InetAddress address = ((SocketChannel) channel).socket().getInetAddress();
    if (!tryAddWaiting(channel, address)) {
      IO.close(channel);
      log(address, "too many connections arrive at once");
    }
  }

  private synchronized boolean tryAddWaiting(SelectableChannel channel, InetAddress address) {
    if (waiting.size() >= MAX_WAITING
        || Collections.frequency(waiting.values(), address) >= MAX_WAITING_PER_ADDRESS) {
      return false;
    }
    waiting.put(channel, address);
    return true;
  }

  @Override
  public synchronized void onAccepted(SelectableChannel channel) {
    waiting.remove(channel);
  }

  @Override
  public synchronized void onAcceptFailed(SelectableChannel channel, Throwable cause) {
    waiting.remove(channel);
  }

  @Override
  public void onOpened(Connection connection) {
    EndPoint endPoint = connection.getEndPoint();
    // A connection without a remote address is already closed.
    if (endPoint.getRemoteSocketAddress() instanceof InetSocketAddress from) {
      Scheduler.Task deadline =
          scheduler.schedule(
              () -> expire(connection), MAX_LIFETIME.toMillis(), TimeUnit.MILLISECONDS);
      add(connection, new Client(from.getAddress(), endPoint, deadline))
          .ifPresent(oldest -> closeAndLog(oldest, "too many connections are open"));
    }
  }

  /**
   * Adds a connection. If that makes too many, removes and returns the oldest connection of the
   * address that has the most.
   */
  private synchronized Optional<Client> add(Connection connection, Client client) {
    open.put(connection, client);
    Map<InetAddress, Long> counts =
        open.values().stream().collect(groupingBy(Client::address, LinkedHashMap::new, counting()));
    var busiest = Collections.max(counts.entrySet(), Map.Entry.comparingByValue());
    if (open.size() <= MAX_OPEN && busiest.getValue() <= MAX_OPEN_PER_ADDRESS) {
      return Optional.empty();
    }
    return open.entrySet().stream()
        .filter(entry -> entry.getValue().address().equals(busiest.getKey()))
        .findFirst()
        .flatMap(oldest -> remove(oldest.getKey()));
  }

  private synchronized Optional<Client> remove(Connection connection) {
    return Optional.ofNullable(open.remove(connection));
  }

  @Override
  public void onClosed(Connection connection) {
    remove(connection).ifPresent(client -> client.deadline().cancel());
  }

  private void expire(Connection connection) {
    Optional<Client> client = remove(connection);
    if (client.isPresent() && client.get().endPoint().isOutputShutdown()) {
      close(client.get()); // The client got its response, but did not close the connection.
    } else {
      client.ifPresent(
          slow -> closeAndLog(slow, "it took longer than " + MAX_LIFETIME.toSeconds() + " s"));
    }
  }

  private void closeAndLog(Client client, String reason) {
    client.deadline().cancel();
    close(client);
    log(client.address(), reason);
  }

  /**
   * Closes a connection and discards unsent data, which the kernel would keep for minutes if the
   * client does not read.
   */
  private static void close(Client client) {
    if (client.endPoint().getTransport() instanceof SocketChannel channel) {
      try {
        channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Closed already: " + e);
      }
    }
    client.endPoint().close();
  }

  private void log(InetAddress address, String reason) {
    if (tryAcquireLogPermit(address)) {
      LOG.log(
          Level.WARNING,
          "Closed an HTTP connection from "
              + address.getHostAddress()
              + ": "
              + reason
              + ". Further closures for this address are not logged for a minute.");
    }
  }

  private synchronized boolean tryAcquireLogPermit(InetAddress address) {
    long now = System.nanoTime();
    lastLoggedAt.values().removeIf(at -> now - at >= LOG_INTERVAL_NANOS);
    return lastLoggedAt.size() < MAX_ADDRESSES_LOGGED
        && lastLoggedAt.putIfAbsent(address, now) == null;
  }
}
