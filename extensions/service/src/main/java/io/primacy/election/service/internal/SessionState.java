package io.primacy.election.service.internal;

import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.Liveness;

/**
 * Whether a node is still alive in the session that an election record refers to, as far as other
 * nodes can tell.
 */
public enum SessionState {

  /** The session is open, and was renewed within its lease. */
  RENEWED,

  /** The session was not renewed within its lease: the node is dead, frozen or disconnected. */
  SILENT,

  /** The session is closed, or the node has opened another one. */
  ENDED;

  /**
   * Derives the state from a session record.
   *
   * @param incarnation the session that the election names
   * @param wallMillis the present time, on the clock of {@link NodeView#renewedAt}
   */
  public static SessionState of(NodeView session, long incarnation, long wallMillis) {
    return switch (Liveness.of(session, incarnation, wallMillis)) {
      case ALIVE -> RENEWED;
      case SILENT -> SILENT;
      case ENDED, MISSING -> ENDED;
    };
  }
}
