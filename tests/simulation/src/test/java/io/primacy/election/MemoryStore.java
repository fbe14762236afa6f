package io.primacy.election;

import io.primacy.election.core.store.HandStore;
import io.primacy.election.core.store.TestProvider;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Nodes on real threads with a common store in memory. A test can cut them off. */
final class MemoryStore {

  /** The lease does not expire on a busy machine. The node renews it ten times a second. */
  static final Timing TIMING = timing(Duration.ofMinutes(2), Duration.ofSeconds(5));

  /** For nodes that are cut off until their lease expires. */
  static final Timing SHORT = timing(Duration.ofMillis(1500), Duration.ofMillis(300));

  private static Timing timing(Duration lease, Duration callTimeout) {
    return new Timing(
        lease,
        Duration.ofMillis(100),
        callTimeout,
        0.01,
        Duration.ofMillis(20),
        Duration.ofMillis(50),
        Duration.ofMillis(500));
  }

  final AtomicLong calls = new AtomicLong();
  final HandStore records = new HandStore();

  /** A node of this store; cut off, it is not answered any more. */
  final class Client implements ElectionBackend {
    volatile boolean cutOff;
    volatile boolean closed;

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      calls.incrementAndGet();
      if (closed) {
        return CompletableFuture.failedFuture(new BackendException("closed"));
      }
      return cutOff ? new CompletableFuture<>() : records.read(key);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      calls.incrementAndGet();
      if (closed) {
        return CompletableFuture.completedFuture(
            new WriteOutcome.Unknown(new BackendException("closed")));
      }
      return cutOff ? new CompletableFuture<>() : records.write(key, expected, value);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return records.watch(key, hint);
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  Elections open(String node) {
    return open(node, new Client(), TIMING);
  }

  /** Opens a node that the test can cut off. */
  Elections open(String node, Client client) {
    return open(node, client, SHORT);
  }

  Elections open(String node, Client client, Timing timing) {
    return Elections.open(
        ElectionsConfig.builder()
            .node(node)
            .timing(timing)
            .provider(new TestProvider(client))
            .build());
  }
}
