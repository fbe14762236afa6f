package io.primacy.election;

/** Thrown if a requested operation fails. The message states the reason. */
public class ElectionException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public ElectionException(String message) {
    super(message);
  }

  public ElectionException(String message, Throwable cause) {
    super(message, cause);
  }
}
