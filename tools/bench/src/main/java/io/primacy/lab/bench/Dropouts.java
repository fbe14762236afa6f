package io.primacy.lab.bench;

import io.primacy.lab.bench.library.QuorumLibrary;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/**
 * Leaves a rival out of the rest of a measurement once one of its members hangs, so that the other
 * figures are kept. If Primacy hangs, that is our bug, and the measurement fails.
 */
final class Dropouts {

  private final Set<QuorumLibrary> libraries = ConcurrentHashMap.newKeySet();

  /** Returns the result of a step; empty if the library has dropped out, now or earlier. */
  <T> Optional<T> call(Trio trio, Callable<T> step) throws Exception {
    QuorumLibrary library = trio.library();
    if (libraries.contains(library)) {
      return Optional.empty();
    }
    try {
      return Optional.of(step.call());
    } catch (TimeoutException e) {
      if (!library.isRival()) {
        throw e;
      }
      libraries.add(library);
      trio.close(); // Its processes would disturb the others.
      System.err.printf(
          "%nprimacy: a member of %s hangs. Its values so far are kept, and the measurement continues without it.%n",
          library.title());
      return Optional.empty();
    }
  }

  /** Like {@link #call}, for a step without a result. */
  void run(Trio trio, Participant.Program step) throws Exception {
    call(
        trio,
        () -> {
          step.run();
          return true;
        });
  }

  /** Adds a row for each dropout, so that the stored result explains its missing values. */
  void addTo(Samples samples) {
    libraries.forEach(
        library -> samples.add(library.title(), "Dropped out: a member hung", "runs", 1));
  }
}
