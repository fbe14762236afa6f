package io.primacy.election.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecordReaderTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(8)); // Renewed every 2 s.

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore backend = new ManualStore();
  private long known = 7;
  private final List<Optional<StoredRecord>> seen = new ArrayList<>();
  private final RecordReader reader = reader(loop);

  @BeforeEach
  void leaveAllCallsUnanswered() {
    backend.silent = true;
  }

  private RecordReader reader(EventLoop on) {
    return new RecordReader(
        new RecordKey("elections", "ledger"),
        new CoreContext(
            new StoreClient(backend, on, on, loop, TIMING.callTimeout()),
            on,
            loop,
            TIMING,
            Safety.CHECKS,
            Runnable::run,
            new ManualLoop(),
            new LogWriter()),
        false) {
      @Override
      boolean isKnown(long version) {
        return version == known;
      }

      @Override
      void onRead(Optional<StoredRecord> record) {
        seen.add(record);
      }
    };
  }

  private void answer(int number) {
    backend.unansweredReads.get(number).complete(Optional.empty());
    loop.run();
  }

  @Test
  void manyHintsCauseOneRead() {
    for (int i = 0; i < 100; i++) {
      reader.onHint(Hint.UNKNOWN);
    }
    loop.run();
    assertEquals(1, backend.unansweredReads.size());
    answer(0);
    assertEquals(1, seen.size());
    loop.pass(60_000);
    assertEquals(1, backend.unansweredReads.size());
  }

  @Test
  void hintsDuringAReadCauseOneMoreReadAfterIt() {
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    assertEquals(1, backend.unansweredReads.size());
    answer(0);
    assertEquals(2, backend.unansweredReads.size());
    answer(1);
    assertEquals(2, seen.size());
    loop.pass(60_000);
    assertEquals(2, backend.unansweredReads.size());
  }

  @Test
  void hintsDuringAWriteCauseOneReadAfterIt() {
    reader.deferHints();
    for (int i = 0; i < 3; i++) {
      reader.onHint(Hint.UNKNOWN);
      loop.run();
    }
    assertEquals(0, backend.unansweredReads.size());
    reader.resumeHints();
    assertEquals(1, backend.unansweredReads.size());
    answer(0);
    loop.pass(60_000);
    assertEquals(1, backend.unansweredReads.size());
  }

  @Test
  void aHintThatAwaitsAReadOutlastsAWriteWithoutEffect() {
    reader.read();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    reader.restoreHints(reader.deferHints());
    reader.resumeHints();
    answer(0);
    assertEquals(2, backend.unansweredReads.size());
  }

  @Test
  void aHintProcessedDuringAWriteStillCausesARead() {
    reader.onHint(known);
    long before = reader.deferHints();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    reader.restoreHints(before);
    reader.resumeHints();
    assertEquals(1, backend.unansweredReads.size());
  }

  @Test
  void aHintDuringAWriteDoesNotWakeTheLoop() {
    reader.deferHints();
    reader.onHint(known + 1);
    assertThrows(NoSuchElementException.class, loop::step);
    reader.resumeHints();
    assertEquals(1, backend.unansweredReads.size());
  }

  /** Hints come from the store's threads, while the loop writes. */
  @Test
  @Tag("no-pit")
  void noHintIsLostWhereAWriteBeginsOrEnds() throws Exception {
    AtomicLong given = new AtomicLong();
    AtomicLong followed = new AtomicLong();
    backend.onRead =
        () -> {
          followed.set(given.get());
          return CompletableFuture.completedFuture(Optional.empty());
        };
    try (EventLoop real = Environment.system().newLoop("hinted")) {
      RecordReader raced = reader(real);
      for (int round = 0; round < 2_000; round++) {
        CountDownLatch written = new CountDownLatch(1);
        real.execute(() -> write(real, raced, 20, written));
        for (int i = 0; i < 10; i++) {
          given.incrementAndGet();
          raced.onHint(Hint.UNKNOWN);
        }
        assertTrue(written.await(120, TimeUnit.SECONDS));
        awaitRest(real);
        assertEquals(given.get(), followed.get(), "the read after the last hint, in " + round);
      }
    }
  }

  private static void write(EventLoop real, RecordReader raced, int times, CountDownLatch written) {
    long before = raced.deferHints();
    real.execute(() -> {
      raced.restoreHints(before); // The write had no effect.
      raced.resumeHints();
      if (times > 1) {
        real.execute(() -> write(real, raced, times - 1, written));
      } else {
        written.countDown();
      }
    });
  }

  /* A hint is a task, its read another, and what came meanwhile the same once more. */
  private static void awaitRest(EventLoop real) throws Exception {
    for (int i = 0; i < 8; i++) {
      CountDownLatch passed = new CountDownLatch(1);
      real.execute(passed::countDown);
      assertTrue(passed.await(120, TimeUnit.SECONDS));
    }
  }

  @Test
  void aHintForAKnownVersionCausesNoRead() {
    reader.onHint(known);
    loop.run();
    assertEquals(0, backend.unansweredReads.size());
    reader.onHint(known + 1);
    loop.run();
    assertEquals(1, backend.unansweredReads.size());
  }

  @Test
  void mergedHintsCauseAReadOnlyIfOneHasANewerOrUnknownVersion() {
    reader.onHint(known - 1);
    reader.onHint(known);
    reader.onHint(known - 1);
    loop.run();
    assertEquals(0, backend.unansweredReads.size());
    reader.onHint(known + 1);
    reader.onHint(known);
    loop.run();
    assertEquals(1, backend.unansweredReads.size());
    answer(0);
    reader.onHint(known);
    reader.onHint(Hint.UNKNOWN);
    reader.onHint(known);
    loop.run();
    assertEquals(2, backend.unansweredReads.size());
  }

  @Test
  void aKnownVersionIsNotReadAgain() {
    reader.onHint(known + 1);
    loop.run();
    reader.onHint(known + 2);
    loop.run();
    known += 2;
    answer(0);
    assertEquals(1, backend.unansweredReads.size(), "the read showed more than it was made for");
    reader.deferHints();
    reader.onHint(known + 1);
    loop.run();
    known++;
    reader.resumeHints();
    assertEquals(1, backend.unansweredReads.size(), "the write told it");
    reader.deferHints();
    reader.onHint(known + 1);
    loop.run();
    reader.resumeHints();
    assertEquals(2, backend.unansweredReads.size(), "another has written after us");
  }

  @Test
  void aWriteWithoutAConcurrentHintIsNotReadBack() {
    reader.deferHints();
    reader.resumeHints();
    loop.pass(60_000);
    assertEquals(0, backend.unansweredReads.size());
  }

  @Test
  void hintsDuringAReadAndAWriteWaitForBoth() {
    reader.read();
    reader.deferHints();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    answer(0);
    assertEquals(1, backend.unansweredReads.size());
    reader.resumeHints();
    assertEquals(2, backend.unansweredReads.size());
  }

  @Test
  void theEndOfAWriteDoesNotStartASecondRead() {
    reader.deferHints();
    reader.onHint(Hint.UNKNOWN);
    loop.run();
    reader.read();
    reader.resumeHints();
    assertEquals(1, backend.unansweredReads.size());
    answer(0);
    assertEquals(2, backend.unansweredReads.size(), "the hint may be newer than the first read");
  }

  @Test
  void aViewDoesNotWaitForAWrite() {
    reader.deferHints();
    reader.read();
    assertEquals(1, backend.unansweredReads.size());
  }

  @Test
  void aFailedReadIsRetriedAfterADelay() {
    reader.read();
    backend.unansweredReads.get(0).completeExceptionally(new BackendException("away"));
    loop.pass(249);
    assertEquals(1, backend.unansweredReads.size());
    loop.pass(1);
    assertEquals(2, backend.unansweredReads.size());
    answer(1);
    loop.pass(60_000);
    assertEquals(2, backend.unansweredReads.size());
    assertEquals(1, seen.size());
  }

  @Test
  void aLostRequestIsRepeated() {
    reader.read();
    loop.pass(2_500 + 250);
    assertEquals(2, backend.unansweredReads.size());
    loop.pass(2_500 + 250);
    assertEquals(3, backend.unansweredReads.size());
    assertEquals(0, seen.size());
  }

  @Test
  void aClosedReaderStartsNoReadAndDeliversNoResult() {
    reader.read();
    reader.onHint(Hint.UNKNOWN);
    reader.close();
    answer(0);
    reader.readWithin(1);
    loop.pass(60_000);
    assertEquals(List.of(), seen);
    assertEquals(1, backend.unansweredReads.size());
  }
}
