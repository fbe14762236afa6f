package io.primacy.election;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.TestProvider;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What many locks cost the store, the heap and the session. */
@Tag("slow")
class LockLoadTest {

  private static final Duration LEASE = SimulatedStore.LEASE;

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final EventLoop timers = time.newLoop("connection");
  private final Map<RecordKey, Integer> sizes = new HashMap<>();
  private final Elections node = open("n1");
  private Duration writeTime = Duration.ZERO;
  private boolean isDown;
  private long lockCalls;
  private long requested;
  private long released;

  private Elections open(String name) {
    return Elections.open(
        ElectionsConfig.builder()
            .node(name)
            .lease(LEASE)
            .provider(new TestProvider(context -> new OneConnection(store.open(context))))
            .build(),
        time);
  }

  /** Executes one write after the other, as an SQL store can, and counts what locks cost. */
  private final class OneConnection implements ElectionBackend {

    private final ElectionBackend backend;
    private long busyUntil;

    OneConnection(ElectionBackend backend) {
      this.backend = backend;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      lockCalls += key.kind().equals("locks") ? 1 : 0;
      return backend.read(key);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      if (isDown) {
        return CompletableFuture.completedStage(
            new WriteOutcome.Unknown(new BackendException("Connection refused")));
      }
      if (key.kind().equals("locks")) {
        lockCalls++;
        sizes.put(key, value.length);
      }
      return afterEarlierWrites(() -> backend.write(key, expected, value));
    }

    private <T> CompletionStage<T> afterEarlierWrites(Supplier<CompletionStage<T>> call) {
      long now = time.time().nanoTime();
      busyUntil = Math.max(busyUntil, now) + writeTime.toNanos();
      CompletableFuture<Void> turn = new CompletableFuture<>();
      timers.schedule(Duration.ofNanos(busyUntil - now), () -> turn.complete(null));
      return turn.thenCompose(ready -> call.get());
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return backend.watch(key, hint);
    }

    @Override
    public void close() {
      backend.close();
    }
  }

  /** Locks and releases new keys, one after the other, until so many have been requested. */
  private void flow(String set, long keys) {
    if (requested < keys) {
      node.locks(set)
          .tryLockAsync(Set.of("coin-" + requested++), "flow", ofSeconds(5))
          .thenCompose(lock -> lock.orElseThrow().release())
          .thenRun(() -> released++)
          .whenComplete((done, failure) -> flow(set, keys));
    }
  }

  private void lockNewKeys(int flows, long keys) {
    for (int i = 0; i < flows; i++) {
      flow("coins", keys);
    }
    assertThat(time.runUntil(() -> released == keys, Duration.ofHours(1))).isTrue();
    time.advance(LEASE.multipliedBy(2));
  }

  @Test
  void aFreeKeyCostsTwoCallsAndAnIdleSetNone() {
    lockNewKeys(100, 1_000);
    lockCalls = 0;
    lockNewKeys(1, 1_100);

    assertThat(lockCalls).isEqualTo(200);
    lockCalls = 0;
    time.advance(LEASE.multipliedBy(10));
    assertThat(lockCalls).isZero();
  }

  private Optional<HeldLock> tryLock(Elections on, String key) {
    var request =
        on.locks("coins").tryLockAsync(Set.of(key), "flow", Duration.ZERO).toCompletableFuture();
    assertThat(time.runUntil(request::isDone, LEASE)).isTrue();
    return request.join();
  }

  @Test
  void holdingLocksCostsNoCalls() {
    Elections other = open("n2");
    Elections bystander = open("n3");
    for (int i = 0; i < 200; i++) {
      assertThat(tryLock(i % 2 == 0 ? node : other, "coin-" + i)).isPresent();
      tryLock(bystander, "note-" + i).orElseThrow().close();
    }
    time.advance(LEASE);

    lockCalls = 0;
    time.advance(LEASE.multipliedBy(10));
    assertThat(lockCalls).isZero();
  }

  @Test
  void aRefusalWithoutAWaitCostsOneCall() {
    assertThat(tryLock(open("n2"), "coin")).isPresent();
    assertThat(tryLock(node, "coin")).isEmpty();
    time.advance(LEASE);

    lockCalls = 0;
    assertThat(tryLock(node, "coin")).isEmpty();
    assertThat(lockCalls).isOne();
  }

  @Test
  void aLongQueueMovesOnWithoutEveryWaiterReadingEveryChange() {
    long nodes = 30;
    writeTime = ofMillis(1);
    for (long i = 0; i < nodes; i++) {
      keepLocking(open("waiter-" + i).locks("coins"));
    }
    assertThat(time.runUntil(() -> released == 2 * nodes, LEASE)).isTrue();

    lockCalls = 0;
    assertThat(time.runUntil(() -> released == 4 * nodes, ofSeconds(1))).isTrue();
    assertThat(lockCalls / (2 * nodes)).as("calls for each lock").isLessThan(20);
  }

  private void keepLocking(Locks locks) {
    locks
        .tryLockAsync(Set.of("hot"), "flow", LEASE)
        .thenCompose(lock -> lock.orElseThrow().release())
        .thenRun(() -> released++)
        .thenRun(() -> keepLocking(locks));
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 150, 700, 1_800, 3_300})
  void heavyLockingOnASlowConnectionCostsNoLease(int writeMillis) {
    node.election("ledger").campaign(Candidacy.plain(), new RecordingContender());
    time.advance(LEASE);
    long session = node.session().incarnation();
    writeTime = ofMillis(writeMillis);
    time.advance(LEASE);

    for (int i = 0; i < 400; i++) {
      flow("set-" + i % 4, Long.MAX_VALUE);
    }
    time.advance(LEASE.multipliedBy(2));

    assertThat(node.session().incarnation()).isEqualTo(session);
    assertThat(node.session().state()).isEqualTo(SessionView.State.OPEN);
    if (writeMillis <= 20) {
      assertThat(released).isPositive();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 1_100})
  void aRequestThatIsTooLargeForASlowStoreSaysWhatHelps(int writeMillis) {
    writeTime = ofMillis(writeMillis);
    time.advance(LEASE);

    Throwable failure = catchThrowable(() -> lockFortyKeys(ofSeconds(5))).getCause();

    assertThat(failure)
        .isInstanceOf(ElectionException.class)
        .hasMessageContaining("It is so slow that this node");
    Matcher advice =
        Pattern.compile("a longer wait, such as (\\d+) s").matcher(failure.getMessage());
    assertThat(advice.find()).as(failure.getMessage()).isTrue();
    assertThat(lockFortyKeys(ofSeconds(Long.parseLong(advice.group(1))))).isPresent();
  }

  @Test
  void aLongerWaitIsNotAdvisedIfLockingHasStopped() {
    writeTime = ofSeconds(2);
    time.advance(LEASE);

    assertThatThrownBy(() -> lockFortyKeys(ofSeconds(40)))
        .hasMessageContaining("only renews its session")
        .hasMessageContaining("lengthen primacy.election.timing.lease")
        .hasMessageNotContaining("longer wait");
  }

  @Test
  void aStoreThatIsDownIsNotCalledSlow() {
    lockFortyKeys(ofSeconds(5)).orElseThrow().close();
    time.advance(LEASE);
    isDown = true;

    assertThatThrownBy(() -> lockFortyKeys(ofSeconds(1)))
        .hasMessageContaining("Connection refused")
        .hasMessageNotContaining("slow")
        .hasMessageNotContaining("longer wait");
  }

  @Test
  void aReleaseThatTimesOutSaysThatItContinues() {
    writeTime = ofMillis(600);
    HeldLock lock = lockFortyKeys(Duration.ofMinutes(3)).orElseThrow();

    var release = lock.release().toCompletableFuture();
    time.advance(LEASE.multipliedBy(5));

    assertThatThrownBy(release::join).hasMessageContaining("keeps trying");
    writeTime = Duration.ZERO;
    assertThat(tryLock(open("n2"), "coin-39")).isPresent();
  }

  private Optional<HeldLock> lockFortyKeys(Duration wait) {
    Set<String> keys = IntStream.range(0, 40).mapToObj(i -> "coin-" + i).collect(toSet());
    var request = node.locks("coins").tryLockAsync(keys, "flow", wait).toCompletableFuture();
    assertThat(time.runUntil(request::isDone, wait.plus(LEASE))).isTrue();
    return request.join();
  }

  @Test
  void aStoreThatSlowsDownUnderLoadCostsNoLease() {
    writeTime = ofMillis(10);
    for (int i = 0; i < 400; i++) {
      flow("set-" + i % 4, Long.MAX_VALUE);
    }
    time.advance(LEASE.dividedBy(2));
    long session = node.session().incarnation();

    writeTime = ofMillis(100);
    time.advance(LEASE.multipliedBy(2));

    assertThat(node.session().incarnation()).isEqualTo(session);
    assertThat(node.session().state()).isEqualTo(SessionView.State.OPEN);
  }

  @Test
  void manyKeysLeaveTheStoreNoLargerThanAThousandDo() {
    lockNewKeys(100, 1_000);
    Map<RecordKey, Integer> afterAThousand = Map.copyOf(sizes);
    lockNewKeys(100, 5_000);

    assertThat(sizes).hasSize(64).isEqualTo(afterAThousand);
  }

  @Test
  @Tag("soak")
  void aMillionKeysLeaveTheStoreAndTheHeapNoLargerThanAThousandDo() {
    lockNewKeys(500, 1_000);
    Map<RecordKey, Integer> afterAThousand = Map.copyOf(sizes);
    long heap = usedHeap();
    lockNewKeys(500, 1_000_000);
    long growth = usedHeap() - heap;

    System.out.printf("locks: a million keys changed the heap by %d bytes%n", growth);
    assertThat(sizes).isEqualTo(afterAThousand);
    // One object for each key would take 16 MB. The simulator's queue of events keeps its capacity.
    assertThat(growth).isLessThan(1_000_000);
  }

  /* The serial collector leaves megabytes of garbage in place, except in every fourth collection. */
  private static long usedHeap() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least = Math.min(least, survivorsOfLastCollection());
    }
    return least;
  }

  /* The current usage would include each thread's allocation buffer, which grows with the heap. */
  private static long survivorsOfLastCollection() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
