package io.primacy.spring.internal.tx;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.LoggedRefusals;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.spring.internal.testing.SpringTest;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A method without attributes is fenced where that is possible, and just runs elsewhere. */
@Tag("service")
@ExtendWith(OutputCaptureExtension.class)
final class DefaultFenceTest {

  private static final String INSERT = "insert into entry values (1)";

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private static final JdbcTemplate database = new JdbcTemplate(server.dataSource());
  private static final DataSource south =
      new DriverManagerDataSource(server.url().replaceFirst("/[^/?]*[?]", "/south?"));
  private static final AtomicReference<DataSource> chosen = new AtomicReference<>();

  private static final AtomicReference<Runnable> jobBody = new AtomicReference<>();

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private Instance instance;
  private Leader leader;
  private JdbcTemplate jdbc;

  static class Leader {
    @LeaderOnly
    public boolean work(Runnable work) {
      work.run();
      return true;
    }

    @LeaderOnly
    public void job() {
      jobBody.get().run();
    }

    @LeaderOnly(unfenced = true)
    public boolean unfenced(Runnable work) {
      work.run();
      return true;
    }

    @LeaderOnly
    public Mono<Boolean> reactive(Runnable work) {
      work.run();
      return Mono.just(true);
    }
  }

  @EnableAutoConfiguration
  @Import(Leader.class)
  static class WithJpa {}

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Source {
    @Bean
    @Primary
    DataSource source() {
      return chosen.get();
    }
  }

  @Import(Source.class)
  static class Manager {
    @Bean
    @Primary
    JdbcTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  @Import({Manager.class, Leader.class})
  static class WithJdbc {}

  @Import({Source.class, Leader.class})
  static class WithoutManager {}

  @Import(WithoutManager.class)
  static class WithOtherManager {
    @Bean
    PlatformTransactionManager manager() {
      return new FencedTransactionsTest.OtherManager();
    }
  }

  @Import(WithoutManager.class)
  static class WithEqualManagers {
    @Bean
    JdbcTransactionManager first(DataSource source) {
      return new JdbcTransactionManager(source);
    }

    @Bean
    JdbcTransactionManager second(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  @Import(WithJdbc.class)
  static class WithSecondDatabase {
    @Bean
    DataSource south() {
      return south;
    }
  }

  @Import(Manager.class)
  static class WithHiddenClass {
    @Bean
    Object leader() {
      return new Leader();
    }
  }

  static class Undecided {
    @LeaderOnly(fenced = true, unfenced = true)
    public void work() {}
  }

  @Import({Manager.class, Undecided.class})
  static class WithBothAttributes {}

  @BeforeAll
  static void createTables() {
    database.execute("create database south");
    database.execute("create table entry (id int)");
    database.execute("create role clerk login");
    new JdbcTemplate(south).execute("create table entry (id int)");
  }

  @AfterEach
  void stop() {
    if (instance != null) {
      instance.close();
    }
    database.execute(
        "delete from entry;"
            + " drop table if exists primacy_fence, primacy_fence_slot, primacy_fence_version;"
            + " drop function if exists primacy_fence_revoke_slots");
  }

  private void launch(Class<?> application, DataSource source, String... settings) {
    chosen.set(source);
    instance = Instance.start(store, "n1", application, settings);
    leader = instance.bean(Leader.class);
    jdbc = new JdbcTemplate(instance.bean(DataSource.class));
  }

  private void start(Class<?> application, DataSource source, String... settings) {
    launch(application, source, settings);
    awaitWork();
  }

  private void awaitWork() {
    await("methods run")
        .ignoreExceptionsInstanceOf(NotLeadingException.class)
        .until(() -> leader.work(() -> {}));
  }

  private String refusal(Class<?> application, DataSource source) {
    return Instance.refusal(() -> launch(application, source));
  }

  /** As if this process were frozen: it still believes that it leads. */
  private static void replaceLeader() throws Exception {
    JdbcFence.of(server.dataSource(), "payments/payments")
        .withPatience(Duration.ofMillis(1))
        .enter(new FencingToken(1000), "n2");
  }

  private void insert() {
    jdbc.update(INSERT);
  }

  private void inTransaction(Runnable work) {
    new TransactionTemplate(instance.bean(PlatformTransactionManager.class))
        .executeWithoutResult(status -> work.run());
  }

  private void assertStopped(Runnable work) {
    assertThatThrownBy(() -> leader.work(work)).isInstanceOf(NotLeadingException.class);
  }

  private static int rows() {
    return database.queryForList("table entry").size();
  }

  private static boolean hasFenceTable() {
    return database.queryForObject(
        "select to_regclass('primacy_fence') is not null", Boolean.class);
  }

  @Test
  void aFormerLeaderWritesOnlyInMethodsThatAreNotFenced(CapturedOutput output) throws Exception {
    start(
        WithJpa.class,
        null,
        "spring.datasource.url=" + server.url(),
        "spring.datasource.hikari.maximum-pool-size=1");
    assertThat(instance.bean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(1);
    Runnable serializable =
        () ->
            inTransaction(() -> {
              jdbc.execute("set transaction isolation level serializable");
              insert();
            });
    leader.work(this::insert);
    leader.work(serializable);
    inTransaction(() -> leader.work(this::insert));
    assertThat(rows()).isEqualTo(3);

    replaceLeader();
    int before = output.length();
    assertStopped(this::insert);
    assertStopped(serializable);
    assertThatThrownBy(() ->
            inTransaction(() -> {
              leader.work(() -> {});
              insert(); // Like JPA's flush, this comes after the method has returned.
            }))
        .isInstanceOf(NotLeadingException.class);
    assertThat(rows()).isEqualTo(3);
    assertThat(output.toString().substring(before).lines())
        .singleElement()
        .asString()
        .contains("WARN");

    leader.unfenced(this::insert);
    leader.reactive(this::insert).block();
    assertThat(rows()).isEqualTo(5);
  }

  @Test
  void aWriteAfterTheLeaseLogsOneWarningThatASchedulerDoesNotRepeat(CapturedOutput output) {
    start(WithJdbc.class, server.dataSource());
    LoggedRefusals.runWithoutRepeating(() ->
        leader.work(() -> {
          store.loseLeadershipNow("n1");
          insert();
        }));
    assertThat(rows()).isZero();
    assertThat(output).containsOnlyOnce("The fence stopped a transaction");
    assertThatThrownBy(() ->
            LoggedRefusals.runWithoutRepeating(() -> {
              throw NotLeadingException.without("other");
            }))
        .isInstanceOf(NotLeadingException.class);
  }

  /** Like Druid, it declares the class of its connections. */
  static class PoolWithOwnConnections extends DelegatingDataSource {
    PoolWithOwnConnections() {
      super(server.dataSource());
    }

    @Override
    public PgConnection getConnection() throws SQLException {
      return (PgConnection) super.getConnection();
    }
  }

  @Test
  void aPoolWhoseConnectionsCannotBeWrappedFailsTheStart() {
    assertThat(refusal(WithJdbc.class, new PoolWithOwnConnections()))
        .contains("getConnection returns the class", "DelegatingDataSource");
  }

  enum LateWrite {
    AUTOCOMMIT,
    TRANSACTION,
    AFTER_A_FAILURE,
    WITH_ARGUMENTS
  }

  @ParameterizedTest
  @EnumSource
  void onlyAJobThatHoldsUpAHandoverWritesAfterTheDrainLimit(LateWrite write) {
    start(WithJdbc.class, server.dataSource(), "primacy.election.timing.drain-limit=200ms");
    Elections elections = instance.bean(Elections.class);
    ManagedElection managed = Internals.election(elections, "payments").orElseThrow();
    Runnable body =
        () -> {
          FencingToken token = elections.election("payments").leadership().orElseThrow().token();
          elections
              .election("payments")
              .withdraw()
              .exceptionally(_ -> null)
              .toCompletableFuture()
              .join();
          Thread.interrupted();
          if (write == LateWrite.AFTER_A_FAILURE) {
            managed.reportHealth(false);
            while (managed.holdsUpHandover(token)) {
              Thread.onSpinWait();
            }
          }
          if (write == LateWrite.TRANSACTION) {
            new TransactionTemplate(instance.bean(PlatformTransactionManager.class))
                .executeWithoutResult(_ -> insert());
          } else {
            insert();
          }
        };
    jobBody.set(body);

    assertThatThrownBy(write == LateWrite.WITH_ARGUMENTS ? () -> leader.work(body) : leader::job)
        .isInstanceOf(NotLeadingException.class);

    boolean isKept = write == LateWrite.AUTOCOMMIT || write == LateWrite.TRANSACTION;
    assertThat(database.queryForList("select id from entry")).hasSize(isKept ? 1 : 0);
  }

  static class Background {
    @Async
    @LeaderOnly
    public void work(Runnable work) {
      work.run();
    }
  }

  @EnableAsync
  @Import({WithJdbc.class, Background.class})
  static class WithAsync {
    @Bean
    Executor taskExecutor() {
      return Runnable::run;
    }
  }

  @Test
  void aRefusedAsyncMethodLogsOneWarning(CapturedOutput output) throws Exception {
    start(WithAsync.class, server.dataSource());
    replaceLeader();
    int before = output.length();
    instance.bean(Background.class).work(this::insert);
    assertThat(output.toString().substring(before).lines())
        .singleElement()
        .asString()
        .contains("WARN");
  }

  @Test
  void aBeanWhoseClassIsNotDeclaredIsFenced() throws Exception {
    start(WithHiddenClass.class, server.dataSource());
    replaceLeader();
    assertStopped(this::insert);
  }

  @Test
  void namesThatAreTooLongForTheFenceAreShortened() {
    start(WithJdbc.class, server.dataSource(), "spring.application.name=" + "a".repeat(100));
    leader.work(this::insert);
    assertThat(database.queryForList("table primacy_fence")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(classes = {WithoutManager.class, WithOtherManager.class, WithEqualManagers.class})
  void withoutADefaultManagerForADatabaseNothingIsFenced(Class<?> application) throws Exception {
    start(application, server.dataSource());
    leader.work(this::insert);
    assertThat(hasFenceTable()).isFalse();
    try (Connection connection = instance.bean(DataSource.class).getConnection()) {
      assertThat(connection).isNotInstanceOf(FencedConnection.class);
    }
  }

  @Test
  void anotherKindOfDatabaseKeepsItsDataSource() {
    start(WithJdbc.class, new DriverManagerDataSource("jdbc:h2:mem:"));
    assertThat(instance.bean(DataSource.class)).isSameAs(chosen.get());
    leader.work(() -> inTransaction(() -> jdbc.update("create table a (id int)")));
  }

  @Test
  void aSecondDatabaseIsLeftAlone(CapturedOutput output) throws Exception {
    start(WithSecondDatabase.class, server.dataSource());
    DataSource second = instance.context().getBean("south", DataSource.class);
    JdbcTemplate audit = new JdbcTemplate(second);
    TransactionTemplate other = new TransactionTemplate(new JdbcTransactionManager(second));
    other.executeWithoutResult(status -> leader.work(() -> audit.update(INSERT)));
    assertStopped(() -> {
      store.loseLeadershipNow("n1");
      audit.update(INSERT);
      other.executeWithoutResult(status -> audit.update(INSERT));
    });
    assertThat(audit.update("delete from entry")).isEqualTo(3);
    assertThat(output).doesNotContain("not fenced");
  }

  private static DataSource router(AtomicReference<String> tenant, boolean hasDefault) {
    var routes =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return tenant.get();
          }
        };
    if (hasDefault) {
      routes.setDefaultTargetDataSource(server.dataSource());
    }
    routes.setTargetDataSources(Map.of("south", south));
    routes.afterPropertiesSet();
    return routes;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRouterIsFencedInItsDefaultDatabase(boolean isLazy) throws Exception {
    AtomicReference<String> tenant = new AtomicReference<>();
    DataSource routes = router(tenant, true);
    start(WithJdbc.class, isLazy ? new LazyConnectionDataSourceProxy(routes) : routes);
    replaceLeader();
    assertStopped(() -> inTransaction(this::insert));
    tenant.set("south");
    leader.work(() -> inTransaction(this::insert));
    assertThat(jdbc.update("delete from entry")).isEqualTo(1);
    assertThat(rows()).isZero();
  }

  @Test
  void aRouterWithoutADefaultRunsUnfenced(CapturedOutput output) {
    AtomicReference<String> tenant = new AtomicReference<>();
    start(WithJdbc.class, router(tenant, false));
    tenant.set("south");
    leader.work(() -> inTransaction(this::insert));
    assertThat(jdbc.update("delete from entry")).isEqualTo(1);
    assertThat(output).contains("are not fenced", "has no default database");
  }

  @Test
  void anUnreachableDatabaseDelaysTheLeadershipButNotTheStart() throws Exception {
    AtomicBoolean isDown = new AtomicBoolean(true);
    launch(
        WithJdbc.class,
        new DelegatingDataSource(server.dataSource()) {
          @Override
          public Connection getConnection() throws SQLException {
            if (isDown.get()) {
              throw new SQLException("Connection refused", "08001");
            }
            return super.getConnection();
          }
        });
    assertStopped(this::insert);
    isDown.set(false);
    awaitWork();
    leader.work(this::insert);
    replaceLeader();
    assertStopped(this::insert);
    assertThat(rows()).isEqualTo(1);
  }

  @Test
  void aDatabaseThatHangsDoesNotBlockTheStart(CapturedOutput output) {
    CompletableFuture<Void> answers = new CompletableFuture<>();
    try {
      launch(
          WithJdbc.class,
          new DelegatingDataSource(server.dataSource()) {
            @Override
            public Connection getConnection() throws SQLException {
              answers.join();
              return super.getConnection();
            }
          });
    } finally {
      answers.complete(null);
    }
    assertThat(output).contains("does not lead until", "No connection within");
    awaitWork();
  }

  @Test
  void aReadOnlyPoolIsToldHowToOptOut(CapturedOutput output) throws Exception {
    try (Connection owner = server.dataSource().getConnection()) {
      JdbcFence.migrate(owner);
    }
    launch(WithJdbc.class, new DriverManagerDataSource(server.url() + "&readOnly=true"));
    assertThat(output).contains("does not lead until", "unfenced = true");
  }

  @Test
  void aReadOnlyDatabaseDoesNotFailTheStart(CapturedOutput output) {
    String url = server.url() + "&options=-c%20default_transaction_read_only=on";
    launch(WithJdbc.class, new DriverManagerDataSource(url));
    assertStopped(() -> {});
    assertThat(output).contains("does not lead until", "unfenced = true");
  }

  @Test
  void aMissingGrantFailsTheStartWithBothRemedies() throws Exception {
    DataSource clerk =
        new DriverManagerDataSource(server.url().replaceFirst("user=\\w+", "user=clerk"));
    assertThat(refusal(WithJdbc.class, clerk)).contains("Grant it CREATE", "unfenced = true");

    try (Connection owner = server.dataSource().getConnection()) {
      JdbcFence.migrate(owner);
    }
    database.execute("grant select on primacy_fence, primacy_fence_version to clerk");
    for (String permission : new String[] {"update", "insert"}) {
      assertThat(refusal(WithJdbc.class, clerk)).contains("INSERT and UPDATE", "unfenced = true");
      database.execute("grant " + permission + " on primacy_fence to clerk");
    }
    start(WithJdbc.class, clerk);
  }

  @Test
  void aPoolThatTheFenceCannotSeeIntoFailsTheStart() {
    assertThat(refusal(WithJdbc.class, new FencedConnectionsTest.Unwrappable(server.dataSource())))
        .contains(
            "cannot wrap the data source 'source'", "DelegatingDataSource", "unfenced = true");
    DataSource hiding =
        new DelegatingDataSource(server.dataSource()) {
          @Override
          public Connection getConnection() throws SQLException {
            Connection real = super.getConnection();
            return (Connection)
                Proxy.newProxyInstance(
                    Leader.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (proxy, method, arguments) ->
                        method.getName().equals("isWrapperFor")
                            ? false
                            : AopUtils.invokeJoinpointUsingReflection(real, method, arguments));
          }
        };
    assertThat(refusal(WithJdbc.class, hiding)).contains("cannot read the transaction state");
  }

  @Test
  void contradictoryAttributesFailTheStart() {
    assertThat(refusal(WithBothAttributes.class, server.dataSource())).contains("Remove one");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIsolatedTestIsNotFenced(boolean isIsolated) {
    chosen.set(server.dataSource());
    new ApplicationContextRunner()
        .withInitializer(context -> new SpringTest().customizeContext(context, null))
        .withUserConfiguration(WithJdbc.class)
        .withPropertyValues("primacy.test.isolated=" + isIsolated)
        .run(context -> {
          assertThat(context.getBean(PrimacyLifecycle.class).isRunning()).isTrue();
          assertThat(hasFenceTable()).isEqualTo(!isIsolated);
          assertThat(context.getBean(DataSource.class).equals(chosen.get())).isEqualTo(isIsolated);
        });
  }
}
