package io.primacy.spring.internal.tx;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.jobs.JobRunner;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("service")
final class FencedTransactionsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  @Entity(name = "payment")
  static class Payment {
    @Id String name;

    protected Payment() {}

    Payment(String name) {
      this.name = name;
    }
  }

  /** With the transaction manager of JPA. */
  @Configuration
  @EnableAutoConfiguration
  @Import({Payments.class, Bookings.class})
  static class Application {}

  static class Bookings {
    private final EntityManager entities;

    Bookings(EntityManager entities) {
      this.entities = entities;
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void book(String name) {
      entities.persist(new Payment(name));
    }

    @Transactional(readOnly = true)
    List<?> list() {
      return entities.createQuery("select name from payment order by name").getResultList();
    }
  }

  static class Payments {
    private final Bookings bookings;
    private final EntityManager entities;

    Payments(Bookings bookings, EntityManager entities) {
      this.bookings = bookings;
      this.entities = entities;
    }

    @LeaderOnly(fenced = true)
    @Transactional
    void pay(String name, Runnable between) {
      entities.persist(new Payment(name));
      entities.flush();
      between.run();
      bookings.book(name + ", separate");
    }

    @LeaderOnly(fenced = true)
    void payEach(Runnable between) {
      bookings.book("each 1");
      between.run();
      bookings.book("each 2");
    }

    @LeaderOnly(fenced = true)
    List<?> list() {
      return bookings.list();
    }
  }

  @Test
  void everyTransactionOfTheMethodIsRejectedAfterAnotherLeaderHasBegun() throws Exception {
    try (Instance instance =
        Instance.start(
            store,
            "n1",
            Application.class,
            "spring.datasource.url=" + server.url(),
            "spring.jpa.hibernate.ddl-auto=create")) {
      Leadership leadership = instance.awaitLeadership();
      Payments payments = instance.bean(Payments.class);
      Bookings bookings = instance.bean(Bookings.class);
      await("methods run")
          .ignoreExceptionsInstanceOf(NotLeadingException.class)
          .until(() -> {
            payments.pay("first", () -> {});
            return bookings.list().size() == 2;
          });
      assertEquals(List.of("first", "first, separate"), payments.list());

      // As if this process was suspended: it still believes that it leads.
      assertThrows(Exception.class, () -> payments.payEach(FencedTransactionsTest::replaceLeader));
      assertEquals(List.of("each 1", "first", "first, separate"), bookings.list());

      assertThrows(Exception.class, () -> payments.pay("late", () -> {}));
      assertTrue(leadership.isHeld());
      bookings.book("without a fence");
      assertEquals(4, bookings.list().size());
    }
  }

  private static void replaceLeader() {
    replaceLeader("payments/payments");
  }

  private static void replaceLeader(String name) {
    try {
      JdbcFence fence = JdbcFence.of(server.dataSource(), name);
      fence.enter(new FencingToken(fence.floor().orElseThrow().value() + 1), "n2");
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static class Jobs {
    private final TransactionTemplate transactions;
    private final JdbcTemplate database;

    Jobs(PlatformTransactionManager manager, DataSource source) {
      transactions = new TransactionTemplate(manager);
      transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
      database = new JdbcTemplate(source);
    }

    @LeaderOnly(fenced = true)
    void nested(Runnable between) {
      transactions.executeWithoutResult(outer -> {
        between.run();
        transactions.executeWithoutResult(
            inner -> database.execute("insert into job values ('inner')"));
      });
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Jobs.class)
  static class JdbcApplication {
    @Bean
    DataSource source() {
      return server.dataSource();
    }

    @Bean
    PlatformTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  static class DailyPayments {
    private final TransactionTemplate transactions;
    private final JdbcTemplate database;

    DailyPayments(PlatformTransactionManager manager, DataSource source) {
      transactions = new TransactionTemplate(manager);
      database = new JdbcTemplate(source);
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(fenced = true)
    void pay() {
      insert("in time");
      replaceLeader("daily/daily"); // Of its own, because the fences outlive a test.
      insert("late");
    }

    private void insert(String text) {
      transactions.executeWithoutResult(
          all -> database.update("insert into payment_log values (?)", text));
    }
  }

  @Configuration
  @Import({JdbcApplication.class, DailyPayments.class})
  @EnableScheduling
  static class WithDailyPayments {}

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void theTransactionsOfAPeriodicJobAreGuarded(CapturedOutput output) throws Exception {
    JdbcTemplate database = new JdbcTemplate(server.dataSource());
    database.execute("create table payment_log (name text)");
    try (Instance instance =
        Instance.start(store, "n1", WithDailyPayments.class, "spring.application.name=daily")) {
      JobRunner jobs = instance.bean(PrimacyLifecycle.class).jobs("daily");
      await("the end").until(() -> jobs.status().get(0).result() == JobRun.Result.FAILED);
      assertEquals(
          List.of("in time"), database.queryForList("select name from payment_log", String.class));
    }
    assertThat(output).containsOnlyOnce("The fence stopped").doesNotContain("ERROR", "\tat ");
  }

  @Test
  void aSeparateTransactionInsideAGuardedOneIsRejected() throws Exception {
    JdbcTemplate database = new JdbcTemplate(server.dataSource());
    database.execute("create table job (name text)");
    try (Instance instance = Instance.start(store, "n1", JdbcApplication.class)) {
      Jobs jobs = instance.bean(Jobs.class);
      await("methods run")
          .ignoreExceptionsInstanceOf(NotLeadingException.class)
          .until(() -> {
            jobs.nested(() -> {});
            return count(database) == 1;
          });
      assertThrows(Exception.class, () -> jobs.nested(FencedTransactionsTest::replaceLeader));
      assertEquals(1, count(database));
    }
  }

  static class Sweeper {
    private final JdbcTemplate database;

    Sweeper(DataSource source) {
      database = new JdbcTemplate(source);
    }

    @LeaderOnly(fenced = true)
    @Transactional
    void sweep(Runnable between) {
      database.execute("select 1");
      between.run();
      database.execute("select 2");
    }
  }

  @Configuration
  @EnableTransactionManagement
  @Import({JdbcApplication.class, Sweeper.class})
  static class WithSweeper {}

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aFormerLeaderLogsOneSentence(CapturedOutput output) throws Exception {
    try (Instance instance =
        Instance.start(store, "n1", WithSweeper.class, "spring.application.name=sweep")) {
      NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
      await("methods run").until(() -> status.election("sweep").isActive());
      Sweeper sweeper = instance.bean(Sweeper.class);
      // An outage is not the work of the fence, and its exception is not replaced.
      assertThrows(
          DataAccessResourceFailureException.class,
          () -> sweeper.sweep(FencedTransactionsTest::endOpenTransactions));
      int before = output.length();

      // The new leader ends the open transaction, and the fence refuses the next one.
      NotLeadingException ended =
          assertThrows(
              NotLeadingException.class, () -> sweeper.sweep(() -> replaceLeader("sweep/sweep")));
      NotLeadingException refused =
          assertThrows(NotLeadingException.class, () -> sweeper.sweep(() -> {}));

      List<String> lines = output.toString().substring(before).lines().toList();
      assertEquals(1, lines.size(), lines::toString);
      assertThat(lines.get(0)).as(lines::toString).contains("The fence stopped a transaction");
      assertEquals(0, ended.getStackTrace().length + refused.getStackTrace().length);
      assertFalse(TransactionSynchronizationManager.isActualTransactionActive());
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void methodsRunAgainAfterTheDatabaseHasLostTheEntry(CapturedOutput output) throws Exception {
    try (Instance instance =
        Instance.start(store, "n1", WithSweeper.class, "spring.application.name=lost")) {
      NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
      await("methods run").until(() -> status.election("lost").isActive());
      Sweeper sweeper = instance.bean(Sweeper.class);
      instance.bean(Elections.class).election("lost").raiseAbove(new FencingToken(1000));
      JdbcTemplate database = new JdbcTemplate(server.dataSource());
      String lose =
          "update primacy_fence set token = 1 where election = 'lost/lost' and token > 1000";
      await("the entry is lost").until(() -> database.update(lose) == 1);

      AtomicBoolean hasRun = new AtomicBoolean();
      await("the method runs again")
          .ignoreExceptionsInstanceOf(NotLeadingException.class)
          .until(() -> {
            sweeper.sweep(() -> hasRun.set(true));
            return hasRun.get();
          });

      assertThat(output)
          .contains("has lost commits")
          .doesNotContain("another node", "another leader");
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aFormerLeaderWithJpaAndAPoolLogsNoFailedRollback(CapturedOutput output) throws Exception {
    try (Instance instance =
        Instance.start(
            store,
            "n1",
            Application.class,
            "spring.application.name=jpa",
            "spring.datasource.url=" + server.url(),
            "spring.jpa.hibernate.ddl-auto=create")) {
      NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
      await("methods run").until(() -> status.election("jpa").isActive());

      assertThrows(
          NotLeadingException.class,
          () -> instance.bean(Payments.class).pay("late", () -> replaceLeader("jpa/jpa")));

      assertEquals(List.of(), instance.bean(Bookings.class).list());
      assertThat(output.toString()).contains("The fence stopped a transaction");
      assertThat(output.toString()).doesNotContain("overridden by rollback exception");
    }
  }

  private static void endOpenTransactions() {
    new JdbcTemplate(server.dataSource())
        .execute(
            "select pg_terminate_backend(pid, 5000) from pg_stat_activity"
                + " where state = 'idle in transaction'");
  }

  private static long count(JdbcTemplate database) {
    return database.queryForList("select name from job").size();
  }

  /* Flyway, for example, refuses a database in which it finds tables. */
  @Test
  void migrationsRunBeforeTheTablesOfTheFenceAreCreated(@TempDir Path directory) throws Exception {
    JdbcTemplate database = new JdbcTemplate(server.dataSource());
    database.execute("create database shop");
    Path script =
        Files.writeString(
            directory.resolve("schema.sql"),
            "create table found as select to_regclass('primacy_fence') as fence;");
    String url = server.url().replaceFirst("/[^/?]*([?]|$)", "/shop$1");
    try (Instance instance =
        Instance.start(
            store,
            "n1",
            MigratedApplication.class,
            "spring.main.lazy-initialization=true",
            "spring.datasource.url=" + url,
            "spring.sql.init.mode=always",
            "spring.sql.init.schema-locations=" + script.toUri())) {
      JdbcTemplate shop = new JdbcTemplate(instance.bean(DataSource.class));
      assertNull(shop.queryForMap("select fence from found").get("fence"));
      // It contains a row as soon as the instance leads.
      assertEquals(
          "primacy_fence",
          shop.queryForObject("select to_regclass('primacy_fence')::text", String.class));
    }
  }

  @Configuration
  @EnableAutoConfiguration(
      excludeName = {
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
      })
  @Import(Jobs.class)
  static class MigratedApplication {}

  /** For example for messages: it has no database connection. */
  static class OtherManager extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Jobs.class)
  static class UnsuitableApplication {
    @Bean
    DataSource source() {
      return server.dataSource();
    }

    @Bean
    PlatformTransactionManager manager() {
      return new OtherManager();
    }
  }

  @Test
  void theApplicationDoesNotStartIfTransactionsCannotBeGuarded() {
    Exception refused =
        assertThrows(
            Exception.class,
            () -> Instance.start(store, "n1", UnsuitableApplication.class).close());
    assertEquals(
        "@LeaderOnly(fenced = true) cannot guard the transactions of "
            + OtherManager.class.getName()
            + ". Use a JdbcTransactionManager or a JpaTransactionManager for one database with"
            + " PostgreSQL, MySQL or MariaDB, or remove fenced = true.",
        refused.getMessage());
  }
}
