package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests timeouts of the application that are shorter than the patience of the fence. */
@Timeout(300)
@Tag("service")
class TimeoutsTest {

  private static final Duration PATIENCE = Duration.ofMillis(1500);

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "&options=-c%20statement_timeout=1s",
        "&options=-c%20transaction_timeout=1s",
        "&options=-c%20idle_in_transaction_session_timeout=1s",
        "&options=-c%20lock_timeout=1s",
        "&queryTimeout=1"
      })
  void aSuspendedTransactionIsEnded(String setting) throws Exception {
    FenceEntry first = ledger.fence().enter(token(41), "n1");
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url() + setting);
    try (Connection suspended = server.dataSource().getConnection()) {
      assumeTrue(
          !setting.contains("transaction_timeout")
              || suspended.getMetaData().getDatabaseMajorVersion() >= 17,
          "transaction_timeout exists since PostgreSQL 17");
      suspended.setAutoCommit(false);
      first.guard(suspended);
      Ledger.write(suspended, token(41), "late");
      FenceEntry second =
          JdbcFence.of(source, Ledger.ELECTION).withPatience(PATIENCE).enter(token(42), "n2");
      assertThrows(SQLException.class, suspended::commit);
      assertEquals("entered", second.transact(connection -> "entered"));
    }
    assertEquals(List.of(), ledger.lines());
  }
}
