package io.primacy.election.postgres;

import io.primacy.election.jdbc.Backoff;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks the application's database once for the schema of the application, on a thread of its own.
 * It is necessary if Primacy uses another role or another database than the application.
 */
final class SchemaLookup implements AutoCloseable {

  /** Queries the database of the application. */
  @FunctionalInterface
  interface Query {

    /**
     * The possible schemas of the application: none if they cannot be found out, and an empty
     * Optional if the application has no other database than Primacy.
     *
     * @throws SQLException or a RuntimeException to be retried
     */
    Optional<Set<String>> run() throws SQLException;
  }

  private final Query query;
  private final Thread thread;
  private volatile Optional<Set<String>> answer = Optional.of(Set.of());
  private volatile boolean needed;
  private volatile boolean closed;

  SchemaLookup(Query query, ThreadFactory threads) {
    this.query = query;
    this.thread = threads.newThread(this::work);
    thread.start();
  }

  /** The answer; no schemas if there is none yet. The first call starts the lookup. */
  Optional<Set<String>> answer() {
    if (!needed) {
      needed = true;
      LockSupport.unpark(thread);
    }
    return answer;
  }

  private void work() {
    while (!needed && !closed) {
      LockSupport.park(this);
    }
    Backoff pause = new Backoff(PostgresProblems::isWrongLogin);
    while (!closed) {
      try {
        answer = query.run();
        return;
      } catch (SQLException | RuntimeException e) {
        pause.await(e, false, () -> closed);
      }
    }
  }

  /** Does not wait for the thread: it ends after the timeout of the connection. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
