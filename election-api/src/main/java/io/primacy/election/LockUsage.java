package io.primacy.election;

import java.time.Duration;

/**
 * How this node uses one set of locks, for metrics. Each call returns the present value without
 * I/O. Thread-safe. See {@link Elections#observeLocks}; {@link Operations#locks} shows all nodes.
 */
public interface LockUsage {

  /** Returns the name of the set. */
  String set();

  /** Returns the number of locks that this node holds. A lock on several keys counts once. */
  int holders();

  /** Returns the number of requests on this node that wait for another holder or for the store. */
  int waiters();

  /** Returns how long the oldest lock has been held; zero if there is none. */
  Duration oldestHolder();

  /** Returns how long the oldest request has been waiting; zero if there is none. */
  Duration oldestWaiter();
}
