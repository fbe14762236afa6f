package io.primacy.fence.jdbc;

import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Tells the election when the database rejects a leadership's token or transactions, and ends the
 * leadership if it needs a higher token.
 *
 * @param election looked up only after a rejection, because a node keeps watching every election
 *     that it has looked up, even the election of a shard that it has since lost
 */
record RejectionReporter(Leadership leadership, Supplier<LeaderElection> election)
    implements Rejections.Listener {

  /* Uses the public class's name, which users' log settings refer to. */
  private static final Logger LOG = System.getLogger("io.primacy.fence.jdbc.FencedContender");

  /* Ample, because raiseAbove needs only the event loop, and no response from the store. */
  private static final int MAX_RAISE_SECONDS = 5;

  FenceEntry attachTo(FenceEntry entry) {
    entry.setRejectionListener(this);
    entry.setLeadership(leadership);
    return entry;
  }

  @Override
  public void transactionRejected() {
    election.get().reportRefusedWrite();
  }

  /*
   * Ends the leadership, as raiseAbove does when given the current token. Storing the same token
   * again would not be enough, because the application's state in memory can be ahead of the
   * database.
   */
  @Override
  public void entryLost() {
    if (leadership.isHeld()) {
      election.get().raiseAbove(leadership.token());
    }
  }

  /** Ends the leadership, and makes the next token higher than the database's. */
  CompletionStage<Void> endLeadershipAndRaiseToken(StaleTokenException stale) {
    LOG.log(
        Level.WARNING,
        "The database rejected a stale token: election={0} token={1} highest={2}",
        leadership.election(),
        leadership.token(),
        stale.highest());
    return election.get().raiseAbove(stale.highest());
  }

  /**
   * Like {@link #endLeadershipAndRaiseToken}, but also waits until the leadership has ended. An
   * exception before that would count as a failed start.
   */
  void endLeadershipAndWait(StaleTokenException stale) {
    try {
      endLeadershipAndRaiseToken(stale)
          .toCompletableFuture()
          .get(MAX_RAISE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The end of the leadership cancels a component's start.
    } catch (ExecutionException | TimeoutException e) {
      stale.addSuppressed(e);
    }
  }
}
