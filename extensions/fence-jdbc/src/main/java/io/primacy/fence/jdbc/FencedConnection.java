package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A connection of a {@link FencedDataSource}, as a framework integration sees it. Applications need
 * none of these methods. For one thread at a time.
 */
public interface FencedConnection extends Connection {

  /** The leader's code that is using a connection. */
  interface Caller {

    /** Returns the caller's permissions to write, one for each election that it serves. */
    List<FenceEntry> entries();

    /**
     * Returns true if every transaction that cannot be guarded fails. Otherwise only writes to the
     * fence's own database fail, and a transaction in another database is reported.
     */
    boolean requiresGuard();

    /** Returns true if work in another database is neither refused nor reported. */
    default boolean ignoresOtherDatabases() {
      return false;
    }

    /**
     * Returns the exception for a refused statement or commit, or throws an unchecked one.
     *
     * @param reason a {@link StaleTokenException}, or a {@code NotLeadingException} if the lease
     *     has ended
     */
    SQLException refusal(FenceEntry entry, Exception reason);

    /**
     * Reports work that the fence does not protect, each time it happens.
     *
     * @param warning one of a few constant texts, which continues a sentence about the caller
     */
    void unfenced(String warning);

    /**
     * Reports a lost connection. A new leader may have closed it.
     *
     * @param mayHaveCommitted whether a commit was under way
     */
    default void lostConnection(boolean mayHaveCommitted) {}
  }

  /**
   * Requires the open transaction to be {@linkplain FenceEntry#guard guarded}, whichever code
   * continues it. This sends nothing to the database, so a lazy connection can still choose its
   * database.
   *
   * @param readOnly whether the transaction was declared read-only. PostgreSQL cannot guard such a
   *     transaction, so it is kept from writing instead
   */
  void enlist(Caller caller, boolean readOnly);

  /**
   * Guards the enlisted transaction now, instead of before its first statement. If the transaction
   * does not commit through this connection, call this again directly before the commit.
   */
  void guard() throws SQLException;

  /** Declares that a transaction has ended, if it did not end through this connection. */
  void release();

  /** Returns the underlying connection, without the fence. */
  Connection unfenced();
}
