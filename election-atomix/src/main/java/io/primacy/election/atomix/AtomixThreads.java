package io.primacy.election.atomix;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.primacy.election.internal.stores.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/** Makes the threads of Atomix and Netty daemons. */
final class AtomixThreads {

  private AtomixThreads() {}

  /**
   * Runs code that makes Atomix create threads, and waits for it. Atomix has no setting for daemon
   * threads, but each thread inherits that status from the one that creates it.
   */
  static <T> T callAsDaemon(Supplier<T> code) {
    try {
      return CompletableFuture.supplyAsync(
              code, task -> DaemonThreads.create("atomix-opens", task).start())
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
