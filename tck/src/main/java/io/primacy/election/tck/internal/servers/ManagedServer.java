package io.primacy.election.tck.internal.servers;

import io.primacy.election.tck.Outage;
import java.io.IOException;
import java.net.InetSocketAddress;

/** One server of a store, which runs as a process or in a container. */
public interface ManagedServer {

  /** Where clients reach it. A restart does not change this. */
  InetSocketAddress address();

  /** Where the server itself must listen for that, as {@code host:port}. */
  String listenAddress();

  /** Starts it with the data that it had, without waiting until it is ready. */
  void start() throws Exception;

  /** Whether it has started and not yet exited. A paused server counts as running. */
  boolean isRunning();

  /** Whether anything listens on its port for clients. */
  boolean acceptsConnections();

  /** Ends it as a crash would, and waits for that. Does nothing if it is not running. */
  void kill();

  void pause() throws IOException;

  void resume() throws IOException;

  /** Kills it. Until the outage ends, its address neither accepts nor refuses connections. */
  Outage powerOff() throws Exception;

  /** Its output so far. */
  ServerLog log() throws IOException;

  /** Kills it and deletes its data. Its log remains. */
  void remove() throws IOException;
}
