package io.primacy.fence.jdbc;

import io.primacy.election.FencingToken;

/**
 * Thrown when the database rejects a fencing token because a later leader has {@linkplain JdbcFence
 * entered the fence}, that is, stored a higher token. The transaction has no effect; if {@link
 * FenceEntry#guard} threw this exception, the caller must roll the transaction back.
 *
 * <p>If {@link #highest} is below {@link #token}, the database has instead lost this leader's
 * entry, in a failover or a restore. A new leadership must enter the fence.
 *
 * <p>From a {@link LockFence}, it means that the lock has ended or its holder has been {@linkplain
 * LockFence#enter shut out} in favour of a later holder. {@link #election} and the tokens then
 * describe the row of {@code primacy_fence} that fences the holder's node or namespace.
 */
public final class StaleTokenException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String election;
  private final long token;
  private final long highest;
  private final boolean isOfLoss;

  StaleTokenException(String election, FencingToken token, FencingToken highest, String node) {
    this(
        ("Token %d of election %s is stale: node %s has entered with token %d. End this leadership and"
                + " do not write under it.")
            .formatted(token.value(), election, node, highest.value()),
        election,
        token,
        highest);
  }

  StaleTokenException(String message, String election, FencingToken token, FencingToken highest) {
    this(message, election, token, highest, /* isOfLoss= */ false);
  }

  private StaleTokenException(
      String message, String election, FencingToken token, FencingToken highest, boolean isOfLoss) {
    super(message);
    this.election = election;
    this.token = token.value();
    this.highest = highest.value();
    this.isOfLoss = isOfLoss;
  }

  static StaleTokenException forLostWrites(
      String election, FencingToken token, FencingToken found) {
    return new StaleTokenException(
        "Token %d of election %s can no longer write: the database has lost commits, and its fence is back at token %d. A new leadership must enter the fence."
            .formatted(token.value(), election, found.value()),
        election,
        token,
        found,
        /* isOfLoss= */ true);
  }

  /**
   * Returns whether the database has lost a write of the fence. For an election, this is the same
   * as {@code highest < token}, which other modules test. For a lock, the tokens can be equal,
   * because the lost write may be the one that shut out a former holder (see {@link ShutOuts}).
   */
  boolean isCausedByLostWrites() {
    return isOfLoss;
  }

  /** Returns the name of the election. */
  public String election() {
    return election;
  }

  /** Returns the rejected token. */
  public FencingToken token() {
    return new FencingToken(token);
  }

  /** Returns the highest token that has entered. */
  public FencingToken highest() {
    return new FencingToken(highest);
  }
}
