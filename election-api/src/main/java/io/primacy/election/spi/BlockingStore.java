package io.primacy.election.spi;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * What the successive workers of one {@link BlockingBackend} share.
 *
 * @param name names the store in messages
 * @param leaseEnd on the monotonic clock; the node has no valid lease after that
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

  /** Adds the store's name, unless the message is a refusal that already starts with it. */
  String named(String problem) {
    return problem.startsWith(name) ? problem : name + ": " + problem;
  }
}
