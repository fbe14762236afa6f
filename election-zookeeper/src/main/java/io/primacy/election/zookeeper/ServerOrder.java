package io.primacy.election.zookeeper;

import java.net.InetSocketAddress;
import org.apache.zookeeper.client.HostProvider;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the server for each connection attempt, across ZooKeeper sessions.
 *
 * <p>A new session starts with the server that the previous session tried last. That server has
 * usually just reported the session's expiry, and so is reachable. Left to itself, a new client
 * shuffles the servers, and could spend the rest of the lease on unreachable ones.
 */
final class ServerOrder {

  private volatile @Nullable InetSocketAddress lastTried;
  private volatile @Nullable InetSocketAddress avoided;

  /** Makes the next session try all other servers before this one. */
  void avoid(InetSocketAddress server) {
    avoided = server;
  }

  /** Returns the server for the first attempt of a session. */
  InetSocketAddress first(HostProvider servers) {
    InetSocketAddress toAvoid = avoided;
    if (toAvoid != null) {
      avoided = null;
      advanceTo(toAvoid, servers);
      return next(servers);
    }
    InetSocketAddress preferred = lastTried;
    if (preferred == null) {
      return next(servers);
    }
    // The server is preferred only once, because it may be unreachable: a session can also expire
    // while it waits for a server that does not respond.
    lastTried = null;
    return advanceTo(preferred, servers);
  }

  /*
   * Advances the client's circular list to the wanted server, so that all other servers are tried
   * before that server's next turn.
   */
  private static InetSocketAddress advanceTo(InetSocketAddress wanted, HostProvider servers) {
    InetSocketAddress server = servers.next(0);
    for (int i = 1; i < servers.size() && !server.equals(wanted); i++) {
      server = servers.next(0);
    }
    return server;
  }

  /** Returns the server for any attempt after a session's first. */
  InetSocketAddress next(HostProvider servers) {
    InetSocketAddress server = servers.next(0);
    lastTried = server;
    return server;
  }
}
