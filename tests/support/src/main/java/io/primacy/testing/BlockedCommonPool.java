package io.primacy.testing;

import static io.primacy.testing.Await.await;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Occupies the common pool until it is closed, like an application's slow parallel stream. */
public final class BlockedCommonPool implements AutoCloseable {

  private final int workers = ForkJoinPool.getCommonPoolParallelism();
  private final Semaphore gate = new Semaphore(0);

  public BlockedCommonPool() {
    if (workers < 2) {
      throw new IllegalStateException(
          "The JDK avoids such a small pool: set java.util.concurrent.ForkJoinPool.common.parallelism.");
    }
    for (int i = 0; i < workers; i++) {
      ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
    }
    await("the common pool is blocked").until(() -> gate.getQueueLength() == workers);
  }

  @Override
  public void close() {
    gate.release(workers);
  }
}
