package io.primacy.spring.internal.tx;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Tests the transactions of fenced methods on MariaDB, with the pool and JPA of Spring Boot. */
@NeedsMysql
@Tag("service")
final class MysqlTransactionsTest {

  /* MySQL Connector/J cannot tell Hibernate what MariaDB is. */
  private static final String DIALECT =
      "spring.jpa.database-platform=org.hibernate.dialect.MariaDBDialect";

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final JdbcTemplate database = new JdbcTemplate(server.dataSource());

  @BeforeEach
  void createTable() {
    database.execute("drop table if exists payment, primacy_fence, other");
    database.execute("create table payment (name varchar(50))");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Configuration
  @EnableAutoConfiguration
  @Import({Payments.class, Bookings.class})
  static class Application {}

  static class Bookings {
    private final JdbcTemplate database;

    Bookings(DataSource source) {
      database = new JdbcTemplate(source);
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void book(String name) {
      database.update("insert into payment values (?)", name);
    }

    @Transactional(readOnly = true)
    List<String> list() {
      return database.queryForList("select name from payment order by name", String.class);
    }
  }

  static class Payments {
    private final Bookings bookings;
    private final JdbcTemplate database;

    Payments(Bookings bookings, DataSource source) {
      this.bookings = bookings;
      database = new JdbcTemplate(source);
    }

    @LeaderOnly(fenced = true)
    void payEach(Runnable between) {
      bookings.book("each 1");
      between.run();
      bookings.book("each 2");
    }

    @LeaderOnly(fenced = true)
    @Transactional
    void pay(Runnable between) {
      database.update("insert into payment values ('before')");
      between.run();
      database.update("insert into payment values ('after')");
    }

    @LeaderOnly(fenced = true)
    List<String> list() {
      return bookings.list();
    }
  }

  private Instance start(String url, String... more) throws Exception {
    List<String> settings = new ArrayList<>(List.of(more));
    settings.add("spring.datasource.url=" + url);
    Instance instance =
        Instance.start(store, "n1", Application.class, settings.toArray(String[]::new));
    instance.awaitLeadership();
    await("methods run")
        .ignoreExceptionsInstanceOf(NotLeadingException.class)
        .until(() -> {
          instance.bean(Payments.class).payEach(() -> {});
          return !instance.bean(Bookings.class).list().isEmpty();
        });
    database.execute("delete from payment");
    return instance;
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void everyTransactionOfTheMethodIsRejectedAfterAnotherLeaderHasBegun(String driver)
      throws Exception {
    try (Instance instance =
        driver.equals("mysql") ? start(server.mysqlUrl(), DIALECT) : start(server.url())) {
      Payments payments = instance.bean(Payments.class);
      payments.pay(() -> {});
      assertEquals(List.of("after", "before"), payments.list());

      // As if this process was suspended: it still believes that it leads.
      assertThrows(Exception.class, () -> payments.payEach(MysqlTransactionsTest::replaceLeader));
      assertThrows(Exception.class, () -> payments.pay(() -> {}));
      assertTrue(instance.bean(Leadership.class).isHeld());
      instance.bean(Bookings.class).book("without a fence");
      assertEquals(
          List.of("after", "before", "each 1", "without a fence"),
          instance.bean(Bookings.class).list());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void aProcedureCannotCommitLateAndUnfencedWorkGoesOn(String driver) throws Exception {
    database.execute("drop procedure if exists book");
    database.execute(
        "create procedure book(n varchar(50))"
            + " begin start transaction; insert into payment values (n); commit; end");
    try (Instance instance =
        driver.equals("mysql") ? start(server.mysqlUrl(), DIALECT) : start(server.url())) {
      Payments payments = instance.bean(Payments.class);
      DataSource pool = instance.bean(DataSource.class);
      JdbcTemplate same = new JdbcTemplate(pool);
      payments.pay(() -> {});
      assertThrows(Exception.class, () -> payments.pay(() -> same.execute("wrong")));
      database.execute("delete from payment");
      // The pool gives this thread the connection that it has used last.
      try (Connection unfenced = pool.getConnection()) {
        unfenced.setAutoCommit(false);
        unfenced.createStatement().execute("insert into payment values ('unfenced')");
        assertThrows(
            Exception.class,
            () ->
                payments.pay(() -> {
                  same.update("call book('in time')");
                  replaceLeader();
                  same.update("call book('late')");
                }));
        unfenced.commit();
      }
      assertEquals(
          List.of("before", "in time", "unfenced"),
          database.queryForList("select name from payment order by name", String.class));
    }
  }

  @Test
  void failedWorkIsRolledBackAlthoughTheDriverTrustsItsOwnState() throws Exception {
    try (Instance instance = start(server.mysqlUrl() + "&useLocalTransactionState=true", DIALECT)) {
      Payments payments = instance.bean(Payments.class);
      assertThrows(NumberFormatException.class, () -> payments.pay(() -> Long.parseLong("ten")));
      assertEquals(List.of(), payments.list());
    }
  }

  @Test
  void theFenceUsesTheDurabilityOfTheSettings() throws Exception {
    JdbcTemplate administrator =
        new JdbcTemplate(MysqlServer.dataSource(server.administratorUrl()));
    administrator.execute("set global sync_binlog = 0");
    try (Instance instance = start(server.url(), "primacy.election.mysql.durability=managed")) {
      instance.bean(Payments.class).pay(() -> {});
    } finally {
      administrator.execute("set global sync_binlog = 1");
    }
  }

  /* DDL commits the transaction, so that the guard at its beginning has ended. The token
  then rises although the connection stays open. */
  @Test
  void aTransactionIsCheckedAgainBeforeItsCommit() throws Exception {
    try (Instance instance = start(server.url())) {
      Payments payments = instance.bean(Payments.class);
      JdbcTemplate same = new JdbcTemplate(instance.bean(DataSource.class));
      assertThrows(
          NotLeadingException.class,
          () ->
              payments.pay(() -> {
                same.execute("create table other (id int)");
                database.update("update primacy_fence set token = token + 1");
              }));
      assertEquals(List.of("before"), instance.bean(Bookings.class).list());
    }
  }

  private static void replaceLeader() {
    try {
      JdbcFence fence = JdbcFence.of(server.dataSource(), "payments/payments");
      fence.enter(new FencingToken(fence.floor().orElseThrow().value() + 1), "n2");
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
