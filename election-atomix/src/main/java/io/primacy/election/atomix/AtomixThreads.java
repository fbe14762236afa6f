package io.primacy.election.atomix;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.primacy.election.internal.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/** Creates the threads of this store, except those that Atomix creates itself. */
final class AtomixThreads {

  private AtomixThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return DaemonThreads.create(AtomixThreads.class.getName(), name, task);
  }

  /**
   * Runs code that makes Atomix create threads, and waits for it. Atomix has no setting for daemon
   * threads, but each thread inherits that status from the one that creates it.
   */
  static <T> T callAsDaemon(Supplier<T> code) {
    try {
      return CompletableFuture.supplyAsync(code, task -> daemon("atomix-opens", task).start())
          .join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case RuntimeException thrown -> throw thrown;
        case Error thrown -> throw thrown;
        case null, default -> throw e;
      }
    }
  }

  /** Returns a factory for numbered daemon threads. Netty logs the failures of their tasks. */
  static ThreadFactory pool(String name) {
    return new DefaultThreadFactory(name, /* daemon= */ true);
  }
}
