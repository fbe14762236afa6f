package io.primacy.election.spi;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.LogCapture;
import io.primacy.testing.ThreadShortage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockingBackendTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long LATE_VERSION = 1_000;
  private static final RecordKey KEY = new RecordKey("elections", "ledger");

  /** Records in memory. Each batch of writes needs a permit, so that a test can hold it up. */
  private final class Connection implements BlockingBackend.RecordConnection {

    @Override
    public Map<String, StoredRecord> read(Collection<String> paths) {
      Map<String, StoredRecord> found = new HashMap<>(records);
      found.keySet().retainAll(Set.copyOf(paths));
      afterNextRead.getAndSet(() -> {}).run();
      return found;
    }

    @Override
    public Map<String, Long> write(Collection<BlockingBackend.Write> writes)
        throws InterruptedException {
      boolean isLost = isSilent; // Before the test can change it.
      entered.release();
      if (isLost) {
        silence.acquireUninterruptibly();
        return Map.of("space/elections/ledger", LATE_VERSION);
      }
      permits.acquire();
      batches.add(writes.stream().map(write -> new String(write.value(), UTF_8)).toList());
      if (isReadOnly) {
        throw BackendException.refused("permission denied");
      }
      if (isBroken) {
        throw new IllegalStateException("connection reset");
      }
      Map<String, Long> versions = new HashMap<>();
      for (BlockingBackend.Write write : writes) {
        StoredRecord current = records.get(write.path());
        if (!locked.contains(write.path())
            && write.expectedVersion() == (current == null ? 0 : current.version())) {
          records.put(write.path(), new StoredRecord(++last, write.value()));
          versions.put(write.path(), last);
        }
      }
      return Map.copyOf(versions);
    }

    @Override
    public Map<String, Long> write(
        Collection<BlockingBackend.Write> writes, Map<String, WritePurpose> reasons)
        throws InterruptedException {
      purposes.addAll(reasons.values());
      return write(writes);
    }

    @Override
    public List<String> warnings() {
      return List.of("Its records are not encrypted.");
    }

    @Override
    public void close() {
      closed.release();
    }
  }

  private final Map<String, StoredRecord> records = new ConcurrentHashMap<>();
  private final BlockingQueue<List<String>> batches = new LinkedBlockingQueue<>();
  private final BlockingQueue<WritePurpose> purposes = new LinkedBlockingQueue<>();
  private final Semaphore entered = new Semaphore(0);
  private final Semaphore permits = new Semaphore(0);
  private final Semaphore closed = new Semaphore(0);
  private final Semaphore silence = new Semaphore(0);
  private final Set<String> locked = ConcurrentHashMap.newKeySet(); // By other transactions.
  private final AtomicReference<Runnable> afterNextRead = new AtomicReference<>(() -> {});
  private volatile boolean isSilent; // As if a firewall silently dropped the connection.
  private volatile boolean isBroken;
  private volatile boolean isReadOnly;
  private long last; // The latest version. Confined to the thread of the backend.

  private final BlockingBackend backend = open("n1", TIMEOUT, Connection::new);

  private static BlockingBackend open(
      String node, Duration timeout, Callable<BlockingBackend.RecordConnection> connector) {
    return new BlockingBackend(
        context(node, timeout), "the test store", Duration.ofMillis(200), connector);
  }

  private static BackendContext context(String node, Duration timeout) {
    return new BackendContext(
        "space",
        node,
        Settings.check("test.", List.of(), Map.of(), new ArrayList<>()),
        timeout,
        timeout.multipliedBy(4),
        Environment.system());
  }

  @AfterEach
  void close() {
    silence.release(1_000);
    permits.release(1_000);
    backend.close();
  }

  @Test
  @Tag("slow")
  void eachCallReachesAHealthyStoreOnce() {
    Map<String, Integer> received = new ConcurrentHashMap<>();
    BlockingBackend.RecordConnection counting =
        new BlockingBackend.RecordConnection() {
          @Override
          public Map<String, StoredRecord> read(Collection<String> paths) {
            paths.forEach(path -> received.merge(path, 1, Integer::sum));
            return Map.of();
          }

          @Override
          public Map<String, Long> write(Collection<BlockingBackend.Write> writes) {
            writes.forEach(write -> received.merge(write.path(), 1, Integer::sum));
            return writes.stream()
                .collect(Collectors.toMap(BlockingBackend.Write::path, any -> 1L));
          }

          @Override
          public void close() {}
        };
    int rounds = 20_000;

    try (BlockingBackend busy = open("n2", Duration.ofMinutes(1), () -> counting)) {
      for (int i = 0; i < rounds; i++) {
        var write = busy.write(new RecordKey("elections", "w" + i), 0, new byte[1]);
        busy.read(new RecordKey("elections", "r" + i)).toCompletableFuture().join();
        write.toCompletableFuture().join();
      }
    }

    assertThat(received.size()).isEqualTo(2 * rounds);
    assertThat(received.keySet().stream().filter(path -> received.get(path) > 1)).isEmpty();
  }

  @Test
  void anExceptionThatFailsManyCallsIsRedactedOnce() {
    BackendException failure = new BackendException("cannot open db?password=hunter2");

    assertThat(failure.getMessage()).endsWith("=***").isSameAs(failure.getMessage());
  }

  @Test
  void theConnectionLearnsThePurposeOfEachWrite() {
    permits.release(2);

    backend.write(KEY, 0, new byte[0], WritePurpose.RENEW_SESSION).toCompletableFuture().join();
    backend.write(KEY, 1, new byte[0]).toCompletableFuture().join();

    assertEquals(List.of(WritePurpose.RENEW_SESSION, WritePurpose.OTHER), List.copyOf(purposes));
  }

  private CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, String value) {
    return backend.write(key, expectedVersion, value.getBytes(UTF_8));
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void aWriteWhoseOutcomeWasReportedWhileItWaitedIsNeverExecuted() throws Exception {
    CompletionStage<WriteOutcome> slow = write(KEY, 0, "slow");
    entered.acquire();
    CompletionStage<WriteOutcome> waiting = write(new RecordKey("elections", "b"), 0, "late");
    WriteOutcome.Unknown outcome = assertInstanceOf(WriteOutcome.Unknown.class, result(waiting));
    assertInstanceOf(WriteOutcome.Unknown.class, result(slow));
    assertThat(outcome.cause().getMessage()).as(outcome.toString()).contains("the test store");

    permits.release(10);

    WriteOutcome next = result(write(KEY, 1, "next"));
    assertEquals(new WriteOutcome.Committed(2), next);
    assertEquals(List.of(List.of("slow"), List.of("next")), List.copyOf(batches));
  }

  @Test
  void aNewConnectionReplacesOneThatNeverAnswersAndALateAnswerHasNoEffect() throws Exception {
    BlockingQueue<Long> hints = new LinkedBlockingQueue<>();
    backend.watch(KEY, hints::add);
    permits.release(10);
    isSilent = true;
    CompletionStage<WriteOutcome> lost = write(KEY, 0, "lost");
    entered.acquire();
    isSilent = false;
    assertInstanceOf(WriteOutcome.Unknown.class, result(lost));

    WriteOutcome next = result(write(KEY, 0, "next")); // Either waits for the new connection ...
    if (next instanceof WriteOutcome.Unknown) {
      next = result(write(KEY, 0, "next")); // ... or has waited too long.
    }
    assertEquals(new WriteOutcome.Committed(1), next);
    assertTrue(closed.tryAcquire(120, TimeUnit.SECONDS), "The old connection stays open");

    silence.release();
    assertEquals(new WriteOutcome.Committed(2), result(write(KEY, 1, "last")));
    awaitThreads("store-worker-n1", 1);
    awaitHint(hints, 2);
    assertThat(hints).as("A late answer caused a hint").doesNotContain(LATE_VERSION);
    assertEquals(List.of(List.of("next"), List.of("last")), List.copyOf(batches));
  }

  @Test
  void aSilentConnectionIsReplacedOnceThreadsCanBeCreatedAgain() throws Exception {
    try (ThreadShortage shortage = new ThreadShortage();
        LogCapture log = LogCapture.of(Level.WARNING, ThreadLoop.class);
        BlockingBackend limited = open("n3", TIMEOUT, Connection::new)) {
      isSilent = true;
      shortage.begin();
      limited.write(KEY, 0, "lost".getBytes(UTF_8));
      entered.acquire();
      isSilent = false;
      permits.release(10);

      shortage.awaitRefusals(2);
      shortage.end();

      assertTrue(closed.tryAcquire(120, TimeUnit.SECONDS), "The old connection stays open");
      assertEquals(
          new WriteOutcome.Committed(1), result(limited.write(KEY, 0, "next".getBytes(UTF_8))));
      assertEquals(List.of(List.of("next")), List.copyOf(batches));
      assertThat(log.records())
          .as("an error on the loop would fail the node")
          .noneMatch(record -> record.getThrown() instanceof OutOfMemoryError);
    }
  }

  @Test
  void aPatientBackendKeepsAConnectionThatDoesNotAnswerAndSaysWhy() throws Exception {
    Semaphore answers = new Semaphore(0);
    AtomicInteger attempts = new AtomicInteger();
    try (BlockingBackend patient =
        BlockingBackend.patient(
            context("patient", Duration.ofMillis(20)),
            "the test store",
            Duration.ofMillis(200),
            () -> {
              attempts.incrementAndGet();
              answers.acquireUninterruptibly();
              return new Connection();
            },
            () -> "it waits for a standby")) {
      for (int timeouts = 0; timeouts < 10; timeouts++) {
        String outcome = result(patient.write(KEY, 0, new byte[0])).toString();
        assertThat(outcome).contains("the test store: it waits for a standby");
      }
      assertThat(attempts.get()).as(attempts + " connections").isLessThanOrEqualTo(1);
    } finally {
      answers.release(1_000);
    }
  }

  @Test
  void aWriteOfALockedRecordWaitsForTheLockAndDoesNotHoldUpOthers() throws Exception {
    permits.release(1_000_000);
    locked.add("space/elections/ledger");
    try (BlockingBackend slow = open("locked", Duration.ofMinutes(2), Connection::new)) {
      CompletionStage<WriteOutcome> waiting = slow.write(KEY, 0, new byte[0]);
      entered.acquire();
      assertEquals(
          new WriteOutcome.Committed(1),
          result(slow.write(new RecordKey("sessions", "n1"), 0, new byte[0])));

      locked.clear();

      assertEquals(new WriteOutcome.Committed(2), result(waiting));
    }
  }

  @Test
  void aLimitedNumberOfThreadsWaitsForAClientLibraryThatNeverReturns() throws Exception {
    Semaphore answers = new Semaphore(0);
    BlockingBackend silent =
        open(
            "n2",
            Duration.ofMillis(20),
            () -> {
              answers.acquireUninterruptibly();
              return new Connection();
            });
    awaitThreads("store-worker-n2", 21);
    CompletionException failure =
        assertThrows(CompletionException.class, () -> result(silent.read(KEY)));
    String message = failure.getCause().getMessage();
    assertThat(message).contains("did not return within twice the call timeout");
    TimeUnit.MILLISECONDS.sleep(200);
    awaitThreads("store-worker-n2", 21);

    answers.release(1_000);

    awaitThreads("store-worker-n2", 1);
    silent.close();
    awaitThreads("store-worker-n2", 0);
  }

  private static void awaitThreads(String name, int count) throws InterruptedException {
    await(count + " threads " + name)
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals(name))
                    .count(),
            found -> found == count);
  }

  /* A connector names the store in a refusal, because callers get that as it is. */
  @ParameterizedTest
  @ValueSource(strings = {"the test store has no space.", "the test store: no space.", "no space."})
  void aFailureNamesTheStoreOnce(String problem) {
    BlockingBackend failing =
        open(
            "failing",
            TIMEOUT,
            () -> {
              throw new BackendException(problem);
            });
    try {
      String message =
          assertThrows(CompletionException.class, () -> result(failing.read(KEY)))
              .getCause()
              .getMessage();
      assertEquals(2, message.split("the test store", -1).length, message);
    } finally {
      failing.close();
    }
  }

  /* With equal pauses, there would be 15 attempts in that time. */
  @Test
  void aStoreThatRefusesConnectionsIsAskedLessAndLessOften() {
    AtomicInteger attempts = new AtomicInteger();
    BlockingBackend refused =
        open(
            "refused",
            TIMEOUT,
            () -> {
              attempts.incrementAndGet();
              throw new IllegalStateException("too many connections");
            });
    try {
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1500);
      while (System.nanoTime() - end < 0) {
        assertThrows(CompletionException.class, () -> result(refused.read(KEY)));
      }
      assertThat(attempts.get()).as(attempts + " attempts").isLessThanOrEqualTo(8);
    } finally {
      refused.close();
    }
  }

  @Test
  void aSingleWriteThatTheStoreRefusesIsReportedAsRefused() {
    isReadOnly = true;
    permits.release(10);
    WriteOutcome.Unknown outcome =
        assertInstanceOf(WriteOutcome.Unknown.class, result(write(KEY, 0, "a")));
    BackendException cause = assertInstanceOf(BackendException.class, outcome.cause());
    assertTrue(cause.isRefusal(), cause.toString());
    assertEquals(0, closed.availablePermits(), "the connection can still be used");
  }

  /* A refusal would promise that neither write has taken effect. */
  @Test
  void aRefusedBatchIsNotReportedAsRefused() {
    isReadOnly = true;
    permits.release(10);
    List<CompletionStage<WriteOutcome>> batch = new CopyOnWriteArrayList<>();
    try (BlockingBackend slow = open("batch", Duration.ofMinutes(2), Connection::new)) {
      afterNextRead.set(() -> {
        batch.add(slow.write(KEY, 0, new byte[0]));
        batch.add(slow.write(new RecordKey("elections", "b"), 0, new byte[0]));
      });
      result(slow.read(KEY));

      for (CompletionStage<WriteOutcome> write : batch) {
        Throwable cause = assertInstanceOf(WriteOutcome.Unknown.class, result(write)).cause();
        assertThat(assertInstanceOf(BackendException.class, cause).isRefusal()).isFalse();
      }
      assertThat(batches).singleElement().isEqualTo(List.of("", ""));
    }
  }

  @Test
  void aReadDoesNotShareTheAnswerToAQueryThatBeganBeforeIt() {
    StoredRecord written = new StoredRecord(7, new byte[0]);
    AtomicReference<CompletionStage<Optional<StoredRecord>>> later = new AtomicReference<>();
    try (BlockingBackend slow = open("reads", Duration.ofMinutes(2), Connection::new)) {
      afterNextRead.set(() -> {
        records.put("space/" + KEY, written);
        later.set(slow.read(KEY));
      });

      assertThat(result(slow.read(KEY))).isEmpty();
      assertThat(result(later.get())).contains(written);
    }
  }

  @Test
  void aSessionCountsAsClosedOnlyIfTheWriteThatWasSeenIsReplaced() {
    String path = "other/sessions/n2";
    StoredRecord seen = new StoredRecord(7, new byte[] {1});
    permits.release(10);
    try (BlockingBackend slow = open("sweeper", Duration.ofMinutes(2), Connection::new)) {
      SharedSessions sessions = new BlockingSessions(slow);
      records.put(path, new StoredRecord(7, new byte[] {2})); // A failover has reused the version.
      assertThat(result(sessions.close(path, seen, new byte[0]))).isFalse();

      records.put(path, seen);
      afterNextRead.set(() -> records.put(path, new StoredRecord(8, new byte[] {3})));
      assertThat(result(sessions.close(path, seen, new byte[0]))).isFalse();

      records.put(path, seen);
      isBroken = true;
      assertThrows(
          CompletionException.class, () -> result(sessions.close(path, seen, new byte[0])));
      assertThat(purposes).containsOnly(WritePurpose.SWEEP_SESSION);
    }
  }

  /* The replaced worker returns from the client library at last. */
  @Test
  void aReplacedWorkerNeitherBeginsNorFailsTheCallsOfItsSuccessor() {
    CallQueue queue = new CallQueue(() -> "");
    CallQueue.Consumer replaced = () -> {};
    SlowWrites speed = new SlowWrites(TIMEOUT);
    queue.handOverTo(replaced);
    var begun = queue.write(new QueuedWrite("a", 0, new byte[0], WritePurpose.OTHER));
    assertThat(queue.beginWrites(replaced, speed)).isPresent();
    var waiting = queue.write(new QueuedWrite("b", 0, new byte[0], WritePurpose.OTHER));

    assertThat(queue.handOverTo(() -> {})).containsExactly(begun);

    assertThrows(IllegalStateException.class, () -> queue.beginWrites(replaced, speed));
    queue.failAll(replaced, new BackendException("too late"));
    assertThat(waiting).isNotDone();
  }

  @Test
  void warningsComeFromTheConnection() {
    assertEquals(List.of("Its records are not encrypted."), result(backend.warnings("n1")));
  }

  @Test
  void callsThatWaitTogetherAreExecutedTogetherButTwoWritesOfARecordAreNot() throws Exception {
    CompletionStage<WriteOutcome> first = write(KEY, 0, "first");
    entered.acquire();
    List<CompletionStage<WriteOutcome>> others = new ArrayList<>();
    for (String name : List.of("b", "a", "b")) {
      others.add(write(new RecordKey("elections", name), 0, name));
    }

    permits.release(10);

    assertEquals(new WriteOutcome.Committed(1), result(first));
    assertEquals(new WriteOutcome.Committed(3), result(others.get(0)));
    assertEquals(new WriteOutcome.Committed(2), result(others.get(1)));
    assertEquals(
        new WriteOutcome.Conflict(Optional.of(new StoredRecord(3, "b".getBytes(UTF_8)))),
        result(others.get(2)));
    assertEquals(List.of(List.of("first"), List.of("a", "b"), List.of("b")), List.copyOf(batches));
  }

  @Test
  void anExceptionMakesTheOutcomeUnknownAndTheNextCallUsesANewConnection() throws Exception {
    permits.release(10);
    isBroken = true;
    WriteOutcome outcome = result(write(KEY, 0, "first"));
    assertThat(outcome.toString()).contains("connection reset");
    closed.acquire();
    isBroken = false;

    assertEquals(new WriteOutcome.Committed(1), result(write(KEY, 0, "second")));
    assertEquals(1, result(backend.read(KEY)).orElseThrow().version());
  }

  @Test
  void aRecordThatExistsOnlyBrieflyCausesHintsForBothChanges() throws Exception {
    permits.release(10);
    BlockingQueue<Long> hints = new LinkedBlockingQueue<>();
    Set<String> threads = ConcurrentHashMap.newKeySet();
    backend.watch(
        KEY,
        version -> {
          threads.add(Thread.currentThread().getName());
          hints.add(version);
        });
    awaitHint(hints, Hint.UNKNOWN); // Until the versions were compared.

    result(write(KEY, 0, "first"));
    records.remove("space/elections/ledger"); // Before the next comparison.

    awaitHint(hints, 1);
    awaitHint(hints, Hint.UNKNOWN);
    assertEquals(Set.of("store-n1"), threads);
  }

  private static void awaitHint(BlockingQueue<Long> hints, long version) throws Exception {
    Long hint;
    do {
      hint = hints.poll(120, TimeUnit.SECONDS);
      assertTrue(hint != null, "no hint for version " + version);
    } while (hint != version);
  }

  @Test
  void closingEndsAllCallsInTimeEvenIfTheStoreNeverAnswers() throws Exception {
    CompletionStage<WriteOutcome> slow = write(KEY, 0, "slow");
    entered.acquire();
    IntStream.range(0, 3).forEach(i -> backend.close());

    assertInstanceOf(WriteOutcome.Unknown.class, result(slow));
    assertThrows(CompletionException.class, () -> result(backend.read(KEY)));
    permits.release();
    assertTrue(closed.tryAcquire(120, TimeUnit.SECONDS), "The connection stays open");
  }
}
