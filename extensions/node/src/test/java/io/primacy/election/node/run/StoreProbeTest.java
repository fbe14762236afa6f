package io.primacy.election.node.run;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreProbeTest {

  private static final RecordKey MISSING = new RecordKey("elections", "reports");
  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final byte[] CONTENT = {1, 2, 3};

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final ElectionsConfig config =
      ElectionsConfig.builder().node("n1").namespace("demo").provider(store).build();
  private final ElectionBackend backend = StoreProbe.open(config);

  @AfterEach
  void close() {
    backend.close();
    store.close();
  }

  @Test
  void aWriteIsTriedWithoutChangingARecord() throws Exception {
    write();

    assertInstanceOf(WriteOutcome.Conflict.class, tryToWrite().orElseThrow());

    StoredRecord ledger = read(LEDGER).orElseThrow();
    assertEquals(1, ledger.version());
    assertArrayEquals(CONTENT, ledger.value());
    assertEquals(Optional.empty(), read(MISSING));
  }

  @Test
  void aStoreThatRefusesWritesIsReported() throws Exception {
    write();
    store.refuseWrites("demo");

    assertInstanceOf(WriteOutcome.Unknown.class, tryToWrite().orElseThrow());
  }

  @Test
  void aMissingRightToChangeOneOfTheRecordsIsReported() throws Exception {
    write();
    RecordKey session = new RecordKey("sessions", "n1");
    var _ = backend.write(session, 0, CONTENT).toCompletableFuture().get(120, TimeUnit.SECONDS);
    BackendException refusal = BackendException.refused("thrown by a test");
    ElectionBackend creatorOnly =
        new ElectionBackend() {
          @Override
          public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
            return backend.read(key);
          }

          @Override
          public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
            return key.equals(session) && expected != 0
                ? CompletableFuture.completedFuture(new WriteOutcome.Unknown(refusal))
                : backend.write(key, expected, value);
          }

          @Override
          public Registration watch(RecordKey key, Hint hint) {
            return backend.watch(key, hint);
          }

          @Override
          public void close() {}
        };

    long version = read(session).orElseThrow().version();

    WriteOutcome outcome =
        StoreProbe.tryToWrite(creatorOnly, List.of(LEDGER, session), Duration.ofSeconds(30))
            .orElseThrow();

    assertEquals(refusal, ((WriteOutcome.Unknown) outcome).cause());
    assertEquals(version, read(session).orElseThrow().version());
  }

  @Test
  void nothingIsWrittenToAnEmptyStore() throws Exception {
    assertEquals(Optional.empty(), tryToWrite());
    assertEquals(Optional.empty(), read(MISSING));
    assertEquals(Optional.empty(), read(LEDGER));
  }

  private Optional<WriteOutcome> tryToWrite() throws InterruptedException {
    return StoreProbe.tryToWrite(backend, List.of(MISSING, LEDGER), Duration.ofSeconds(30));
  }

  private void write() throws Exception {
    var _ = backend.write(LEDGER, 0, CONTENT).toCompletableFuture().get(120, TimeUnit.SECONDS);
  }

  private Optional<StoredRecord> read(RecordKey key) throws Exception {
    return backend.read(key).toCompletableFuture().get(120, TimeUnit.SECONDS);
  }
}
