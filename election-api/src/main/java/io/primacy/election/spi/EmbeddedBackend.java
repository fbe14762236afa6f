package io.primacy.election.spi;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A backend of a store whose voters run inside the nodes instead of on separate servers. */
public interface EmbeddedBackend extends ElectionBackend {

  /**
   * Returns whether this process is one of the voters, which keep the records. The command {@code
   * ./primacy witness} requires its process to be a voter.
   */
  boolean isVoter();

  /**
   * Optional: checks whether this process is a voter, and so many other voters have stopped that
   * the rest cannot form a majority. A node that is closing then stops waiting for the store, and
   * leaves its session open as after a crash. Must not block.
   *
   * <p>A voter has stopped if its port refuses connections. A silent voter does not count, because
   * a network partition can end at any moment. If in doubt, complete with false.
   */
  default CompletionStage<Boolean> haveTooManyStopped() {
    return CompletableFuture.completedFuture(false);
  }

  /**
   * Optional: returns the data directory of the voter in this process. A node that cannot close its
   * session writes the file {@code ended-run} there, so that its next process need not wait for the
   * lease.
   *
   * <p>Must not block, and must return the same value from the moment that the backend is open. If
   * there is a directory, the node keeps the JVM alive until it is closed, because the other voters
   * need this one.
   */
  default Optional<Path> voterDirectory() {
    return Optional.empty();
  }
}
