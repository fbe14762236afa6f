package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kit certifies stores that use the freedoms of the specification. */
@Tag("slow")
class UnusualStoresTest {

  private static final String STORE_RULES =
      "WRITE-*,VERSION-*,READ-*,HINT-*,KEY-*,CALL-*,CLOSE-*,FAULT-*";

  @TempDir Path reports;

  @Test
  void versionsMayHaveLargeGaps() {
    assertThat(failures((right, context, harness) -> new Gaps(right, context))).isEmpty();
  }

  @Test
  void aWriteThatLosesARaceMayBeUnknown() {
    Map<String, Integer> openWrites = new HashMap<>();

    assertThat(failures((right, context, harness) -> new Aborting(right, context, openWrites)))
        .isEmpty();
  }

  private List<String> failures(StoreMutantHarness.Wrong store) {
    BackendHarness harness = new StoreMutantHarness(VirtualTime.seeded(1), store);
    return KitRuns.run(harness, STORE_RULES, reports).allEvents().failed().stream()
        .map(String::valueOf)
        .toList();
  }

  /** Numbers its versions like the batches of a log, each of which has room for 65,536 writes. */
  private static final class Gaps extends MutantBackend {
    private static final long STEP = 65_536;

    Gaps(ElectionBackend right, BackendContext context) {
      super(right, context);
    }

    private static Optional<StoredRecord> widen(Optional<StoredRecord> found) {
      return found.map(record -> new StoredRecord(record.version() * STEP, record.value()));
    }

    private static WriteOutcome widen(WriteOutcome outcome) {
      if (outcome instanceof WriteOutcome.Committed committed) {
        return new WriteOutcome.Committed(committed.version() * STEP);
      }
      return outcome instanceof WriteOutcome.Conflict conflict
          ? new WriteOutcome.Conflict(widen(conflict.current()))
          : outcome;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return right.read(key).thenApply(Gaps::widen);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      long narrow = expected % STEP == 0 ? expected / STEP : Long.MAX_VALUE;
      return writeAndTell(key, narrow, value, Gaps::widen);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return right.watch(key, version -> hint.mayHaveChanged(version * STEP));
    }
  }

  /** Gives no result to any write that overlaps another of the same record, even to the winner. */
  private static final class Aborting extends MutantBackend {
    private static final WriteOutcome ABORTED =
        new WriteOutcome.Unknown(new BackendException("409: concurrent write"));

    private final Map<String, Integer> openWrites;

    Aborting(ElectionBackend right, BackendContext context, Map<String, Integer> openWrites) {
      super(right, context);
      this.openWrites = openWrites;
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      String path = context.namespace() + "/" + key;
      boolean isSecond = openWrites.merge(path, 1, Integer::sum) > 1;
      return writeAndTell(
          key,
          expected,
          value,
          outcome -> openWrites.merge(path, -1, Integer::sum) > 0 || isSecond ? ABORTED : outcome);
    }
  }
}
