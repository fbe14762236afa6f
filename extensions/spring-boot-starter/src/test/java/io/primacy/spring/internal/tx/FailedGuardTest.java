package io.primacy.spring.internal.tx;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.interceptor.TransactionAspectSupport.currentTransactionStatus;

import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.spring.internal.tx.FencedTransactionsTest.Application;
import io.primacy.spring.internal.tx.FencedTransactionsTest.Bookings;
import io.primacy.spring.internal.tx.FencedTransactionsTest.Payments;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A transaction whose guard has failed is rolled back, and the method must say so even if none of
 * its statements has failed.
 */
@Tag("service")
final class FailedGuardTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  private final JdbcTemplate database = new JdbcTemplate(server.dataSource());

  @Test
  void jpaSendsNoStatementBeforeTheCommit() throws Exception {
    try (Instance instance =
        Instance.start(
            store,
            "n1",
            Application.class,
            "spring.datasource.url=" + server.url(),
            "spring.datasource.hikari.connection-init-sql=set lock_timeout to '1s'",
            "spring.jpa.hibernate.ddl-auto=create")) {
      awaitActive(instance, "payments");
      Payments payments = instance.bean(Payments.class);

      try (Connection administrator = server.dataSource().getConnection()) {
        administrator.setAutoCommit(false);
        JdbcTemplate open = new JdbcTemplate(new SingleConnectionDataSource(administrator, true));

        assertThatThrownBy(() -> payments.payEach(() -> open.execute("lock primacy_fence")))
            .rootCause()
            .hasMessageContaining("lock timeout");
      }

      assertThat(instance.bean(Bookings.class).list()).isEqualTo(List.of("each 1"));
    }
  }

  static class Journal {
    private final JdbcTemplate database;

    Journal(DataSource source) {
      database = new JdbcTemplate(source);
    }

    @LeaderOnly(fenced = true)
    @Transactional
    void append(String line, Runnable before) {
      before.run();
      database.update("insert into journal values (?)", line);
    }

    /** Spring commits after a checked exception. */
    @LeaderOnly(fenced = true)
    @Transactional
    void appendAndDecline(String line, Runnable before) throws IOException {
      append(line, before);
      throw new IOException("Declined, and noted in the journal");
    }

    @LeaderOnly(fenced = true)
    @Transactional(readOnly = true)
    List<String> read(Runnable before) {
      before.run();
      return database.queryForList("select line from journal", String.class);
    }
  }

  @Configuration
  @EnableTransactionManagement
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Journal.class)
  static class LazyApplication {
    @Bean
    PGSimpleDataSource driver() {
      PGSimpleDataSource driver = new PGSimpleDataSource();
      driver.setUrl(server.url());
      return driver;
    }

    @Bean
    @Primary
    DataSource source(PGSimpleDataSource driver) {
      return new LazyConnectionDataSourceProxy(driver);
    }

    @Bean
    PlatformTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  @Test
  void aLazyConnectionBecomesAvailableAfterTheGuard() throws Exception {
    database.execute("create table journal (line text)");
    try (Instance instance =
        Instance.start(store, "n1", LazyApplication.class, "spring.application.name=journal")) {
      awaitActive(instance, "journal");
      Journal journal = instance.bean(Journal.class);

      PGSimpleDataSource driver = instance.bean(PGSimpleDataSource.class);
      String name = driver.getDatabaseName();

      Runnable restore = () -> driver.setDatabaseName(name);

      driver.setDatabaseName("unavailable"); // Stands for an outage, or an exhausted pool.
      assertThatThrownBy(() ->
              journal.append(
                  "first",
                  () -> {
                    restore.run();
                    TransactionSynchronizationManager.registerSynchronization(new TimedOut());
                  }))
          .rootCause()
          .hasMessageContaining("unavailable");
      journal.append("second", () -> {});

      driver.setDatabaseName("unavailable");
      assertThatThrownBy(() -> journal.appendAndDecline("third", restore))
          .isInstanceOf(IllegalStateException.class)
          .rootCause()
          .hasMessageContaining("unavailable");

      driver.setDatabaseName("unavailable"); // A reader loses nothing, so it need not fail.
      assertThat(journal.read(restore)).containsExactly("second");

      driver.setDatabaseName("unavailable"); // It may write all the same, so it must not commit.
      journal.read(() -> {
        restore.run();
        assertThat(currentTransactionStatus().isRollbackOnly()).isTrue();
      });

      // Without synchronization, no callback can refuse the commit.
      instance
          .bean(JdbcTransactionManager.class)
          .setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
      driver.setDatabaseName("unavailable");
      assertThatThrownBy(() -> journal.append("fourth", restore))
          .rootCause()
          .hasMessageContaining("unavailable");
      assertThat(journal.read(restore)).containsExactly("second");
    }
  }

  /** After this exception, Spring skips the rollback, and commits when it resets the connection. */
  private static final class TimedOut implements TransactionSynchronization {
    @Override
    public void beforeCommit(boolean readOnly) {
      throw new TransactionTimedOutException("The application's listener has timed out");
    }
  }

  private static void awaitActive(Instance instance, String election) {
    NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
    await("methods run").until(() -> status.election(election).isActive());
  }
}
