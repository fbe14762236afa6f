package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A new leader terminates connections before it commits its entry, so their owners notice the loss
 * while the table still shows their own token. Triggers make that moment last a second or two.
 */
@Timeout(300)
@Tag("service")
class EndedTransactionTest {

  private static final Duration IMPATIENT = Duration.ofMillis(100);
  private static final String SLEEP = "select sleep(200)";
  private static final String SLOW_TRIGGER =
      "create trigger slowly after update on primacy_fence for each row do sleep(2)";

  @Test
  void transactNamesTheLeaderThatIsStillEnteringOnPostgres() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      Ledger ledger = Ledger.on(server);
      FenceEntry first = ledger.fence().enter(token(41), "n1");
      ledger.run(
          "create function slowly() returns trigger language plpgsql"
              + " as 'begin perform pg_sleep(1); return null; end'");
      ledger.run(
          "create constraint trigger slowly after update on primacy_fence initially deferred"
              + " for each row execute procedure slowly()");
      requireStale(ledger, first, "select pg_sleep(200)");
    }
  }

  @Test
  void transactNamesTheLeaderThatIsStillEnteringOnMysql() throws Exception {
    try (MysqlServer server = MysqlServer.start()) {
      Ledger ledger = Ledger.on(server.url());
      FenceEntry first = ledger.fence().enter(token(41), "n1");
      new Ledger(MysqlServer.dataSource(server.administratorUrl())).run(SLOW_TRIGGER);
      requireStale(ledger, first, SLEEP);
    }
  }

  @Test
  void theStatementTimeoutOfMariaDbDoesNotShortenTheWait() throws Exception {
    try (MysqlServer server = MysqlServer.start()) {
      Ledger ledger = Ledger.on(server.url());
      FenceEntry first = ledger.fence().enter(token(41), "n1");
      Ledger administrator = new Ledger(MysqlServer.dataSource(server.administratorUrl()));
      administrator.run(SLOW_TRIGGER);
      // Only MariaDB executes these comments. MySQL's timeout does not apply to the wait.
      administrator.run("set @unused = 0 /*M! , global max_statement_time = 0.5 */");
      requireStale(ledger, first, "/*M! set statement max_statement_time = 0 for */ " + SLEEP);
    }
  }

  private static void requireStale(Ledger ledger, FenceEntry first, String endless)
      throws Exception {
    CountDownLatch guarded = new CountDownLatch(1);
    CompletableFuture<Exception> ended =
        Ledger.later(() ->
            first.transact(connection -> {
              guarded.countDown();
              return execute(connection, endless);
            }));
    guarded.await();
    ledger.fence().withPatience(IMPATIENT).enter(token(42), "n2");
    assertThat(ended.get())
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("node n2 has entered with token 42");
  }

  @Test
  void aStrangerWhoPretendsToEnterOnlyDelaysTheError() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      Ledger ledger = Ledger.on(server);
      FenceEntry first = ledger.fence().enter(token(41), "n1");
      try (Connection stranger = ledger.open()) {
        execute(stranger, "select pg_advisory_lock(tableoid::int4, -lock_id) from primacy_fence");
        String terminate = "select pg_terminate_backend(pg_backend_pid())";
        assertThat(Ledger.later(() -> first.transact(each -> execute(each, terminate))).get())
            .isInstanceOf(SQLException.class)
            .hasNoSuppressedExceptions();
        try (Connection suspended = ledger.openGuarded(first)) {
          ledger.fence().withPatience(IMPATIENT).enter(token(42), "n2");
          assertThat(suspended.isValid(0)).isFalse();
        }
      }
    }
  }
}
