package io.primacy.election.core.locks;

import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.store.CoreContext;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What all sets of locks of one node share.
 *
 * @param uses counts the locks and pins that the application has yet to close, even lost ones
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

  /** How long the store gets for a request or a release, besides the wait for other holders. */
  long storeLimitNanos() {
    return 2 * context.timing().callTimeout().toNanos();
  }
}
