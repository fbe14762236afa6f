package io.primacy.lab.cluster;

/** The cluster did not reach an expected state in time, or a fault could not be injected. */
public final class ClusterException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public ClusterException(String message) {
    super(message);
  }
}
