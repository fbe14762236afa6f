package io.primacy.spring.internal.tx;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.spring.internal.methods.ManualLeadership;
import io.primacy.testing.Fields;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The ways in which a fenced method can reach a database. */
@Tag("service")
@ExtendWith(OutputCaptureExtension.class)
final class FencedConnectionsTest {

  private static final String INSERT = "insert into entry values (1)";

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private static final JdbcTemplate database = new JdbcTemplate(server.dataSource());
  private static final DataSource south =
      new DriverManagerDataSource(server.url().replaceFirst("/[^/?]*[?]", "/south?"));
  private static final AtomicReference<DataSource> chosen = new AtomicReference<>();

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private Instance instance;
  private Leader leader;
  private TransactionTemplate transactions;
  private JdbcTemplate jdbc;

  interface Work {
    void run() throws Exception;
  }

  static class Leader {
    @LeaderOnly(fenced = true)
    public boolean work(Work work) throws Exception {
      work.run();
      return true;
    }
  }

  @Configuration
  @EnableAutoConfiguration
  @Import(Leader.class)
  static class WithJpa {}

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithoutFencedMethods {
    @Bean
    @Primary
    DataSource source() {
      return chosen.get();
    }

    @Bean
    @Primary
    JdbcTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }

    @Bean
    DataSource south() {
      return south;
    }

    @Bean
    JdbcTransactionManager catalogue() {
      return new JdbcTransactionManager(south());
    }
  }

  @Configuration
  @Import({WithoutFencedMethods.class, Leader.class})
  static class WithJdbc {}

  static class Reporter {

    @LeaderOnly(value = "reports", fenced = true)
    public boolean work(Work work) throws Exception {
      work.run();
      return true;
    }
  }

  @Configuration
  @Import({WithJdbc.class, Reporter.class})
  static class WithTwoElections {}

  @Scope("prototype")
  static class Prototype extends Leader {
    @LeaderOnly(unfenced = true)
    public void withoutFence() {}
  }

  @Configuration
  @Import({WithoutFencedMethods.class, Prototype.class})
  static class WithPrototype {}

  static final class Unwrappable extends DelegatingDataSource {
    Unwrappable(DataSource target) {
      super(target);
    }
  }

  @BeforeAll
  static void createTables() {
    database.execute("create database south");
    database.execute(
        "create table entry (id int); create schema north; create table north.entry (id int)");
    new JdbcTemplate(south).execute("create table entry (id int)");
  }

  @AfterEach
  void stop() {
    if (instance != null) {
      instance.close();
      database.execute("delete from entry; delete from north.entry; delete from primacy_fence");
    }
  }

  private void start(DataSource source) {
    chosen.set(source);
    start(WithJdbc.class);
  }

  private void start(Class<?> application) {
    instance =
        Instance.start(
            store,
            "n1",
            application,
            "spring.datasource.url=" + server.url(),
            "primacy.elections=payments"
                + (application == WithTwoElections.class ? ",reports" : ""),
            "primacy.election.timing.lease=2m");
    leader = instance.bean(Leader.class);
    transactions = new TransactionTemplate(instance.bean(PlatformTransactionManager.class));
    jdbc = new JdbcTemplate(instance.bean(DataSource.class));
    await("methods run")
        .ignoreException(NotLeadingException.class)
        .until(() -> leader.work(() -> {}));
  }

  /** As if this process were frozen: it still believes that it leads. */
  private static void replaceLeader() throws Exception {
    JdbcFence.of(server.dataSource(), "payments/payments")
        .withPatience(Duration.ofMillis(1))
        .enter(new FencingToken(1000), "n2");
  }

  private static int rows(String table) {
    return database.queryForList("table " + table).size();
  }

  private void inTransaction(Work work) {
    transactions.executeWithoutResult(status -> unchecked(work));
  }

  private static void unchecked(Work work) {
    try {
      work.run();
    } catch (Exception e) {
      throw e instanceof RuntimeException same ? same : new IllegalStateException(e);
    }
  }

  private void insert() {
    jdbc.update(INSERT);
  }

  private static void commitInsert(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    connection.createStatement().execute(INSERT);
    connection.commit();
  }

  private void assertStopped(Work work) {
    assertThatThrownBy(() -> leader.work(work)).isInstanceOf(NotLeadingException.class);
  }

  @Test
  void everyTransactionIsFencedAndThePoolStillWorks(CapturedOutput output) throws Exception {
    start(WithJpa.class);
    HikariDataSource pool = instance.bean(HikariDataSource.class);
    SessionFactory hibernate =
        instance.bean(EntityManagerFactory.class).unwrap(SessionFactory.class);
    Connection earlier = pool.getConnection();
    Map<String, Work> ways = new LinkedHashMap<>();
    ways.put("JPA", () -> inTransaction(this::insert));
    ways.put("an earlier connection", () -> commitInsert(earlier));
    ways.put(
        "a stateless session",
        () ->
            hibernate.inStatelessTransaction(
                own -> own.createNativeMutationQuery(INSERT).executeUpdate()));
    ways.put(
        "a manager that is no bean",
        () ->
            new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(status -> insert()));
    for (Work way : ways.values()) {
      leader.work(way);
    }
    assertThat(output).doesNotContain("fenced = true");

    replaceLeader();
    ways.forEach((name, way) ->
        assertThatThrownBy(() -> leader.work(way), name)
            .as(name)
            .isInstanceOf(NotLeadingException.class));
    assertThat(rows("entry")).isEqualTo(ways.size());

    var active = instance.bean(MeterRegistry.class).get("jdbc.connections.active").gauge();
    assertThat(active.value()).isEqualTo(1);
    pool.evictConnection(earlier);
    assertThat(active.value()).isZero();
  }

  @Test
  void theConnectionsOfABeanThatIsNoSingletonAreFenced() throws Exception {
    chosen.set(server.dataSource());
    start(WithPrototype.class);
    replaceLeader();

    try (Connection own = instance.bean(DataSource.class).getConnection()) {
      assertStopped(() -> commitInsert(own));
    }
    assertThat(rows("entry")).isZero();
  }

  @Test
  void springBootsPoolMetricsSeeThePoolBehindTheProxy() throws Exception {
    start(WithJpa.class);
    DataSource pool = instance.bean(DataSource.class);
    assertThat(pool).isInstanceOf(DataSourceProxy.Fenced.class);
    MeterRegistry meters = instance.bean(MeterRegistry.class);
    try (Connection borrowed = pool.getConnection()) {
      assertThat(borrowed.isClosed()).isFalse();
      assertThat(meters.get("jdbc.connections.active").gauge().value()).isEqualTo(1);
      assertThat(meters.get("jdbc.connections.idle").gauge().value()).isNotNaN();
      assertThat(meters.get("jdbc.connections.max").gauge().value()).isEqualTo(10);
      assertThat(meters.get("hikaricp.connections.max").gauge().value()).isEqualTo(10);
      assertThat(meters.get("hikaricp.connections.acquire").timer().count()).isPositive();
    }
  }

  @Test
  void autocommitWorksAndEndsWithTheLease(CapturedOutput output) throws Exception {
    start(server.dataSource());
    insert();
    leader.work(() -> jdbc.execute("vacuum entry"));
    leader.work(this::insert);
    leader.work(this::insert);
    assertThat(output).doesNotContain("fenced = true");

    assertStopped(() -> {
      store.loseLeadershipNow("n1");
      // Code that retries or skips after an SQL error must not carry on.
      assertThatThrownBy(this::insert).isInstanceOf(NotLeadingException.class);
    });
    assertThat(rows("entry")).isEqualTo(3);
  }

  @Test
  void aWriteAfterTheCommitIsFenced() {
    start(server.dataSource());
    TransactionSynchronization late =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            unchecked(FencedConnectionsTest::replaceLeader);
            insert();
          }
        };
    assertStopped(
        () -> inTransaction(() -> TransactionSynchronizationManager.registerSynchronization(late)));
    assertThat(rows("entry")).isZero();
  }

  @Test
  void anEnclosingTransactionIsGuarded() {
    start(server.dataSource());
    assertThatThrownBy(() ->
            inTransaction(() -> {
              // Code that holds the data source itself takes part in the same transaction.
              new JdbcTemplate(chosen.get()).update(INSERT);
              leader.work(() -> {});
              replaceLeader();
            }))
        .hasCauseInstanceOf(SQLException.class);
    assertStopped(() -> inTransaction(this::insert));
    // Spring commits what a callback writes after the end of a transaction when it resets the
    // connection.
    List<Throwable> refusals = new ArrayList<>();
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            refusals.add(catchThrowable(() -> leader.work(FencedConnectionsTest.this::insert)));
          }
        };
    inTransaction(() -> TransactionSynchronizationManager.registerSynchronization(callback));
    assertThat(refusals).singleElement().isInstanceOf(NotLeadingException.class);
    assertThat(rows("entry")).isZero();
  }

  @Test
  void theFenceOfAMethodCoversTheMethodsThatItCallsAndWhatFollowsThem() throws Exception {
    chosen.set(server.dataSource());
    start(WithTwoElections.class);
    Reporter reporter = instance.bean(Reporter.class);
    Work write = () -> inTransaction(this::insert);
    await("reports run")
        .ignoreException(NotLeadingException.class)
        .until(() -> reporter.work(() -> {}));

    replaceLeader();

    assertStopped(() -> reporter.work(write));
    assertStopped(() -> {
      reporter.work(() -> {});
      FenceScope.runOutside(() -> {});
      inTransaction(() -> fail("A former leader must not even begin its work."));
    });
    assertThat(rows("entry")).isZero();
  }

  @Test
  void aMethodOfAnEndedLeadershipBeginsNoTransaction() throws Exception {
    start(server.dataSource());
    Callable<Object> body = () -> transactions.execute(status -> fail("It has begun."));
    long token = instance.awaitLeadership().token().value();
    ManualLeadership ended = new ManualLeadership("payments", token + 1);
    var fence =
        Fields.get(
            instance.bean(PrimacyLifecycle.class), "fencedTransactions", FencedTransactions.class);
    assertThatThrownBy(() -> fence.call(Work.class.getMethod("run"), true, ended, body))
        .as("with the entry of another leadership")
        .isInstanceOf(NotLeadingException.class);

    ended.expire();
    Leadership held = new ManualLeadership("reports", 1);
    Callable<Object> nested =
        () -> new FenceScope(held, null, true, () -> false, warning -> {}).call(body);
    assertThatThrownBy(
            () -> new FenceScope(ended, null, true, () -> false, warning -> {}).call(nested))
        .as("inside a method of another election, in a database without a fence")
        .isInstanceOf(NotLeadingException.class);
  }

  @Test
  void aSecondDatabaseCanBeRead(CapturedOutput output) throws Exception {
    start(server.dataSource());
    var manager = instance.context().getBean("catalogue", JdbcTransactionManager.class);
    JdbcTemplate second = new JdbcTemplate(manager.getDataSource());
    TransactionTemplate catalogue = new TransactionTemplate(manager);
    Work read = () -> catalogue.execute(status -> second.queryForList("table entry"));
    assertThatThrownBy(() -> leader.work(read))
        .hasMessageContaining("Make the transaction read-only");

    catalogue.setReadOnly(true);
    leader.work(read);
    leader.work(() -> inTransaction(read));
    catalogue.executeWithoutResult(
        status -> unchecked(() -> leader.work(() -> inTransaction(this::insert))));
    assertThat(output).doesNotContain("fenced = true");

    try (Connection own = manager.getDataSource().getConnection()) {
      leader.work(() -> commitInsert(own));
    }
    assertThat(second.update("delete from entry")).isEqualTo(1);
    assertThat(output).contains("ran a transaction that is not fenced");
  }

  /* The guard is deferred if the data source may route, so it would not notice the mistake. */
  @Test
  void noMethodRunsInATransactionOfASecondDatabase() {
    start(new DelegatingDataSource(server.dataSource()));
    var manager = instance.context().getBean("catalogue", JdbcTransactionManager.class);
    Work work =
        () -> {
          jdbc.queryForList("table entry"); // Binds a connection in autocommit mode to the thread.
          leader.work(() -> fail("Its writes to the second database would not be fenced."));
        };

    assertThatThrownBy(
            () -> new TransactionTemplate(manager).executeWithoutResult(status -> unchecked(work)))
        .hasMessageContaining("does not use the database of the fence");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLazyRouteIsFollowed(boolean isBehindUnwrappable) throws Exception {
    AtomicReference<String> tenant = new AtomicReference<>();
    var routes =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return tenant.getAndSet(null);
          }
        };
    routes.setDefaultTargetDataSource(server.dataSource());
    routes.setTargetDataSources(
        Map.of(
            "south",
            south,
            "north",
            new DriverManagerDataSource(server.url() + "&currentSchema=north")));
    routes.afterPropertiesSet();
    if (isBehindUnwrappable) {
      // The lazy proxy then hides the fenced connection until it connects.
      chosen.set(
          new Unwrappable(
              new LazyConnectionDataSourceProxy(
                  (DataSource) DataSourceProxy.of(routes, () -> true))));
      start(WithJdbc.class);
    } else {
      start(new LazyConnectionDataSourceProxy(routes));
    }

    leader.work(insertFor(tenant, "north"));
    assertThatThrownBy(() -> leader.work(insertFor(tenant, "south")))
        .hasStackTraceContaining("A fence protects one database");
    replaceLeader();
    assertStopped(insertFor(tenant, "north"));
    TransactionTemplate savepoint = new TransactionTemplate(transactions.getTransactionManager());
    savepoint.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    assertStopped(() ->
        inTransaction(() -> {
          insertFor(tenant, "north").run();
          savepoint.executeWithoutResult(status -> {});
        }));

    assertThat(rows("north.entry")).isEqualTo(1);
    assertThat(rows("entry")).isZero();
    assertThat(new JdbcTemplate(south).queryForList("table entry")).isEmpty();
  }

  private Work insertFor(AtomicReference<String> tenant, String name) {
    return () ->
        inTransaction(() -> {
          tenant.set(name);
          insert();
        });
  }

  @Test
  void aCommitWhoseAnswerWasLostIsNotReportedAsStopped(CapturedOutput output) {
    AtomicBoolean losesAnswer = new AtomicBoolean();
    start(
        new DelegatingDataSource(server.dataSource()) {
          @Override
          public Connection getConnection() throws SQLException {
            Connection real = super.getConnection();
            return losesAnswer.getAndSet(false) ? losingAnswer(real) : real;
          }
        });
    losesAnswer.set(true);

    assertThatThrownBy(() -> leader.work(() -> inTransaction(this::insert)))
        .isInstanceOf(NotLeadingException.class)
        .hasMessageNotContaining("stopped");
    assertThat(rows("entry")).isEqualTo(1);
    assertThat(output).contains("may have succeeded").doesNotContain("The fence stopped");
  }

  private static Connection losingAnswer(Connection real) {
    return (Connection)
        Proxy.newProxyInstance(
            Leader.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              Object result = AopUtils.invokeJoinpointUsingReflection(real, method, arguments);
              if (method.getName().equals("commit")) {
                real.close();
                replaceLeader();
                throw new SQLException("The connection was reset.", "08006");
              }
              return result;
            });
  }

  @Test
  void anApplicationWithoutFencedMethodsKeepsItsDataSource(CapturedOutput output) {
    chosen.set(server.dataSource());
    try (Instance plain = Instance.start(store, "n1", WithoutFencedMethods.class)) {
      assertThat(plain.bean(DataSource.class)).isSameAs(chosen.get());
    }
    assertThat(output).doesNotContain("fenced = true");
  }
}
