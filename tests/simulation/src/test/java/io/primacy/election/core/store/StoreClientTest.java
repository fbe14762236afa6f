package io.primacy.election.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.testing.LogCapture;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoreClientTest {

  private static final RecordKey KEY = new RecordKey("elections", "ledger");
  private static final StoredRecord RECORD = new StoredRecord(7, new byte[] {1});

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore backend = new ManualStore();
  private final StoreClient store =
      new StoreClient(backend, loop, loop, loop, Duration.ofSeconds(1));
  private final List<Object> answers = new ArrayList<>();

  @BeforeEach
  void leaveAllCallsUnanswered() {
    backend.silent = true;
  }

  private void read() {
    store.read(KEY, false, found -> answers.add(found == null ? "none" : found));
  }

  private WriteOutcome write(long expected, WriteOutcome answer) {
    answers.clear();
    store.write(KEY, expected, new byte[0], false, answers::add);
    backend.unansweredWrites.remove(0).complete(answer);
    loop.run();
    return assertInstanceOf(WriteOutcome.class, answers.get(0));
  }

  private String disbelieved(long expected, WriteOutcome answer) {
    WriteOutcome.Unknown unknown =
        assertInstanceOf(WriteOutcome.Unknown.class, write(expected, answer));
    return assertInstanceOf(BackendException.class, unknown.cause()).getMessage();
  }

  /* The caller takes a refusal as proof that its write had no effect. */
  @Test
  void aRecoveryDoesNotTurnAnUnknownOutcomeIntoARefusal() {
    store.diagnoseWith(
        new StoreClient.Diagnosis() {
          @Override
          public boolean applies() {
            return true;
          }

          @Override
          public void describe(Consumer<Optional<RecoveryState>> callback) {
            callback.accept(Optional.of(new RecoveryState("recovering", "in short")));
          }
        });
    for (var cause : List.of(new BackendException("lost"), BackendException.refused("suspect"))) {
      var outcome = (WriteOutcome.Unknown) write(0, new WriteOutcome.Unknown(cause));
      assertEquals("recovering", outcome.cause().getMessage());
      assertEquals(cause.isRefusal(), StoreFailures.isRefusal(outcome.cause()));
    }
    assertThat(store.failures().refusal().flatMap(Refusal::recovery).orElseThrow())
        .endsWith("cannot be written: in short");
  }

  @Test
  void aRefusalThatOnlyReadsLikeARecoveryIsNone() {
    write(
        0,
        new WriteOutcome.Unknown(
            BackendException.refused("No node leads until the store is recovered")));

    assertThat(store.failures().refusal().orElseThrow().awaitsRecovery()).isFalse();
  }

  @Test
  void aResponseFromAnyThreadIsDeliveredOnTheLoop() {
    backend.onRead = () -> CompletableFuture.completedFuture(Optional.of(RECORD));
    read();
    assertEquals(List.of(), answers);
    loop.run();
    assertEquals(List.of(Optional.of(RECORD)), answers);
    assertEquals(0, loop.pass(5000).timers());
    assertEquals(1, answers.size());
  }

  @Test
  @Tag("no-pit")
  void anAnsweredCallKeepsNoValue() {
    WeakReference<Object> carried = readCarryingSomething();
    for (int i = 0; i < 100 && carried.get() != null; i++) {
      System.gc();
    }
    assertNull(carried.get(), "kept until the limit of a call that has been answered");
  }

  private WeakReference<Object> readCarryingSomething() {
    backend.onRead = () -> CompletableFuture.completedFuture(Optional.empty());
    Object something = new Object();
    store.read(KEY, false, found -> answers.add(something.hashCode()));
    loop.run();
    assertEquals(List.of(something.hashCode()), answers);
    return new WeakReference<>(something);
  }

  @Test
  void aBackendThatNeverAnswersIsGivenUpAfterItsCallTimeoutAndAQuarter() {
    read();
    store.write(KEY, 0, new byte[0], false, answers::add);
    loop.pass(1249);
    assertEquals(List.of(), answers);
    loop.pass(1);
    assertEquals("none", answers.get(0));
    WriteOutcome.Unknown unknown = assertInstanceOf(WriteOutcome.Unknown.class, answers.get(1));
    assertEquals(
        "The backend did not answer within its call timeout", unknown.cause().getMessage());
  }

  @Test
  void aResponseAfterTheTimeoutIsIgnored() {
    read();
    loop.pass(2000);
    backend.unansweredReads.get(0).complete(Optional.of(RECORD));
    loop.pass(2000);
    assertEquals(List.of("none"), answers);
  }

  @Test
  void eachCallHasItsOwnLimit() {
    read();
    loop.pass(600);
    read();
    loop.pass(649);
    assertEquals(0, answers.size());
    loop.pass(1);
    assertEquals(1, answers.size());
    loop.pass(599);
    assertEquals(1, answers.size());
    loop.pass(1);
    assertEquals(2, answers.size());
    assertEquals(0, loop.timers());
  }

  @Test
  void aStoreThatFailsToAnswerHasNoWarnings() {
    List<java.util.function.Supplier<CompletionStage<Optional<StoredRecord>>>> wrong =
        List.of(
            () -> {
              throw new IllegalStateException("thrown by a test");
            },
            () -> {
              throw new NoClassDefFoundError("thrown by a test");
            },
            () -> null,
            () -> CompletableFuture.completedFuture(null),
            () -> CompletableFuture.failedFuture(new BackendException("away")));
    for (var read : wrong) {
      backend.onRead = read;
      read();
      loop.run();
    }
    assertEquals(List.of("none", "none", "none", "none", "none"), answers);
  }

  @Test
  @Tag("no-pit")
  void aFailedReadIsLoggedOncePerRecordAndCauseAndAgainAfterAnHour() {
    try (LogCapture log = LogCapture.of(Level.ALL, StoreFailures.class)) {
      for (int version = 1; version <= 3; version++) {
        failToRead(KEY, "its version is " + version + " where 9 was seen before");
      }
      String first =
          "The record elections/ledger cannot be read: its version is 1 where 9 was seen";
      assertEquals(List.of(first + " before"), log.messages());
      failToRead(KEY, "access denied");
      failToRead(new RecordKey("sessions", "n1"), "access denied");
      assertThat(log.messages()).hasSize(3);
      loop.pass(Duration.ofMinutes(59));
      failToRead(KEY, "access denied");
      assertThat(log.messages()).hasSize(3);
      loop.pass(Duration.ofMinutes(1));
      failToRead(KEY, "access denied");
      assertThat(log.messages()).hasSize(4);
      for (int i = 0; i < 1_000; i++) {
        failToRead(new RecordKey("elections", "e" + i), "access denied");
      }
      assertEquals(104, log.messages().size(), "an outage concerns every record");
    }
  }

  private void failToRead(RecordKey key, String why) {
    backend.onRead = () -> CompletableFuture.failedFuture(new BackendException(why));
    store.read(key, false, found -> store.failures().log(System.Logger.Level.WARNING));
    loop.run();
  }

  @Test
  void theCauseOfAFailedReadIsKeptUntilAReadSucceeds() {
    Duration lease = Duration.ofSeconds(4);
    failToRead(KEY, "access denied");
    String why = "The record elections/ledger cannot be read: access denied";
    assertEquals(Optional.of(why), store.failures().latest(lease));
    backend.onRead = () -> CompletableFuture.completedFuture(Optional.empty());
    store.read(new RecordKey("sessions", "n1"), false, answers::add);
    loop.run();
    assertEquals(Optional.of(why), store.failures().latest(lease));
    read();
    loop.run();
    assertEquals(Optional.empty(), store.failures().latest(lease));
    failToRead(KEY, "access denied");
    loop.pass(4_001);
    assertEquals(Optional.empty(), store.failures().latest(lease), "nobody reads it any more");
  }

  @Test
  void anAnswerGivenTwiceCountsOnce() {
    Twice twice = new Twice();
    backend.onRead = () -> twice;
    read();
    twice.action.accept(Optional.of(RECORD), null);
    twice.action.accept(Optional.empty(), null);
    loop.pass(5000);
    assertEquals(List.of(Optional.of(RECORD)), answers);
    for (int i = 0; i < StoreCalls.MAX_IN_FLIGHT + 1; i++) {
      backend.onRead = () -> new CompletableFuture<>();
      read();
    }
    loop.pass(1250);
    assertEquals(1 + StoreCalls.MAX_IN_FLIGHT, answers.size(), "the window is as wide as before");
  }

  /** A stage that calls back as often as it likes. */
  private static final class Twice extends CompletableFuture<Optional<StoredRecord>> {
    private BiConsumer<? super Optional<StoredRecord>, ? super Throwable> action;

    @Override
    public CompletableFuture<Optional<StoredRecord>> whenComplete(
        BiConsumer<? super Optional<StoredRecord>, ? super Throwable> then) {
      action = then;
      return this;
    }
  }

  @Test
  void possibleOutcomesAreAccepted() {
    assertEquals(new WriteOutcome.Committed(8), write(7, new WriteOutcome.Committed(8)));
    WriteOutcome absent = new WriteOutcome.Conflict(Optional.empty());
    assertEquals(absent, write(7, absent));
    WriteOutcome present = new WriteOutcome.Conflict(Optional.of(RECORD));
    assertEquals(present, write(6, present));
    assertEquals(present, write(0, present));
  }

  @Test
  void impossibleOutcomesAreUnknown() {
    String end = " to a write of elections/ledger at version ";
    String advice = ", which is impossible; run the compatibility kit on it";
    assertEquals(
        "The backend answered Committed[version=7]" + end + 7 + advice,
        disbelieved(7, new WriteOutcome.Committed(7)));
    assertEquals(
        "The backend answered Committed[version=6]" + end + 7 + advice,
        disbelieved(7, new WriteOutcome.Committed(6)));
    assertEquals(
        "The backend answered Conflict[current=Optional.empty]" + end + 0 + advice,
        disbelieved(0, new WriteOutcome.Conflict(Optional.empty())));
    assertEquals(
        "The backend answered Conflict[current=Optional[version 7: \u0001]]" + end + 7 + advice,
        disbelieved(7, new WriteOutcome.Conflict(Optional.of(RECORD))));
  }

  @Test
  void callsInFlightAreLimitedAndQueuedCallsKeepTheirOrder() {
    for (int i = 0; i < StoreCalls.MAX_IN_FLIGHT + 3; i++) {
      int number = i;
      store.read(KEY, false, found -> answers.add(number));
    }
    assertEquals(StoreCalls.MAX_IN_FLIGHT, backend.unansweredReads.size());
    store.read(KEY, true, found -> answers.add("urgent"));
    assertEquals(StoreCalls.MAX_IN_FLIGHT + 1, backend.unansweredReads.size());
    backend.unansweredReads.get(StoreCalls.MAX_IN_FLIGHT).complete(Optional.empty());
    backend.unansweredReads.get(0).complete(Optional.empty());
    loop.run();
    assertEquals(List.of("urgent", 0), answers);
    assertEquals(StoreCalls.MAX_IN_FLIGHT + 2, backend.unansweredReads.size());
    loop.pass(1250);
    assertEquals(StoreCalls.MAX_IN_FLIGHT + 4, backend.unansweredReads.size());
    loop.pass(1250);
    assertEquals(StoreCalls.MAX_IN_FLIGHT + 4, answers.size());
    assertEquals(
        List.of(
            StoreCalls.MAX_IN_FLIGHT, StoreCalls.MAX_IN_FLIGHT + 1, StoreCalls.MAX_IN_FLIGHT + 2),
        answers.subList(StoreCalls.MAX_IN_FLIGHT + 1, StoreCalls.MAX_IN_FLIGHT + 4));
  }

  @Test
  @Tag("no-pit")
  void callsFailWhenTooManyWait() {
    for (int i = 0; i < StoreCalls.MAX_IN_FLIGHT + StoreCalls.MAX_WAITING + 1; i++) {
      int number = i;
      store.read(KEY, false, found -> answers.add(number + " " + found));
    }
    loop.run();
    assertEquals(
        List.of(StoreCalls.MAX_IN_FLIGHT + StoreCalls.MAX_WAITING + " null"), List.copyOf(answers));
  }

  @Test
  void anElectionWorksOnAStoreThatCannotWatch() {
    backend.watchFailure = new IllegalStateException("this backend cannot watch");
    store.watch(KEY, version -> answers.add("hint")).close();
    assertEquals(List.of(), answers);
  }
}
