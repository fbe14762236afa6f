package io.primacy.election;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The blocking methods of locks, on real threads. */
@SuppressWarnings("LockNotBeforeTry") // The tests check each call of lock and unlock by itself.
class LockAdapterTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofMinutes(2));

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections n1 = store.elections("n1", TIMING);
  private final Elections n2 = store.elections("n2", TIMING);
  private final Lock here = n1.locks("coins").asLock("a");
  private final Lock there = n2.locks("coins").asLock("a");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private int counter; // Guarded by the locks under test.

  @AfterEach
  void close() {
    threads.shutdownNow();
    n1.close();
    n2.close();
    store.close();
  }

  private List<LockSetView.Claim> waiters() {
    return n1.operations().locks("coins").toCompletableFuture().join().keys().get(0).waiters();
  }

  @Test
  void aLockIsReentrantAndBelongsToOneThread() throws Exception {
    here.lock();
    assertThat(n1.locks("coins").asLock("a").tryLock()).isTrue();
    assertThat(threads.submit(() -> here.tryLock(1, MILLISECONDS)).get()).isFalse();
    assertThatThrownBy(threads.submit(here::unlock)::get)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);

    here.unlock();
    assertThat(there.tryLock(-1, SECONDS)).isFalse();
    here.unlock();
    assertThat(there.tryLock()).isTrue();
    there.unlock();
  }

  @Test
  void aThreadKeepsEachKeyUntilItsLastUnlock() {
    Lock second = n1.locks("coins").asLock("b");
    here.lock();
    here.lock();
    here.lock();
    second.lock();
    here.unlock();
    here.unlock();
    List<Boolean> wereFree = List.of(isFree(there), isFree(n2.locks("coins").asLock("b")));
    second.unlock();
    here.unlock();

    assertThat(wereFree).containsExactly(false, false);
  }

  private static boolean isFree(Lock lock) {
    boolean isFree = lock.tryLock();
    if (isFree) {
      lock.unlock();
    }
    return isFree;
  }

  @Test
  void threadsOfTwoNodesExcludeEachOther() throws Exception {
    for (Future<Void> done :
        threads.invokeAll(List.of(counts(here), counts(here), counts(there)))) {
      done.get();
    }

    assertThat(counter).isEqualTo(60);
  }

  private Callable<Void> counts(Lock lock) {
    return () -> {
      for (int i = 0; i < 20; i++) {
        lock.lockInterruptibly();
        int before = counter;
        Thread.sleep(1); // Lets another holder, if there were one, overwrite the counter.
        counter = before + 1;
        lock.unlock();
      }
      return null;
    };
  }

  @Test
  void anInterruptWithdrawsTheRequest() {
    here.lock();
    Future<?> waiting =
        threads.submit(() -> n2.locks("coins").tryLock(Set.of("a"), "flow", Duration.ofHours(1)));
    await().until(() -> waiters().size() == 1);

    waiting.cancel(true);
    await().until(() -> waiters().isEmpty());
    here.unlock();
  }

  @Test
  void lockIgnoresAnInterruptAndKeepsIt() {
    Thread.currentThread().interrupt();
    here.lock();
    here.unlock();

    assertThatThrownBy(here::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void unlockReportsALoss() {
    here.lock();
    store.loseLeadershipNow("n1");

    assertThatThrownBy(here::lock).isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(here::lockInterruptibly).isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(here::unlock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageStartingWith("The lock on 'a' in 'coins' was lost");
    here.lock();
    here.unlock();
  }
}
