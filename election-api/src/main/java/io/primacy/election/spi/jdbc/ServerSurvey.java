package io.primacy.election.spi.jdbc;

import io.primacy.election.spi.jdbc.ServerChoice.Candidate;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Connects to several servers at once, so that an unresponsive one cannot hold up the others. Owns
 * the connections, including those that open after it was closed.
 */
final class ServerSurvey<C extends Candidate<C>> implements AutoCloseable {

  private final List<JdbcLogin> servers;
  private final JdbcLogin.Opener<C> opener;

  /* All guarded by this. */
  private final List<C> writable = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private boolean closed;

  ServerSurvey(List<JdbcLogin> servers, JdbcLogin.Opener<C> opener) {
    this.servers = servers;
    this.opener = opener;
  }

  /**
   * Returns the servers that accept writes, at least one. Call it once.
   *
   * @throws SQLException if there is none
   */
  List<C> writable(Duration callTimeout) throws SQLException {
    for (JdbcLogin server : servers) {
      try {
        Threads.start(ThreadNames.connect(Thread.currentThread()), () -> ask(server));
      } catch (OutOfMemoryError noThread) {
        ask(server); // Slower, but the error would fail the node.
      }
    }
    try {
      return answers(callTimeout.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("Interrupted while connecting", JdbcLogin.NO_PRIMARY, e);
    }
  }

  private synchronized List<C> answers(long callTimeout) throws SQLException, InterruptedException {
    while (writable.isEmpty() && isPending()) {
      wait(); // The driver's timeouts limit this wait.
    }
    long firstAnswer = System.nanoTime();
    while (isPending()) {
      // A server without tables of its own can be a replica that merely answered first. Once the
      // owner has answered, the wait only looks for a rival, and must not cost a leader its lease.
      boolean hasOwner = writable.stream().anyMatch(Candidate::ownsTables);
      long left = (hasOwner ? callTimeout / 4 : callTimeout) - (System.nanoTime() - firstAnswer);
      if (left <= 0) {
        break;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    throwIfAny(Error.class);
    if (writable.isEmpty()) {
      throwIfAny(RuntimeException.class);
      throw JdbcLogin.mostInformative(failures.stream().map(SQLException.class::cast).toList());
    }
    // Always taking the fastest member of a cluster would never get past a faulty one.
    List<C> found = new ArrayList<>(writable);
    Collections.shuffle(found);
    return found;
  }

  private boolean isPending() {
    return writable.size() + failures.size() < servers.size();
  }

  private <T extends Throwable> void throwIfAny(Class<T> type) throws T {
    for (Throwable failure : failures) {
      if (type.isInstance(failure)) {
        throw type.cast(failure);
      }
    }
  }

  private void ask(JdbcLogin server) {
    C candidate;
    try {
      candidate = opener.open(server);
    } catch (SQLException | RuntimeException | Error e) {
      failed(e);
      return;
    }
    if (!opened(candidate)) {
      candidate.close();
    }
  }

  private synchronized void failed(Throwable failure) {
    failures.add(failure);
    notifyAll();
  }

  private synchronized boolean opened(C candidate) {
    notifyAll();
    return !closed && writable.add(candidate);
  }

  /** Hands this connection over to the caller. */
  synchronized C keep(C chosen) {
    writable.remove(chosen);
    return chosen;
  }

  @Override
  public void close() {
    List<C> rest;
    synchronized (this) {
      closed = true;
      rest = List.copyOf(writable);
    }
    rest.forEach(Candidate::close);
  }
}
