package io.primacy.election.internal.admin;

import io.primacy.election.ElectionException;

/** Fails a withdrawal that waits for work which has not stopped. The withdrawal itself goes on. */
public final class HeldUpException extends ElectionException {

  private static final long serialVersionUID = 1L;

  public HeldUpException(String message) {
    super(message);
  }
}
