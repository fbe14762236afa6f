package io.primacy.fence.jdbc;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Who commits the transactions that the application guards under one entry. Thread-safe.
 *
 * <p>In MySQL, {@code guard} marks its connection as working, and {@code commit} removes the mark.
 * If a framework commits, nobody would remove it, and the next leader would end connections that
 * are back in the pool. {@code guard} is not told which way it is, so it marks connections until
 * the application has shown that it commits itself.
 */
final class Committer {

  private enum Known {
    NOTHING,
    APPLICATION,
    FENCE
  }

  private final AtomicReference<Known> known = new AtomicReference<>(Known.NOTHING);

  /** Final: if an application uses both ways, a needless disconnect is better than a late write. */
  void sawCommit() {
    known.set(Known.FENCE);
  }

  /** A connection was guarded again without a {@code commit} in between. */
  void sawSecondGuard() {
    known.compareAndSet(Known.NOTHING, Known.APPLICATION);
  }

  boolean isApplication() {
    return known.get() == Known.APPLICATION;
  }
}
