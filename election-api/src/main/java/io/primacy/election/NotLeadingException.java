package io.primacy.election;

/** Thrown if an action requires the leadership and this node does not lead. */
public final class NotLeadingException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean actionRan;

  NotLeadingException(String message, boolean actionRan) {
    super(message);
    this.actionRan = actionRan;
  }

  /**
   * Creates the exception for a node that was not the leader when the action was about to start.
   */
  public static NotLeadingException without(String election) {
    return new NotLeadingException(
        "This node does not lead '" + election + "'; the action did not run.",
        /* actionRan= */ false);
  }

  /** Creates the exception for a leadership that ended before the action began. */
  public static NotLeadingException before(String election, FencingToken token) {
    return new NotLeadingException(
        "Leadership " + token + " of '" + election + "' is over; the action did not run.",
        /* actionRan= */ false);
  }

  /** Creates the exception for a leadership that ended while the action ran. */
  public static NotLeadingException during(String election, FencingToken token) {
    return new NotLeadingException(
        "Leadership "
            + token
            + " of '"
            + election
            + "' ended while the action ran. Only a resource that checks the token rejects its"
            + " late writes.",
        /* actionRan= */ true);
  }

  /**
   * Creates the exception for an action that a fence rejected because a newer leader has taken
   * over.
   */
  public static NotLeadingException fenced(String election, FencingToken token) {
    return new NotLeadingException(
        "The fence stopped a transaction of this node, because another node has replaced it as the"
            + " leader of '"
            + election
            + "' and token "
            + token
            + " can no longer write.",
        /* actionRan= */ true);
  }

  /** Returns whether the action ran, at least in part. */
  public boolean actionRan() {
    return actionRan;
  }
}
