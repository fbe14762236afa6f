package io.primacy.election.internal.admin;

import io.primacy.election.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * Whether a session appears to be alive, for display to operators. Elections and locks never rely
 * on this estimate, because it depends on the time of day.
 */
@SuppressWarnings("exports") // Callers do not need to read the annotations.
public enum Liveness {
  ALIVE,
  /** The session was not renewed within its lease. */
  SILENT,
  /** The session is closed, or the node has opened a later one. */
  ENDED,
  /** The store has no record of the session, which does not prove that it has ended. */
  MISSING;

  /**
   * Returns the liveness of a session, given the session record of its node.
   *
   * @param incarnation the session that an election or a lock names
   * @param wallMillis the present time, on the clock of {@link NodeView#renewedAt}
   */
  public static Liveness of(@Nullable NodeView session, long incarnation, long wallMillis) {
    if (hasEnded(session, incarnation)) {
      return ENDED;
    }
    if (session == null || !session.open() || session.incarnation() < incarnation) {
      return MISSING;
    }
    long age = wallMillis - session.renewedAt().orElse(wallMillis);
    return session.renewedAt().isPresent() && age >= session.lease().toMillis() ? SILENT : ALIVE;
  }

  /** Returns whether the session is {@link #ENDED}, which can be decided without a clock. */
  public static boolean hasEnded(@Nullable NodeView session, long incarnation) {
    return session != null
        && session.exists()
        && (session.incarnation() > incarnation
            || (session.incarnation() == incarnation && !session.open()));
  }
}
