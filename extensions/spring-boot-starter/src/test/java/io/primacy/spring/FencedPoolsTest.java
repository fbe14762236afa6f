package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/** Adding a fenced method does not restrict how an application can use its connection pool. */
@Tag("service")
@ExtendWith(OutputCaptureExtension.class)
final class FencedPoolsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private static final JdbcTemplate database = new JdbcTemplate(server.dataSource());
  private static final RefreshScope scope = new RefreshScope();

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  static class Leader {
    @LeaderOnly(fenced = true)
    boolean work(Executable work) {
      ScriptedApplication.run(work);
      return true;
    }
  }

  /** Behaves like Spring Cloud's, which is released apart from the versions of Spring Boot. */
  private static final class RefreshScope extends SimpleThreadScope {
    private final Map<String, Object> beans = new ConcurrentHashMap<>();
    private volatile Runnable destroy = () -> {};

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
      return beans.computeIfAbsent(name, same -> factory.getObject());
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
      destroy = callback;
    }

    void refresh() {
      destroy.run();
      beans.clear();
    }
  }

  static class Refreshable {
    @Bean
    static CustomScopeConfigurer scopes() {
      CustomScopeConfigurer scopes = new CustomScopeConfigurer();
      scopes.addScope("refresh", scope);
      return scopes;
    }

    static HikariDataSource pool() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(server.url());
      return pool;
    }
  }

  @Import(Leader.class)
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithJdbc {
    @Bean
    JdbcTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  @Import({WithJdbc.class, Refreshable.class})
  static class RefreshedJdbc {
    @Bean
    @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    DataSource source() {
      return Refreshable.pool();
    }
  }

  @Import(RefreshedJdbc.class)
  static class RefreshedBehindADelegate {
    @Bean
    @Primary
    DataSource stable(@Qualifier("source") DataSource source) {
      return new DelegatingDataSource(source);
    }
  }

  @EnableAutoConfiguration
  @Import({Leader.class, Refreshable.class})
  static class RefreshedJpa {
    @Bean
    @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    HikariDataSource source() {
      return Refreshable.pool();
    }
  }

  @Import(WithJdbc.class)
  static class WithTomcatsPool {
    @Bean
    DataSource source() {
      var pool = new org.apache.tomcat.jdbc.pool.DataSource();
      pool.setDriverClassName("org.postgresql.Driver");
      pool.setUrl(server.url());
      pool.setInitialSize(1);
      return pool;
    }
  }

  private interface WayToTheDriver {
    Object from(Connection pooled) throws SQLException;
  }

  @BeforeAll
  static void createTable() {
    database.execute("create table entry (id int)");
  }

  @AfterEach
  void clear() {
    scope.refresh();
    database.execute("delete from entry; delete from primacy_fence");
  }

  private Instance start(Class<?> application) {
    Instance instance =
        Instance.start(store, "n1", application, "primacy.election.timing.lease=2m");
    await("methods run")
        .ignoreException(NotLeadingException.class)
        .until(() -> instance.bean(Leader.class).work(() -> {}));
    return instance;
  }

  /** Runs the writes after another node has entered the fence, unnoticed by this one. */
  private static void assertFenced(Leader leader, List<Executable> writes) throws Exception {
    JdbcFence.of(server.dataSource(), "payments/payments").enter(new FencingToken(1000), "n2");
    for (Executable write : writes) {
      assertThatThrownBy(() -> leader.work(write)).isInstanceOf(NotLeadingException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {RefreshedJdbc.class, RefreshedJpa.class})
  void aPoolWhoseRefreshWouldSplitTransactionsIsRefused(Class<?> application) {
    assertThat(Instance.refusal(() -> start(application).close()))
        .contains("scoped data source", "@Primary DelegatingDataSource");
  }

  @Test
  void behindADelegateARefreshedPoolWorksAndIsFenced(CapturedOutput output) throws Exception {
    try (Instance instance = start(RefreshedBehindADelegate.class)) {
      Leader leader = instance.bean(Leader.class);
      LockGuard guard = instance.bean(LockGuard.class);
      var transactions = new TransactionTemplate(instance.bean(PlatformTransactionManager.class));
      JdbcTemplate jdbc = new JdbcTemplate(instance.bean(DataSource.class));
      Executable insert =
          () -> transactions.execute(status -> jdbc.update("insert into entry values (1)"));
      leader.work(insert);

      scope.refresh();
      leader.work(insert);
      try (HeldLock lock =
          instance
              .bean(Elections.class)
              .locks("accounts")
              .tryLock(Set.of("account"), "test", Duration.ofMinutes(1))
              .orElseThrow()) {
        transactions.executeWithoutResult(status -> guard.guard(lock));
      }

      scope.refresh();
      instance.context().stop();
      instance.context().start();
      await("the next leadership")
          .ignoreException(NotLeadingException.class)
          .until(() -> leader.work(insert));

      assertFenced(leader, List.of(insert));
      assertThat(database.queryForList("table entry")).hasSize(3);
      assertThat(output).doesNotContain("fenced = true");
    }
  }

  @Test
  void behindADelegateARefreshSplitsNoTransaction() throws Exception {
    try (Instance instance = start(RefreshedBehindADelegate.class)) {
      Leader leader = instance.bean(Leader.class);
      var transactions = new TransactionTemplate(instance.bean(PlatformTransactionManager.class));
      JdbcTemplate jdbc = new JdbcTemplate(instance.bean(DataSource.class));
      Executable transfer =
          () ->
              transactions.executeWithoutResult(status -> {
                jdbc.update("insert into entry values (-1)");
                scope.refresh();
                jdbc.update("insert into entry values (1)");
              });

      assertThatThrownBy(() -> leader.work(transfer))
          .isInstanceOfAny(DataAccessException.class, TransactionException.class);

      assertFenced(leader, List.of(transfer));
      assertThat(database.queryForList("table entry")).isEmpty();
    }
  }

  @Test
  void theDriversConnectionCanBeReachedAndItsWorkIsFenced() throws Exception {
    List<WayToTheDriver> ways =
        List.of(
            pooled -> pooled.unwrap(PgConnection.class),
            pooled -> pooled.getMetaData().getConnection(),
            pooled -> pooled.createStatement().getConnection(),
            pooled -> pooled.prepareStatement("select 1").getConnection(),
            pooled -> ((PooledConnection) pooled).getConnection());
    try (Instance instance = start(WithTomcatsPool.class)) {
      Leader leader = instance.bean(Leader.class);
      DataSource pool = instance.bean(DataSource.class);
      List<Executable> copies =
          ways.stream().<Executable>map(way -> () -> copy(pool, way)).toList();

      copies.forEach(ScriptedApplication::run);
      copies.forEach(leader::work);
      assertFenced(leader, copies);

      assertThat(database.queryForList("table entry")).hasSize(2 * ways.size());
    }
  }

  private static void copy(DataSource pool, WayToTheDriver way) throws Exception {
    try (Connection pooled = pool.getConnection()) {
      pooled.setAutoCommit(false);
      PgConnection driver = (PgConnection) way.from(pooled);
      driver.getCopyAPI().copyIn("copy entry from stdin", new StringReader("1\n"));
      pooled.commit();
    }
  }
}
