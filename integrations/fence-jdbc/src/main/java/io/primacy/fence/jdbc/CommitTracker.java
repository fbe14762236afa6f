package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks who commits the transactions guarded under one {@link FenceEntry}: {@link
 * FenceEntry#commit}, or the application directly. Thread-safe.
 *
 * <p>In MySQL, {@code guard} checks the token and puts a {@link MysqlMark} on the connection, which
 * tells the next leader to wait for the connection or kill it, and {@code commit} removes the mark.
 * If a framework commits, the mark stays, and the next leader would terminate connections that are
 * back in the pool. {@code guard} does not know who will commit, so it marks connections until the
 * application appears to commit without the fence.
 *
 * <p>This is a heuristic: a retry after a rollback looks the same. It never affects the checks of
 * {@code guard} and {@code commit}, only the protection of implicit commits by stored procedures or
 * DDL, and it is logged. {@code transact} and {@code guardUntilReleased} do not depend on it.
 */
final class CommitTracker {

  private static final Logger LOG = System.getLogger(CommitTracker.class.getName());

  private enum Known {
    NOTHING,
    APPLICATION,
    FENCE
  }

  private final AtomicReference<Known> committer = new AtomicReference<>(Known.NOTHING);

  /**
   * Records a commit through the fence. The verdict is permanent: if an application commits both
   * ways, a needless disconnect is better than a late write.
   */
  void sawCommit() {
    committer.set(Known.FENCE);
  }

  /** Records that a connection was guarded again without a {@code commit} in between. */
  void sawSecondGuard(String election) {
    if (committer.compareAndSet(Known.NOTHING, Known.APPLICATION)) {
      LOG.log(
          Level.WARNING,
          "A connection was guarded twice without FenceEntry.commit or release in between. Until"
              + " the first FenceEntry.commit, guard does not protect commits of stored procedures"
              + " or DDL. Use transact, or guardUntilReleased and release: election={0}",
          election);
    }
  }

  boolean applicationCommits() {
    return committer.get() == Known.APPLICATION;
  }
}
