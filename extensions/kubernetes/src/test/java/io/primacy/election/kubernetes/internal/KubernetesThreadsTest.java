package io.primacy.election.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.Registration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class KubernetesThreadsTest {

  private final AtomicBoolean refused = new AtomicBoolean();
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
  private final KubernetesThreads threads =
      new KubernetesThreads(work -> {
        if (refused.get()) {
          throw new OutOfMemoryError("unable to create native thread");
        }
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        return thread;
      });

  @Test
  void thePoolGrowsWhileTasksBlock() throws InterruptedException {
    Phaser together = new Phaser(20);
    for (int round = 0; round < 50; round++) { // Later rounds meet idle threads too.
      CountDownLatch ended = new CountDownLatch(20);
      for (int i = 0; i < 20; i++) {
        threads.execute(() -> {
          together.arriveAndAwaitAdvance();
          ended.countDown();
        });
      }
      assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aTaskThatWasRefusedAThreadRunsOnTheNextFreeOne() throws InterruptedException {
    Semaphore answer = new Semaphore(0);
    threads.execute(() -> {
      answer.acquireUninterruptibly();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cancelled");
    });
    refused.set(true);
    threads.execute(() -> done.add("interrupted: " + Thread.interrupted()));
    answer.release();

    assertEquals("interrupted: false", done.poll(1, TimeUnit.MINUTES));
  }

  @Test
  void aReservedThreadMissesNoTaskAndEndsAfterItsRelease() throws InterruptedException {
    BlockingQueue<Thread> used = new LinkedBlockingQueue<>();
    Registration reserve = threads.reserve(1);
    refused.set(true);
    Thread worker = null;
    for (int i = 0; i < 2_000; i++) {
      threads.execute(() -> used.add(Thread.currentThread()));
      worker = used.poll(1, TimeUnit.MINUTES);
      assertThat(worker).isNotNull();
    }

    reserve.close();
    worker.join(60_000);

    assertThat(worker.isAlive()).isFalse();
  }

  /* As the loop of a node: an error would end it. */
  @Test
  void aTaskWaitsWhileTheSystemRefusesNewThreads() throws InterruptedException {
    refused.set(true);
    threads.execute(() -> done.add("first"));
    assertThat(done).isEmpty();
    refused.set(false);
    threads.execute(() -> done.add("second"));

    assertEquals(
        List.of("first", "second"),
        List.of(
            String.valueOf(done.poll(1, TimeUnit.MINUTES)),
            String.valueOf(done.poll(1, TimeUnit.MINUTES))));
  }
}
