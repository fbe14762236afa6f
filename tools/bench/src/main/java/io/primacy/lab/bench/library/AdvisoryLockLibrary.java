package io.primacy.lab.bench.library;

import io.primacy.lab.cluster.Threads;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The usual home-made election on PostgreSQL. Each candidate waits for an advisory lock on its own
 * connection, and the leader checks that connection four times per session timeout.
 *
 * @param hasTimeouts whether the server ends a silent session, and the leader gives up before that
 */
public record AdvisoryLockLibrary(String name, boolean hasTimeouts) implements ElectionLibrary {

  public static final ElectionLibrary PLAIN = new AdvisoryLockLibrary("advisory lock", false);
  public static final ElectionLibrary WITH_TIMEOUTS =
      new AdvisoryLockLibrary("advisory lock with timeouts", true);

  @Override
  public Backend backend() {
    return Backend.POSTGRES;
  }

  @Override
  public Client connect(String service, String node, Duration session) {
    List<Waiter> candidates = new CopyOnWriteArrayList<>();
    return new Client() {
      @Override
      public Candidate campaign(String election, LeaderTask task) throws SQLException {
        Waiter waiter = new Waiter(DriverManager.getConnection(service), session, task);
        candidates.add(waiter);
        Threads.daemon("lock-" + election, () -> waiter.run(election.hashCode())).start();
        return waiter;
      }

      @Override
      public void close() throws SQLException {
        for (Waiter candidate : candidates) {
          candidate.leave();
        }
      }
    };
  }

  /** Leads at most once, because each trial starts new processes. */
  private final class Waiter implements Candidate {

    private final Connection connection;
    private final int sessionMillis;
    private final LeaderTaskSwitch task;
    private final CountDownLatch left = new CountDownLatch(1);

    Waiter(Connection connection, Duration session, LeaderTask task) {
      this.connection = connection;
      this.sessionMillis = (int) session.toMillis();
      this.task = new LeaderTaskSwitch(task);
    }

    void run(int key) {
      try (connection;
          Statement statement = connection.createStatement()) {
        if (hasTimeouts) {
          statement.execute("set idle_session_timeout = " + sessionMillis);
        }
        statement.execute("select pg_advisory_lock(" + key + ")");
        if (hasTimeouts) {
          connection.setNetworkTimeout(Runnable::run, sessionMillis / 2);
        }
        lead(statement);
      } catch (SQLException e) {
        System.err.println("The connection of the advisory lock has ended: " + e);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void lead(Statement statement) throws SQLException, InterruptedException {
      task.update(true);
      try {
        while (!left.await(sessionMillis / 4, TimeUnit.MILLISECONDS)) {
          statement.execute("select 1");
        }
      } finally {
        task.close();
      }
    }

    @Override
    public void awaitRecorded() {} // There is no list of candidates.

    @Override
    public boolean isLeader() {
      return task.isLeader();
    }

    @Override
    public void leave() throws SQLException {
      task.close();
      left.countDown();
      connection.abort(Runnable::run);
    }
  }
}
