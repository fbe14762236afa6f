package io.primacy.election.spi;

/** An active watch, listener or timer. */
@FunctionalInterface
public interface Registration extends AutoCloseable {

  /**
   * Cancels the watch, listener or timer. Returns immediately; a callback that has already started
   * can still arrive. Idempotent.
   */
  @Override
  void close();
}
