package io.primacy.election;

/**
 * Receives the state of an election after each change.
 *
 * <p>Called on a thread for user code, one call at a time for each registration, in order. If the
 * observer is slower than the changes, intermediate states are skipped. The latest state is always
 * delivered.
 */
@FunctionalInterface
public interface ElectionObserver {

  /** Called with the new state of the election. If this method throws, the exception is logged. */
  void changed(ElectionView view);
}
