package io.primacy.election.tck;

/**
 * Injects faults into one particular server. The kit combines them to make a server lag behind the
 * others and to force a client onto it. Outages of different servers overlap.
 *
 * @see BackendHarness#faultsOfEachServer
 */
public interface ServerFaults {

  /** Suspends the server like SIGSTOP until the outage ends. */
  Outage freeze() throws Exception;

  /** Closes all present and new connections of a node to this server until the outage ends. */
  Outage refuse(String node) throws Exception;

  /** Returns how often a node has tried to connect to this server, with or without success. */
  long connectionAttempts(String node);

  /** Returns whether the server leads the others; false if this is not known. */
  default boolean isLeader() throws Exception {
    return false;
  }
}
