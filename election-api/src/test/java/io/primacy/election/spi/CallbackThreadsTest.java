package io.primacy.election.spi;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbackThreadsTest {

  private static final AtomicInteger INSTANCES = new AtomicInteger();

  private final String name = "callback-test-" + INSTANCES.incrementAndGet() + "-";
  private final CountDownLatch release = new CountDownLatch(1);
  private volatile boolean noMoreThreads;

  private final CallbackThreads threads =
      new CallbackThreads(
          name,
          Environment.system().time(),
          task -> {
            if (noMoreThreads) {
              throw new OutOfMemoryError("thrown by a test");
            }
            return new Thread(task);
          });

  @AfterEach
  void leaveNothing() {
    release.countDown();
    threads.close();
    await("no thread is left").until(() -> alive() == 0);
  }

  private Stream<Thread> all() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(name));
  }

  private long alive() {
    return all().count();
  }

  private void waitFor(int tasks) {
    CountDownLatch blocked = new CountDownLatch(tasks);
    for (int i = 0; i < tasks; i++) {
      threads.execute(() -> {
        blocked.countDown();
        waitFor(release);
      });
    }
    waitFor(blocked);
  }

  private static void waitFor(CountDownLatch latch) {
    try {
      assertTrue(latch.await(120, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  @Test
  void anyNumberOfTasksThatReturnNeedAHandfulOfThreads() {
    AtomicInteger ran = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    for (int i = 0; i < 10_000; i++) {
      threads.execute(ran::incrementAndGet);
      if (i % 1_000 == 0) {
        most.accumulateAndGet((int) alive(), Math::max);
      }
    }
    await("all tasks run").until(() -> ran.get() == 10_000);
    assertThat(most.get()).as(most + " threads").isLessThanOrEqualTo(8);
  }

  @Test
  void aTaskThatAWaitingWorkerTakesDoesNotWakeTheWatcher() {
    waitFor(2);
    release.countDown();
    await("the usual number is left").until(() -> alive() <= 3);
    Thread watcher = all().filter(t -> t.getName().endsWith("-watch")).findAny().orElseThrow();
    long before = ThreadLoopTest.sleeps(watcher);

    for (int i = 0; i < 100; i++) {
      await("all wait")
          .until(() -> all().allMatch(t -> t.getState() == Thread.State.TIMED_WAITING));
      CountDownLatch ran = new CountDownLatch(1);
      threads.execute(ran::countDown);
      waitFor(ran);
    }

    long wakeUps = ThreadLoopTest.sleeps(watcher) - before;
    assertThat(wakeUps).as(wakeUps + " times").isLessThan(5);
  }

  @Test
  void blockedTasksDelayLaterTasksOnlyBriefly() throws InterruptedException {
    threads.close();
    await("only the threads of the next pool are counted").until(() -> alive() == 0);
    ManualClock clock = new ManualClock();
    try (CallbackThreads pool = new CallbackThreads(name, clock)) {
      for (int blocked = 0; blocked <= 20; blocked++) {
        CountDownLatch begun = new CountDownLatch(1);
        pool.execute(() -> {
          begun.countDown();
          waitFor(release);
        });
        clock.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
        // Shorter than the wait of the blocked tasks, whose end would free a worker.
        assertTrue(begun.await(60, TimeUnit.SECONDS));
      }
      assertThat(alive()).as(alive() + " threads").isLessThanOrEqualTo(23);
    }
  }

  @Test
  void tasksBeginInTheOrderGiven() {
    ConcurrentLinkedQueue<Integer> begun = new ConcurrentLinkedQueue<>();
    CountDownLatch first = new CountDownLatch(1);
    threads.execute(() -> waitFor(release));
    threads.execute(() -> waitFor(first));
    IntStream.range(0, 50).forEach(i -> threads.execute(() -> begun.add(i)));
    first.countDown();
    await("all ran").until(() -> begun.size() == 50);
    List<Integer> order = List.copyOf(begun);
    // A thread can be interrupted between taking its task and telling, each time for one task.
    long overtaken =
        IntStream.range(1, 50)
            .filter(i -> order.subList(0, i).stream().anyMatch(other -> other > order.get(i)))
            .count();
    assertThat(overtaken).as(order.toString()).isLessThanOrEqualTo(10);
  }

  @Test
  void aTaskThatThrowsCostsNoThread() {
    CountDownLatch thrown = new CountDownLatch(600);
    for (int i = 0; i < 600; i++) {
      threads.execute(() -> {
        thrown.countDown();
        throw new StackOverflowError("thrown by a test");
      });
    }
    waitFor(thrown);
    await("few threads are left").until(() -> alive() <= 3);
    CountDownLatch ran = new CountDownLatch(1);
    threads.execute(ran::countDown);
    waitFor(ran);
  }

  @Test
  void anInterruptOfOneTaskDoesNotReachTheNext() {
    AtomicInteger interrupted = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(200);
    for (int i = 0; i < 200; i++) {
      threads.execute(() -> {
        if (Thread.currentThread().isInterrupted()) {
          interrupted.incrementAndGet();
        }
        Thread.currentThread().interrupt();
        done.countDown();
      });
    }
    waitFor(done);
    assertEquals(0, interrupted.get());
  }

  @Test
  void tasksRunWhenNoThreadWasEverCreatedForThem() {
    noMoreThreads = true;
    CountDownLatch ran = new CountDownLatch(3);
    for (int i = 0; i < 3; i++) {
      threads.execute(ran::countDown);
    }
    waitFor(ran);
  }

  @Test
  void tasksRunWhileAllWorkersAreStuckAndNoOtherCanBeCreated() {
    waitFor(2);
    noMoreThreads = true;
    CountDownLatch ran = new CountDownLatch(3);
    for (int i = 0; i < 3; i++) {
      threads.execute(ran::countDown);
    }
    waitFor(ran);
    noMoreThreads = false;
    waitFor(5);
  }

  @Test
  void threadsStartedForTasksThatBlockedEndWhenTheyReturn() {
    waitFor(20);
    release.countDown();
    await("the usual number is left").until(() -> alive() <= 3);
  }

  @Test
  void closeForgetsNoTaskAndLeavesNoThread() {
    waitFor(2);
    AtomicInteger ran = new AtomicInteger();
    for (int i = 0; i < 10; i++) {
      threads.execute(ran::incrementAndGet);
    }
    threads.close();
    threads.close();
    await("what was given before runs").until(() -> ran.get() == 10);
    threads.execute(ran::incrementAndGet);
    await("what belongs to it runs too").until(() -> ran.get() == 11);
    release.countDown();
    await("no thread is left").until(() -> alive() == 0);
  }

  @Test
  void threadsAreDaemons() {
    waitFor(1);
    assertFalse(all().anyMatch(thread -> !thread.isDaemon()));
  }

  private static final class ManualClock implements TimeSource {
    final AtomicLong nanos = new AtomicLong();

    @Override
    public long nanoTime() {
      return nanos.get();
    }

    @Override
    public long wallMillis() {
      return TimeUnit.NANOSECONDS.toMillis(nanos.get());
    }
  }
}
