package io.primacy.lab.bench.library;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTaskSwitch;
import io.primacy.lab.cluster.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/**
 * The libraries that keep a lock in a table of a database, with a connection pool for each
 * participant.
 *
 * @param recipe enters an election
 */
public record LockTableLibrary(Backend backend, String name, Recipe recipe)
    implements ElectionLibrary {

  /** The time between two attempts to get the lock: the default of JdbcLockRegistry. */
  public static final Duration RETRY = Duration.ofMillis(100);

  private static final int CONNECTIONS = 2;

  /*
   * The tables from the libraries' documentation. In MariaDB, table names are case-sensitive, and a
   * timestamp needs an explicit precision to store fractions of a second.
   */
  private static final List<String> TABLES =
      List.of(
          """
          create table shedlock (name varchar(64) not null, lock_until timestamp(6) not null,
            locked_at timestamp(6) not null, locked_by varchar(255) not null, primary key (name))
          """,
          """
          create table INT_LOCK (lock_key char(36) not null, region varchar(100) not null,
            client_id char(36), created_date timestamp(6) not null, expired_after timestamp(6) not null,
            constraint int_lock_pk primary key (lock_key, region))
          """);

  /** Creates a candidate of one election. */
  private interface Recipe {
    Candidate campaign(
        DataSource source, String node, Duration session, String election, LeaderTask task);
  }

  static ElectionLibrary shedLock(Backend backend) {
    return new LockTableLibrary(backend, "ShedLock", TaskLock::new);
  }

  static ElectionLibrary spring(Backend backend) {
    return new LockTableLibrary(backend, "JdbcLockRegistry", Initiator::new);
  }

  /** Creates the tables of the libraries. */
  public static void createTables(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String table : TABLES) {
        statement.execute(table);
      }
    }
  }

  static HikariDataSource pool(String url, int connections) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setMaximumPoolSize(connections);
    return new HikariDataSource(config);
  }

  static JdbcLockRegistry registry(DataSource source, Duration timeToLive) {
    DefaultLockRepository repository = new DefaultLockRepository(source);
    repository.setTransactionManager(new DataSourceTransactionManager(source));
    repository.afterPropertiesSet();
    repository.afterSingletonsInstantiated();
    repository.start();
    return new JdbcLockRegistry(repository, timeToLive);
  }

  @Override
  public Client connect(String service, String node, Duration session) {
    HikariDataSource source = pool(service, CONNECTIONS);
    return new Client() {
      @Override
      public Candidate campaign(String election, LeaderTask task) {
        return recipe.campaign(source, node, session, election, task);
      }

      @Override
      public void close() {
        source.close();
      }
    };
  }

  /**
   * ShedLock locks tasks and has no election, so this thread's task is to be the leader. It extends
   * its lock four times per session timeout, and stops leading if that fails.
   */
  private static final class TaskLock implements Candidate {

    private final LockProvider provider;
    private final String election;
    private final Duration session;
    private final LeaderTaskSwitch task;
    private final CountDownLatch tried = new CountDownLatch(1);
    private final CountDownLatch left = new CountDownLatch(1);
    private final Thread thread;

    TaskLock(DataSource source, String node, Duration session, String election, LeaderTask task) {
      this.provider =
          new JdbcTemplateLockProvider(
              JdbcTemplateLockProvider.Configuration.builder()
                  .withJdbcTemplate(new JdbcTemplate(source))
                  .withLockedByValue(node)
                  .usingDbTime()
                  .build());
      this.election = election;
      this.session = session;
      this.task = new LeaderTaskSwitch(task);
      thread = Threads.daemon("lock-" + election, this::work);
      thread.start();
    }

    private void work() {
      try {
        do {
          Optional<SimpleLock> lock =
              provider.lock(new LockConfiguration(Instant.now(), election, session, Duration.ZERO));
          tried.countDown();
          if (lock.isPresent()) {
            lead(lock.get());
          }
        } while (!left.await(RETRY.toMillis(), TimeUnit.MILLISECONDS));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void lead(SimpleLock acquired) throws InterruptedException {
      task.update(true);
      Optional<SimpleLock> lock = Optional.of(acquired);
      while (lock.isPresent() && !left.await(session.toMillis() / 4, TimeUnit.MILLISECONDS)) {
        lock = extended(lock.get());
      }
      task.update(false);
      lock.ifPresent(SimpleLock::unlock);
    }

    private Optional<SimpleLock> extended(SimpleLock lock) {
      try {
        return lock.extend(session, Duration.ZERO);
      } catch (LockException _) {
        return Optional.empty();
      }
    }

    @Override
    public void awaitRecorded() throws InterruptedException {
      tried.await();
    }

    @Override
    public boolean isLeader() {
      return task.isLeader();
    }

    @Override
    public void leave() throws InterruptedException {
      left.countDown();
      thread.join();
    }
  }

  /** Spring Integration's initiator for lock registries, without a Spring container. */
  private static final class Initiator implements Candidate {

    private final LockRegistryLeaderInitiator initiator;
    private final LeaderTaskSwitch task;

    Initiator(DataSource source, String node, Duration session, String election, LeaderTask task) {
      this.task = new LeaderTaskSwitch(task);
      DefaultCandidate candidate =
          new DefaultCandidate(node, election) {
            @Override
            public void onGranted(Context context) {
              Initiator.this.task.update(true);
            }

            @Override
            public void onRevoked(Context context) {
              Initiator.this.task.update(false);
            }
          };
      initiator = new LockRegistryLeaderInitiator(registry(source, session), candidate);
      initiator.start();
    }

    @Override
    public void awaitRecorded() {} // There is no list of candidates.

    @Override
    public boolean isLeader() {
      return initiator.getContext().isLeader();
    }

    /**
     * Stops the task first, because the initiator releases the lock before it revokes leadership.
     */
    @Override
    public void leave() {
      task.close();
      initiator.stop();
    }
  }
}
