package io.primacy.election;

/** The outcome of a requested handover. */
public enum HandoverOutcome {

  /** The target leads. */
  HANDED_OVER("the new leader has confirmed that it leads"),

  /**
   * The target leads, but the previous leader's work did not stop within the drain limit ({@link
   * Timing#drainLimit}). The name does not refer to the directive {@code DRAIN}.
   */
  DRAIN_TOO_LONG(
      "the new leader has confirmed, but the previous one did not stop its work within the drain limit"),

  /** The target is not a candidate. Nothing was changed. */
  TARGET_UNKNOWN("the target is not a candidate"),

  /** The target is not eligible or is drained. Nothing was changed. */
  TARGET_NOT_ELIGIBLE("the target is not eligible or is drained"),

  /** The target did not renew its session within a lease. Nothing was changed. */
  TARGET_NOT_ALIVE("the target did not renew its session within a lease"),

  /** The target already leads. Nothing was changed. */
  ALREADY_LEADER("the target already leads"),

  /** Changes of leader are paused. Nothing was changed. */
  PAUSED("changes of leader are paused"),

  /** Another handover is in progress. This request changed nothing. */
  ANOTHER_HANDOVER("another handover is in progress"),

  /** There is no leader, or this node does not lead. Nothing was changed. */
  NOT_LEADER("there is no leader, or it is another node"),

  /** All other candidates are dead, paused, drained or not eligible. Nothing was changed. */
  NOBODY_ELSE("no other live candidate may lead"),

  /**
   * Leadership was transferred to the target, which did not confirm. The next candidate follows.
   */
  TARGET_DID_NOT_CONFIRM("the target did not begin to lead; the next candidate follows"),

  /**
   * The leadership was not handed over as requested, for one of these reasons:
   *
   * <ul>
   *   <li>The target could not take over. The old leader leads again, or another candidate follows.
   *   <li>The leader lost the leadership, or ended it for another reason, before it could hand
   *       over. The target may have claimed the election.
   *   <li>The leader did not transfer the leadership in time.
   *   <li>The leader closed its elections, or they failed.
   *   <li>The record of the election was deleted.
   *   <li>The leader runs a newer release, whose answer this release does not know.
   * </ul>
   */
  OVERTAKEN("the target could not take over, or the leader changed for another reason"),

  /**
   * The leader did not answer in time. The request was cancelled, so a handover that has not begun
   * will not begin. One that has begun continues, for example if the leader has a longer drain
   * limit than this process.
   */
  NO_ANSWER(
      "the leader did not answer in time; the request was cancelled, but if the leader is already"
          + " stopping its work, the handover may still complete"),

  /**
   * The leader's work has not stopped within its limit, so nobody leads for now. The handover
   * continues as soon as that work, or its process, has ended.
   */
  HELD_UP("the leader's work has not stopped in time, and the next leader waits for it");

  private final String sentence;

  HandoverOutcome(String sentence) {
    this.sentence = sentence;
  }

  /** Returns whether the target leads. */
  public boolean isDone() {
    return this == HANDED_OVER || this == DRAIN_TOO_LONG;
  }

  /** Returns the outcome as a clause that can end a sentence. */
  public String sentence() {
    return sentence;
  }
}
