package io.primacy.election.core.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Settings;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets a test read and write one record as the core does, in a store that a move can lead to. */
abstract class StoresFixture {

  static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  static final byte[] VALUE = "mine".getBytes(UTF_8);
  static final long BASE = 1_000;
  static final StoreState FIRST = StoreState.inUse("first", "space");
  static final StoreState ARRIVING = StoreState.reserved("second", FIRST, "the first store");
  static final StoreState ARRIVED = ARRIVING.home(BASE);

  final ManualLoop loop = new ManualLoop();
  final ManualStore store = new ManualStore();
  MoveAwareBackend backend;

  MoveContext context(boolean clientOnly) {
    BackendContext limits =
        new BackendContext(
            "space",
            "n1",
            Settings.check("test.", List.of(), Map.of(), new ArrayList<>()),
            Duration.ofSeconds(1),
            Duration.ofSeconds(4),
            loop.environment(Runnable::run),
            clientOnly);
    return new MoveContext(limits, MoveSafety.CHECKS, loop);
  }

  static TrackedStore tracked(ManualStore store, MoveContext context) {
    return new TrackedStore(new RawStore(store, "space", () -> "the store"), context);
  }

  void put(StoreState state) {
    store.put(StoreState.KEY, text(state.encode()));
    loop.run();
  }

  CompletableFuture<Optional<StoredRecord>> read() {
    return backend.read(LEDGER).toCompletableFuture();
  }

  WriteOutcome write(long expectedVersion) {
    return backend.write(LEDGER, expectedVersion, VALUE).toCompletableFuture().getNow(null);
  }

  void assertRefused() {
    Optional<StoredRecord> before = store.find(LEDGER);
    assertTrue(Call.isRefusal(assertInstanceOf(WriteOutcome.Unknown.class, write(0)).cause()));
    assertEquals(before, store.find(LEDGER));
    assertThat(read()).isCompletedExceptionally();
  }

  static Optional<StoredRecord> other(long version) {
    return Optional.of(new StoredRecord(version, "other".getBytes(UTF_8)));
  }

  static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
