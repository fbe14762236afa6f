package io.primacy.lab.bench.library;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.JdbcFence;
import java.sql.Connection;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Primacy with a fence in the database to which the leader writes.
 *
 * @param backend where the elections are
 * @param database the URL of the database; empty if it is the service that keeps the elections
 */
record FencedLibrary(Backend backend, String database) implements ElectionLibrary {

  @Override
  public String name() {
    return "Primacy with fence";
  }

  @Override
  public ElectionLibrary withDatabase(String url) {
    return new FencedLibrary(backend, url);
  }

  @Override
  public Client connect(String service, String node, Duration session) {
    DataSource source = new DriverManagerDataSource(database.isEmpty() ? service : database);
    Elections elections = Elections.open(PrimacyLibrary.config(backend, service, node, session));
    return new Client() {
      @Override
      public Candidate campaign(String name, LeaderTask task) {
        return new FencedCandidate(
            elections.election(name),
            JdbcFence.of(source, name),
            node,
            backend == Backend.MYSQL,
            task);
      }

      @Override
      public void close() {
        elections.close();
      }
    };
  }

  private static final class FencedCandidate implements Candidate, FencedContender.Code {

    private final PrimacyLibrary.PrimacyCandidate candidate;
    private final boolean guards; // MariaDB cannot end a suspended transaction without a guard.
    private final LeaderTask task;
    private volatile @Nullable FenceEntry entry; // While this participant leads.

    FencedCandidate(
        LeaderElection election, JdbcFence fence, String node, boolean guards, LeaderTask task) {
      this.guards = guards;
      this.task = task;
      this.candidate =
          new PrimacyLibrary.PrimacyCandidate(
              election,
              election.campaign(
                  Candidacy.plain(), new FencedContender(election, fence, node, this)));
    }

    @Override
    public void granted(Leadership leadership, FenceEntry entered) {
      entry = entered;
      task.start();
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      entry = null;
      task.stop();
    }

    @Override
    public void awaitRecorded() throws Exception {
      candidate.awaitRecorded();
    }

    @Override
    public boolean isLeader() {
      return entry != null && candidate.isLeader();
    }

    @Override
    public void begin(Connection connection) throws Exception {
      FenceEntry current = entry;
      if (guards && current != null) {
        current.guardUntilReleased(connection);
      }
    }

    @Override
    public void commit(Connection connection) throws Exception {
      FenceEntry current = entry;
      if (current == null) {
        connection.rollback();
      } else {
        try {
          current.commit(connection);
        } finally {
          if (guards) {
            current.release(connection);
          }
        }
      }
    }

    @Override
    public void leave() throws Exception {
      candidate.leave();
    }
  }
}
