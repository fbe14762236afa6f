package io.primacy.election.zookeeper;

import java.net.InetSocketAddress;
import org.apache.zookeeper.client.HostProvider;
import org.jspecify.annotations.Nullable;

/**
 * Lets a new session begin at the server that the previous one tried last, which has usually just
 * reported the expiry. A new ZooKeeper client shuffles the servers, and could spend the rest of the
 * lease on those that its predecessor has found unreachable.
 */
final class ServerOrder {

  private volatile @Nullable InetSocketAddress lastTried;
  private volatile @Nullable InetSocketAddress avoided;

  /** Lets the next session try all other servers before this one. */
  void avoid(InetSocketAddress server) {
    avoided = server;
  }

  /** The server for the first attempt of a session. */
  InetSocketAddress first(HostProvider servers) {
    InetSocketAddress last = avoided;
    if (last != null) {
      avoided = null;
      advanceTo(last, servers);
      return next(servers);
    }
    InetSocketAddress preferred = lastTried;
    if (preferred == null) {
      return next(servers);
    }
    lastTried = null; // Only once: a session can also expire while it waits for a silent server.
    return advanceTo(preferred, servers);
  }

  /* Advances the client's own list, so that all other servers come before this one again. */
  private static InetSocketAddress advanceTo(InetSocketAddress wanted, HostProvider servers) {
    InetSocketAddress server = servers.next(0);
    for (int i = 1; i < servers.size() && !server.equals(wanted); i++) {
      server = servers.next(0);
    }
    return server;
  }

  /** The server for each later attempt. */
  InetSocketAddress next(HostProvider servers) {
    InetSocketAddress server = servers.next(0);
    lastTried = server;
    return server;
  }
}
