package io.primacy.election.raft;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.embedded.RefusalLog;
import io.primacy.election.spi.embedded.VoterAddress;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Limits what an unauthenticated connection can cost. To check a connection means to run its TLS
 * handshake and its {@link Greeting}. Each connection is checked on its own thread and with a
 * timeout, so a slow one does not delay others. Concurrent checks are limited per address, and
 * there is also a total limit from which members' addresses are exempt.
 */
final class HandshakeLimiter {

  private static final Logger LOG = System.getLogger(HandshakeLimiter.class.getName());
  private static final int MAX_CHECKS = 128;
  private static final int MAX_CHECKS_PER_ADDRESS = 32;
  private static final int ACCEPT_BACKOFF_MILLIS = 100;

  private final List<String> hosts;
  private final Optional<RaftTls> tls;
  private final Duration handshakeTimeout;
  private final EventLoop loop;
  private final Map<String, List<InetAddress>> members = new ConcurrentHashMap<>(); // By host.
  private final Map<InetAddress, Integer> checksPerAddress = new HashMap<>(); // Guarded by this.
  private final Set<Socket> socketsBeingChecked = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final RefusalLog refusals = new RefusalLog();

  /** Waits for the next connection. */
  @FunctionalInterface
  interface Source {
    Socket accept() throws IOException;
  }

  /** The protocol's own handshake, which identifies the peer. */
  @FunctionalInterface
  interface Greeting {

    /**
     * Runs on the connection's thread, after the TLS handshake. The connection is closed when the
     * timeout expires.
     *
     * @param socket the socket to read and write, with TLS if that is configured
     * @param plainSocket the underlying plain socket; the same as {@code socket} without TLS
     * @return the task that runs next on that thread, without a time limit
     * @throws IOException with the reason if the other side is refused
     */
    Runnable greet(Socket socket, Socket plainSocket) throws IOException;
  }

  /**
   * Creates a limiter, and resolves the members' host names.
   *
   * @param tls if present, the TLS configuration that each connection must use
   * @param handshakeTimeout the timeout for the TLS handshake and the greeting together
   * @param loop closes a socket when its timeout expires
   */
  HandshakeLimiter(
      Collection<VoterAddress> members,
      Optional<RaftTls> tls,
      Duration handshakeTimeout,
      EventLoop loop) {
    this.hosts = members.stream().map(VoterAddress::host).distinct().toList();
    this.tls = tls;
    this.handshakeTimeout = handshakeTimeout;
    this.loop = loop;
    resolveMembers();
  }

  /**
   * Accepts and checks connections until the server socket is closed.
   *
   * @param source accepts a connection of {@code listening}
   * @return the exception that ended the loop
   */
  IOException acceptUntilClosed(ServerSocket listening, Source source, Greeting greeting) {
    while (true) {
      try {
        check(source.accept(), greeting);
      } catch (IOException | RuntimeException | Error e) {
        // Catch everything, because nothing would restart this thread.
        if (listening.isClosed()) {
          return e instanceof IOException ended ? ended : new IOException(e);
        }
        backOffAfter(e);
      }
    }
  }

  /*
   * Backs off after a failed accept. A process with too many open files, for example, would
   * otherwise fail thousands of times per second.
   */
  private void backOffAfter(Throwable failure) {
    try {
      LOG.log(Level.DEBUG, "A connection was not accepted: " + failure);
      closed.await(ACCEPT_BACKOFF_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error _) {
      // Logging can fail for the same reason; keep accepting.
    }
  }

  /** Refuses all connections from now on, and closes those that are being checked. */
  void close() {
    closed.countDown();
    socketsBeingChecked.forEach(HandshakeLimiter::close);
  }

  /** Checks a connection that was just accepted. Does not wait. */
  void check(Socket socket, Greeting greeting) {
    InetAddress from = socket.getInetAddress();
    if (!tryAcquireSlot(from)) {
      refuse(socket, "too many connections are being checked");
      return;
    }
    boolean started = false;
    try {
      DaemonThreads.create("raft-greets-" + from.getHostAddress(), () -> greet(socket, greeting))
          .start();
      started = true;
    } catch (OutOfMemoryError _) { // The accepting thread must continue.
      refuse(socket, "no thread can be created");
    } finally {
      if (!started) {
        releaseSlot(from);
      }
    }
  }

  /**
   * Returns whether an address belongs to a member or to this machine. Can look up host names,
   * because members can get new addresses.
   */
  boolean isMember(InetAddress address) {
    if (isCachedMemberAddress(address) || isLocalAddress(address)) {
      return true;
    }
    resolveMembers();
    return isCachedMemberAddress(address);
  }

  private boolean isCachedMemberAddress(InetAddress address) {
    return members.values().stream().anyMatch(addresses -> addresses.contains(address));
  }

  private void greet(Socket socket, Greeting greeting) {
    Runnable next;
    Registration deadline = loop.schedule(handshakeTimeout, () -> close(socket));
    socketsBeingChecked.add(socket);
    try {
      if (closed.getCount() == 0) {
        throw new EOFException();
      }
      next = greeting.greet(tls.isPresent() ? tls.get().accept(socket) : socket, socket);
    } catch (IOException | RuntimeException e) {
      if (e instanceof EOFException || e.getCause() instanceof EOFException) {
        close(socket); // Voters probe each other's ports, which is not worth logging.
      } else if (closed.getCount() == 0) {
        close(socket); // This voter is shutting down, and aborted the greeting itself.
      } else {
        refuse(socket, e);
      }
      return;
    } finally {
      deadline.close();
      socketsBeingChecked.remove(socket);
      releaseSlot(socket.getInetAddress());
    }
    next.run();
  }

  private synchronized boolean tryAcquireSlot(InetAddress from) {
    int total = checksPerAddress.values().stream().mapToInt(Integer::intValue).sum();
    int checksFromAddress = checksPerAddress.getOrDefault(from, 0);
    if (checksFromAddress >= MAX_CHECKS_PER_ADDRESS
        || (total >= MAX_CHECKS && !isCachedMemberAddress(from))) {
      return false;
    }
    checksPerAddress.put(from, checksFromAddress + 1);
    return true;
  }

  private synchronized void releaseSlot(InetAddress from) {
    checksPerAddress.computeIfPresent(from, (address, count) -> count == 1 ? null : count - 1);
  }

  /** Closes a connection and logs the reason. */
  void refuse(Socket socket, Exception reason) {
    refuse(socket, RaftTls.describeFailure(reason));
  }

  private void refuse(Socket socket, String reason) {
    close(socket);
    report(socket, "Refused a connection", reason);
  }

  /** Logs a refusal on a connection. */
  void report(Socket socket, String refusal, String reason) {
    refusals.report(refusal, socket.getInetAddress(), socket.getLocalPort(), reason);
  }

  /*
   * Resolves the members' host names. A new address replaces the former one, which may have passed
   * to another machine.
   */
  private void resolveMembers() {
    for (String host : hosts) {
      try {
        members.put(host, List.of(InetAddress.getAllByName(host)));
      } catch (UnknownHostException _) {
        LOG.log(Level.DEBUG, "The member host " + host + " cannot be resolved at the moment");
      }
    }
  }

  private static boolean isLocalAddress(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false;
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Could not close the socket: " + e);
    }
  }
}
