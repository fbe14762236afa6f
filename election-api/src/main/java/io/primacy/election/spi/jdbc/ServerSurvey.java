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
 * Finds the writable servers for {@link ServerChoice}. Connects to all servers at once, so that an
 * unresponsive one cannot hold up the others. Owns the connections, including those that open after
 * it was closed.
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
  List<C> findWritable(Duration callTimeout) throws SQLException {
    for (JdbcLogin server : servers) {
      try {
        Threads.start(ThreadNames.connect(Thread.currentThread()), () -> connectTo(server));
      } catch (OutOfMemoryError noThread) {
        // Connecting on this thread is slower, but rethrowing the error would fail the node.
        connectTo(server);
      }
    }
    try {
      return awaitResponses(callTimeout.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("Interrupted while connecting", JdbcLogin.NO_PRIMARY, e);
    }
  }

  private synchronized List<C> awaitResponses(long timeoutNanos)
      throws SQLException, InterruptedException {
    while (writable.isEmpty() && isPending()) {
      wait(); // The driver's timeouts limit this wait.
    }
    long startNanos = System.nanoTime();
    while (isPending()) {
      // A server that does not own Primacy's tables may be a replica that merely responded first,
      // so the other servers get the full timeout. Once an owner has responded, waiting only serves
      // to detect a second owner, and is cut short so that a leader does not lose its lease.
      boolean hasOwner = writable.stream().anyMatch(Candidate::ownsTables);
      long remainingNanos =
          (hasOwner ? timeoutNanos / 4 : timeoutNanos) - (System.nanoTime() - startNanos);
      if (remainingNanos <= 0) {
        break;
      }
      TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
    }
    throwIfAny(Error.class);
    if (writable.isEmpty()) {
      throwIfAny(RuntimeException.class);
      throw JdbcLogin.mostInformative(failures.stream().map(SQLException.class::cast).toList());
    }
    // Shuffle, because otherwise a fast but faulty cluster member would be chosen every time.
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

  private void connectTo(JdbcLogin server) {
    C candidate;
    try {
      candidate = opener.open(server);
    } catch (SQLException | RuntimeException | Error e) {
      addFailure(e);
      return;
    }
    if (!addUnlessClosed(candidate)) {
      candidate.close();
    }
  }

  private synchronized void addFailure(Throwable failure) {
    failures.add(failure);
    notifyAll();
  }

  private synchronized boolean addUnlessClosed(C candidate) {
    notifyAll();
    return !closed && writable.add(candidate);
  }

  /** Hands a connection over to the caller, so that {@link #close} leaves it open. */
  synchronized C detach(C chosen) {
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
