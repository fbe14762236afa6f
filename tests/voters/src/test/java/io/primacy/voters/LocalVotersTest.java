package io.primacy.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A test that resolves an unknown outcome still notices a write that did not take effect. */
final class LocalVotersTest {

  private static final WriteOutcome UNKNOWN =
      new WriteOutcome.Unknown(new BackendException("no leader yet"));

  @Test
  void anUnknownWriteWithoutAnEffectIsRepeated() {
    assertEquals(7, commit(UNKNOWN, UNKNOWN, new WriteOutcome.Committed(7)));
  }

  @Test
  void anUnknownWriteThatTookEffectIsReadBack() {
    assertEquals(7, commit(UNKNOWN, conflict("mine")));
  }

  @Test
  void aConflictWithAnotherValueFails() {
    assertThrows(AssertionError.class, () -> commit(UNKNOWN, conflict("theirs")));
  }

  @Test
  void aConflictOfTheFirstAttemptFailsEvenWithTheSameValue() {
    assertThrows(AssertionError.class, () -> commit(conflict("mine")));
  }

  private static WriteOutcome conflict(String value) {
    return new WriteOutcome.Conflict(Optional.of(new StoredRecord(7, LocalVoters.bytes(value))));
  }

  private static long commit(WriteOutcome... outcomes) {
    return LocalVoters.commit(new Scripted(List.of(outcomes).iterator()), "x", 0, "mine");
  }

  private record Scripted(Iterator<WriteOutcome> outcomes) implements ElectionBackend {

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      return CompletableFuture.completedStage(outcomes.next());
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
