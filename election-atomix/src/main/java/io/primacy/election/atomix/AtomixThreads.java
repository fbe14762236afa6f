package io.primacy.election.atomix;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.primacy.election.spi.DaemonThreads;
import java.util.concurrent.ThreadFactory;

/** Creates the threads of this store, except those that Atomix creates itself. */
final class AtomixThreads {

  private AtomixThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create(AtomixThreads.class.getName(), name, task);
  }

  /** Returns a factory for numbered daemon threads. Netty logs the failures of their tasks. */
  static ThreadFactory pool(String name) {
    return new DefaultThreadFactory(name, /* daemon= */ true);
  }
}
