package io.primacy.election.internal.stores;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A backend that can tell stopped voters, whose ports refuse connections, from silent voters, which
 * do not respond at all. A firewall that resets connections makes a voter look stopped.
 */
public interface StoppedVoters {

  /**
   * Checks whether this process is a voter, and so many other voters have stopped that the rest
   * cannot form a majority. A silent voter does not count, because a network partition can end at
   * any moment.
   */
  CompletionStage<Boolean> haveTooManyStopped();

  /** Returns the data directory of the voter in this process, if there is one. */
  Optional<Path> voterDirectory();

  /**
   * Checks whether the voters that have not stopped are too few for a majority.
   *
   * @param stopped for each voter that was checked, whether it has stopped
   * @param voterCount the total number of voters, including those that were not checked
   */
  static CompletionStage<Boolean> areTooMany(
      List<CompletableFuture<Boolean>> stopped, int voterCount) {
    return CompletableFuture.allOf(stopped.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> stopped.stream().filter(CompletableFuture::join).count())
        .thenApply(count -> voterCount - count <= voterCount / 2);
  }
}
