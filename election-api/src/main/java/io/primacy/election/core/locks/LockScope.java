package io.primacy.election.core.locks;

import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.store.CoreContext;

/** What all sets of locks of one node share. */
record LockScope(LockHost host, CoreContext context, LockSession session, WriteWindow window) {

  LockSafety safety() {
    return context.safety().locks();
  }

  /** How long the store gets for a request or a release, besides the wait for other holders. */
  long storeLimitNanos() {
    return 2 * context.timing().callTimeout().toNanos();
  }
}
