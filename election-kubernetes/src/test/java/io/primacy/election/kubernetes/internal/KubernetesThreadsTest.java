package io.primacy.election.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class KubernetesThreadsTest {

  private final AtomicBoolean refused = new AtomicBoolean();
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
  private final KubernetesThreads threads =
      new KubernetesThreads(
          work -> {
            if (refused.get()) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            Thread thread = new Thread(work);
            thread.setDaemon(true);
            return thread;
          });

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
