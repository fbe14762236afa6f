package io.primacy.election.core.store;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A backend that keeps no records: a test gives each answer, so that it can be late, missing or
 * wrong.
 */
final class FakeBackend implements ElectionBackend {

  final List<CompletableFuture<Optional<StoredRecord>>> reads = new ArrayList<>();
  final List<CompletableFuture<WriteOutcome>> writes = new ArrayList<>();
  Supplier<CompletionStage<Optional<StoredRecord>>> onRead =
      () -> {
        CompletableFuture<Optional<StoredRecord>> answer = new CompletableFuture<>();
        reads.add(answer);
        return answer;
      };

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    return onRead.get();
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    CompletableFuture<WriteOutcome> answer = new CompletableFuture<>();
    writes.add(answer);
    return answer;
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    throw new IllegalStateException("this backend cannot watch");
  }

  @Override
  public void close() {}
}
