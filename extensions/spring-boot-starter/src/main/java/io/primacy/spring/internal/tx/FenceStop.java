package io.primacy.spring.internal.tx;

import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.StaleTokenException;
import io.primacy.spring.internal.LoggedRefusals;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Logs that the database's fence has stopped a former leader's transaction, and creates the {@link
 * NotLeadingException} for the caller. This happens after a new leader has <em>entered</em> the
 * fence by storing its higher token.
 *
 * <p>The fence is then working as intended, so this class logs a single line, and stack traces only
 * at debug level.
 */
final class FenceStop {

  private static final Logger LOG = System.getLogger("io.primacy.spring.FenceStop");

  private static final long LOOKUP_TIMEOUT_SECONDS = 5;

  private final LeaderElection election;
  private final JdbcFence fence;
  private final AtomicLong reportedToken = new AtomicLong();

  FenceStop(LeaderElection election, JdbcFence fence) {
    this.election = election;
    this.fence = fence;
  }

  /** Logs the rejection once per leadership, and returns the exception for the caller. */
  NotLeadingException reportRejection(Leadership leadership, Exception cause) {
    if (cause instanceof StaleTokenException stale
        && stale.highest().value() < stale.token().value()) {
      // The database has lost this leader's token, which the fence has already logged. No other
      // node has taken over.
      return leadershipEnded(leadership, cause);
    }
    boolean hasLeaseEnded = cause instanceof NotLeadingException;
    NotLeadingException rejection =
        hasLeaseEnded
            ? NotLeadingException.during(election.name(), leadership.token())
            : NotLeadingException.fenced(election.name(), leadership.token());
    if (reportedToken.getAndSet(leadership.token().value()) != leadership.token().value()) {
      LOG.log(
          Level.WARNING,
          "{0} Whatever the method has already committed stays.",
          hasLeaseEnded
              ? "The fence stopped a transaction of this node, because its leadership of '%s' has ended."
                  .formatted(election.name())
              : rejection.getMessage());
    }
    LOG.log(Level.DEBUG, "The failure of the fenced transaction", cause);
    rejection.setStackTrace(new StackTraceElement[0]); // For callers that log it themselves.
    LoggedRefusals.add(rejection);
    return rejection;
  }

  /**
   * Finds out why a transaction lost its connection. A new leader terminates the previous leader's
   * connections, but a database outage looks the same.
   *
   * @param mayHaveCommitted whether the connection was lost during a commit
   * @return the exception to throw, which is {@code failure} itself unless a later leader is known
   *     to have entered the fence
   */
  Exception afterLostConnection(
      Leadership leadership, Exception failure, boolean mayHaveCommitted) {
    if (highestToken().filter(token -> token.value() > leadership.token().value()).isEmpty()) {
      return failure;
    }
    election.reportRefusedWrite();
    return mayHaveCommitted
        ? reportInDoubt(leadership, failure)
        : reportRejection(leadership, failure);
  }

  /*
   * Reports an unknown outcome: the commit may have arrived before the next leader entered the
   * fence, and only its response was lost.
   */
  private NotLeadingException reportInDoubt(Leadership leadership, Exception cause) {
    LOG.log(
        Level.WARNING,
        "Another node has replaced this one as the leader of ''{0}'', and a connection was lost"
            + " during a commit. That commit may have succeeded: check your data before you repeat"
            + " the work.",
        election.name());
    return leadershipEnded(leadership, cause);
  }

  private NotLeadingException leadershipEnded(Leadership leadership, Exception cause) {
    NotLeadingException ended = NotLeadingException.during(election.name(), leadership.token());
    ended.initCause(cause);
    LoggedRefusals.add(ended);
    return ended;
  }

  /*
   * Reads the fence's highest token on another thread, because the calling thread has often been
   * interrupted, and a connection pool can block for a long time.
   */
  private Optional<FencingToken> highestToken() {
    CompletableFuture<Optional<FencingToken>> result = new CompletableFuture<>();
    Thread lookup =
        DaemonThreads.create("primacy-fence-lookup", () -> result.complete(readHighestToken()));
    lookup.start();
    try {
      return result
          .completeOnTimeout(Optional.empty(), LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join();
    } finally {
      if (lookup.isAlive()) {
        lookup.interrupt();
      }
    }
  }

  private Optional<FencingToken> readHighestToken() {
    try {
      return fence.floor();
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot read the fence", e);
      return Optional.empty();
    }
  }
}
