package io.primacy.election.spi;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The configuration and state that a {@link BlockingBackend} shares with its {@link
 * BlockingWorker}, and with any worker that replaces it.
 *
 * @param name the name of the store in messages
 * @param leaseEnd the {@link System#nanoTime} after which the node cannot have a valid lease
 */
record BlockingStore(
    BackendContext context,
    String name,
    long pollNanos,
    Callable<? extends RecordConnection> connector,
    EventLoop loop,
    CallQueue queue,
    Watchers watchers,
    BooleanSupplier needsRecovery,
    AtomicLong leaseEnd) {

  /** Prefixes a message with the store's name, unless it already starts with that name. */
  String withStoreName(String problem) {
    return problem.startsWith(name) ? problem : name + ": " + problem;
  }
}
