package io.primacy.election.internal.stores;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts stopped voters for {@link io.primacy.election.spi.EmbeddedBackend#haveTooManyStopped}. A
 * firewall that resets connections makes a voter look stopped.
 */
public final class StoppedVoters {

  private StoppedVoters() {}

  /**
   * Checks whether the voters that have not stopped are too few for a majority.
   *
   * @param stopped for each voter that was checked, whether it has stopped
   * @param voterCount the total number of voters, including those that were not checked
   */
  public static CompletionStage<Boolean> areTooMany(
      List<CompletableFuture<Boolean>> stopped, int voterCount) {
    return CompletableFuture.allOf(stopped.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> stopped.stream().filter(CompletableFuture::join).count())
        .thenApply(count -> voterCount - count <= voterCount / 2);
  }
}
