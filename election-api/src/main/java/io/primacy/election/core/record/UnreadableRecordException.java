package io.primacy.election.core.record;

/**
 * A stored record cannot be used: something else wrote it, this release does not know its format,
 * or it is so full that no leader or session can follow.
 */
public final class UnreadableRecordException extends Exception {

  private static final long serialVersionUID = 1L;

  public UnreadableRecordException(String detail) {
    super(detail);
  }
}
