package io.primacy.election.core.locks;

import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.store.CoreContext;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The state and services that all sets of locks of one node share.
 *
 * @param window limits the lock writes in flight
 * @param uses counts the locks and pins (one per running transaction) that the application has yet
 *     to close, even lost ones
 * @param onIdle called when a set has no request left
 */
record LockScope(
    NodeScope node,
    LockHost host,
    CoreContext context,
    LockSession session,
    WriteWindow window,
    AtomicInteger uses,
    Runnable onIdle) {

  LockSafety safety() {
    return context.safety().locks();
  }

  /** Returns the store's timeout for a request or release, excluding the wait for other holders. */
  long storeTimeoutNanos() {
    return 2 * context.timing().callTimeout().toNanos();
  }
}
