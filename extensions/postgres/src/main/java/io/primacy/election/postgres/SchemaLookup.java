package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Backoff;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

/**
 * Queries the application's database once, on a separate thread, for the application's schema. This
 * is needed if Primacy uses a different role or database than the application.
 */
final class SchemaLookup implements AutoCloseable {

  /** Queries the database of the application. */
  @FunctionalInterface
  interface Query {

    /**
     * Returns the application's possible schemas: an empty set if they cannot be determined, and an
     * empty Optional if the application has no database other than Primacy's.
     *
     * @throws SQLException if the query should be retried; a RuntimeException has the same effect
     */
    Optional<Set<String>> run() throws SQLException;
  }

  private final Query query;
  private final Thread thread;
  // An empty set means "unknown". An empty Optional means "use the schemas of Primacy's own login".
  private volatile Optional<Set<String>> result = Optional.of(Set.of());
  private volatile boolean requested;
  private volatile boolean closed;

  SchemaLookup(Query query, ThreadFactory threads) {
    this.query = query;
    this.thread = threads.newThread(this::runLookup);
    thread.start();
  }

  /**
   * Returns the result of the {@link Query} without waiting, or an empty set until the query has
   * succeeded. The first call starts the lookup.
   */
  Optional<Set<String>> result() {
    if (!requested) {
      requested = true;
      LockSupport.unpark(thread);
    }
    return result;
  }

  private void runLookup() {
    while (!requested && !closed) {
      LockSupport.park(this);
    }
    Backoff backoff = new Backoff(PostgresProblems::isWrongLogin);
    while (!closed) {
      try {
        result = query.run();
        return;
      } catch (SQLException | RuntimeException e) {
        // No lease depends on this query (false), so the delay may grow.
        backoff.await(e, /* mayHaveLease= */ false, () -> closed);
      }
    }
  }

  /** Does not wait for the thread, which exits after the connection timeout at the latest. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
