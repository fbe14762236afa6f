package io.primacy.election.tck.internal.servers;

import io.primacy.election.tck.Outage;
import java.io.IOException;
import java.net.InetSocketAddress;

/** One server of a store, which runs as a process or in a container. */
public interface ManagedServer {

  /** Returns the address at which clients reach the server. A restart does not change it. */
  InetSocketAddress address();

  /**
   * Returns the {@code host:port} on which the server must listen to be reachable at {@link
   * #address}.
   */
  String listenAddress();

  /** Starts the server with its existing data, without waiting until it is ready. */
  void start() throws Exception;

  /**
   * Returns whether the server has started and not yet exited. A paused server counts as running.
   */
  boolean isRunning();

  /** Returns whether anything listens on the server's client port. */
  boolean acceptsConnections();

  /**
   * Kills the server as a crash would, and waits for its exit. Does nothing if it is not running.
   */
  void kill();

  void pause() throws IOException;

  void resume() throws IOException;

  /**
   * Kills the server. Until the outage ends, its address neither accepts nor refuses connections.
   */
  Outage powerOff() throws Exception;

  /** Returns the server's output so far. */
  ServerLog log() throws IOException;

  /** Kills the server and deletes its data. Its log remains. */
  void remove() throws IOException;
}
