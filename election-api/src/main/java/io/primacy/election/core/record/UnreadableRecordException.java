package io.primacy.election.core.record;

/**
 * Thrown if a stored record cannot be used: another program wrote it, this release does not know
 * its format, or it has no room for another leader or session.
 */
public final class UnreadableRecordException extends Exception {

  private static final long serialVersionUID = 1L;

  public UnreadableRecordException(String detail) {
    super(detail);
  }
}
