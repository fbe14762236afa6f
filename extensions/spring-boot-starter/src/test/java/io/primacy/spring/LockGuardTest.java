package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What a guarded transaction needs from the pool, and what its end means for other requests. */
@Tag("service")
final class LockGuardTest {

  private static final AtomicReference<DataSource> chosen = new AtomicReference<>();

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Application {
    @Bean
    DataSource source() {
      return chosen.get();
    }

    @Bean
    JdbcTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  abstract static class OnEveryDatabase {
    @AutoClose final SimulatedStore store = SimulatedStore.in(Environment.system());
    Instance instance;
    LockGuard guard;
    TransactionTemplate transactions;

    abstract String url();

    DataSource plain() {
      return new DriverManagerDataSource(url());
    }

    HikariDataSource poolOfOne() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url());
      pool.setMaximumPoolSize(1);
      pool.setConnectionTimeout(5000);
      return pool;
    }

    void start(DataSource source) {
      chosen.set(source);
      instance = Instance.start(store, "n1", Application.class, "primacy.election.timing.lease=2m");
      guard = instance.bean(LockGuard.class);
      transactions = new TransactionTemplate(instance.bean(JdbcTransactionManager.class));
    }

    @AfterEach
    void stop() {
      new JdbcTemplate(chosen.get()).execute("delete from primacy_fence");
      instance.close();
    }

    HeldLock lock() {
      return instance
          .bean(Elections.class)
          .locks("coins")
          .tryLockAsync(Set.of("a"), "flow", Duration.ofSeconds(10))
          .toCompletableFuture()
          .join()
          .orElseThrow();
    }

    void guardAndRelease() {
      try (HeldLock lock = lock()) {
        guard.guard(lock);
      }
    }

    void assertEntersWith(DataSource source) {
      start(source);
      transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
      transactions.executeWithoutResult(status -> guardAndRelease());
      assertThat(
              new JdbcTemplate(source).queryForList("select node from primacy_fence", String.class))
          .containsExactly("n1");
    }

    @Test
    void theFirstGuardNeedsNoSecondConnectionOfThePool() {
      assertEntersWith(poolOfOne());
    }

    @Test
    void aReleasedKeyIsFreeForWhatRunsAfterTheCommit() {
      start(plain());
      List<HeldLock> later = new ArrayList<>();
      transactions.executeWithoutResult(status -> {
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCommit() {
                try (HeldLock lock = lock()) {
                  later.add(lock);
                }
              }

              @Override
              public void afterCompletion(int outcome) {
                afterCommit();
              }
            });
        guardAndRelease();
      });
      assertThat(later).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleasedKeyIsFreeOnOtherNodesWhenTheTransactionIsOver(boolean rollsBack)
        throws Exception {
      start(plain());
      try (Instance other = Instance.start(store, "n2", Application.class)) {
        Locks coins = other.bean(Elections.class).locks("coins");
        coins.tryLock(Set.of("b"), "warm-up", Duration.ofMinutes(1)).orElseThrow().close();

        transactions.executeWithoutResult(status -> {
          guardAndRelease();
          store.delay("n1", Duration.ofMillis(200));
          if (rollsBack) {
            status.setRollbackOnly();
          }
        });

        assertThat(coins.tryLock(Set.of("a"), "next", Duration.ZERO))
            .hasValueSatisfying(HeldLock::close);
      }
    }

    @Test
    void aCommitSucceedsAlthoughTheStoreDoesNotConfirmTheRelease() {
      start(plain());

      transactions.executeWithoutResult(status -> {
        guardAndRelease();
        store.holdRequests();
      });

      store.releaseRequests();
      try (HeldLock next = lock()) {
        assertThat(next.isHeld()).isTrue();
      }
    }

    @Test
    void aFailureThatACallbackCatchesStillPreventsTheCommit() {
      start(plain());
      JdbcTemplate sql = new JdbcTemplate(instance.bean(DataSource.class));
      sql.execute("create table payment (id int)");
      HeldLock released = lock();
      released.close();
      TransactionSynchronization callback =
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              assertThatThrownBy(() -> guard.guard(released))
                  .isInstanceOf(PessimisticLockingFailureException.class);
              sql.update("insert into payment values (1)");
            }
          };

      assertThatThrownBy(() ->
              transactions.executeWithoutResult(
                  status -> TransactionSynchronizationManager.registerSynchronization(callback)))
          .isInstanceOf(PessimisticLockingFailureException.class);

      assertThat(sql.queryForList("select id from payment")).isEmpty();
    }

    @Test
    void aReadOnlyTransactionCanBeGuarded() {
      start(plain());
      transactions.setReadOnly(true);
      transactions.executeWithoutResult(status -> guardAndRelease());
      HeldLock released = lock();
      released.close();
      assertThatThrownBy(() -> transactions.executeWithoutResult(status -> guard.guard(released)))
          .isInstanceOf(PessimisticLockingFailureException.class);
    }

    /* The exception is the same in both cases. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aFailedCommitCostsTheLockOnlyIfItsSessionIsGone(
        boolean reconnects, boolean reportsRollback) throws Exception {
      AtomicReference<Connection> next = new AtomicReference<>();
      start(
          new DelegatingDataSource(plain()) {
            @Override
            public Connection getConnection() throws SQLException {
              return next.get() == null ? super.getConnection() : next.getAndSet(null);
            }
          });
      instance.bean(JdbcTransactionManager.class).setRollbackOnCommitFailure(reportsRollback);
      try (HeldLock lock = lock();
          Connection first = plain().getConnection();
          Connection second = plain().getConnection()) {
        second.setAutoCommit(!reportsRollback);
        next.set(failingAtCommit(first, reconnects ? second : first));
        assertThatThrownBy(() -> transactions.executeWithoutResult(status -> guard.guard(lock)))
            .hasRootCauseMessage("The commit failed.");
        assertThat(lock.isHeld()).isEqualTo(!reconnects);
      }
    }
  }

  private static Connection failingAtCommit(Connection before, Connection after) {
    AtomicReference<Connection> session = new AtomicReference<>(before);
    return (Connection)
        Proxy.newProxyInstance(
            LockGuardTest.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("commit")) {
                session.set(after);
                throw new SQLException("The commit failed.");
              }
              return AopUtils.invokeJoinpointUsingReflection(session.get(), method, arguments);
            });
  }

  @Nested
  class OnPostgres extends OnEveryDatabase {
    @AutoClose private static final PostgresServer server = PostgresServer.start();

    @Override
    String url() {
      return server.url();
    }

    @Test
    void aSnapshotFromBeforeTheFirstGuardFailsInAWayThatIsRetried() {
      start(plain());
      transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
      Runnable request =
          () ->
              transactions.executeWithoutResult(status -> {
                new JdbcTemplate(instance.bean(DataSource.class)).execute("select 1");
                guardAndRelease();
              });

      assertThatThrownBy(request::run)
          .isInstanceOf(PessimisticLockingFailureException.class)
          .hasMessageContaining("snapshot");
      request.run();
    }

    /* With this URL, a transaction that Spring calls read-only can write. */
    @Test
    void aGuardThatARollbackToASavepointHasEndedIsRepeatedBeforeTheCommit() {
      start(new DriverManagerDataSource(url() + "&readOnlyMode=ignore"));
      transactions.setReadOnly(true);
      assertThatThrownBy(() ->
              transactions.executeWithoutResult(status -> {
                Object savepoint = status.createSavepoint();
                guardAndRelease();
                status.rollbackToSavepoint(savepoint);
                new JdbcTemplate(plain()).update("update primacy_fence set token = token + 1");
              }))
          .isInstanceOf(PessimisticLockingFailureException.class);
    }

    @Test
    void aReaderThatHasLostItsLockCannotCommit() {
      start(plain());
      transactions.setReadOnly(true);
      HeldLock lock = lock();
      assertThatThrownBy(() ->
              transactions.executeWithoutResult(status -> {
                guard.guard(lock);
                lock.pin().orElseThrow().abandon();
                await("the loss").until(() -> lock.ended().toCompletableFuture().isDone());
              }))
          .isInstanceOf(PessimisticLockingFailureException.class);
    }

    /* Such work joins the transaction that is over, and Spring reports a commit without one. */
    @Test
    void workAfterTheEndOfATransactionIsCommittedBeforeItsLockIsReleased() {
      start(plain());
      JdbcTemplate other = new JdbcTemplate(plain());
      other.execute("create table receipt (id int)");
      List<Integer> seen = new ArrayList<>();
      TransactionSynchronization callback =
          new TransactionSynchronization() {
            @Override
            public void afterCompletion(int outcome) {
              transactions.executeWithoutResult(status -> {
                guardAndRelease();
                new JdbcTemplate(chosen.get()).update("insert into receipt values (1)");
              });
              seen.addAll(other.queryForList("table receipt", Integer.class));
            }
          };
      transactions.executeWithoutResult(
          status -> TransactionSynchronizationManager.registerSynchronization(callback));
      assertThat(seen).containsExactly(1);
    }

    @Test
    void theSchemaOfThePoolIsUsed() {
      new JdbcTemplate(plain()).execute("create schema north");
      HikariDataSource pool = poolOfOne();
      pool.setSchema("north");
      assertEntersWith(pool);
    }

    @Test
    void aUrlThatLeadsToACopyOfTheDatabaseIsNotUsed() throws SQLException {
      new JdbcTemplate(plain()).execute("create database original");
      DataSource original =
          new DriverManagerDataSource(url().replaceFirst("/[^/?]*[?]", "/original?"));
      try (Connection connection = plain().getConnection()) {
        JdbcFence.migrate(connection);
      }
      assertEntersWith(
          new DelegatingDataSource(plain()) {
            @Override
            public Connection getConnection() throws SQLException {
              return original.getConnection();
            }
          });
    }
  }

  @Nested
  @NeedsMysql
  class OnMariaDb extends OnEveryDatabase {
    @AutoClose private static final MysqlServer server = MysqlServer.start();

    @Override
    String url() {
      return server.url();
    }
  }
}
