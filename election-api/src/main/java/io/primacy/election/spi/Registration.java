package io.primacy.election.spi;

/** An active watch, listener or timer. */
@FunctionalInterface
public interface Registration extends AutoCloseable {

  /**
   * Cancels it. Returns immediately; a call that has already started can still arrive. Idempotent.
   */
  @Override
  void close();
}
