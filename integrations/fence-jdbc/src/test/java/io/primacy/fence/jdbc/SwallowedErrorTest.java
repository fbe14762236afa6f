package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.execute;
import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.postgres.PostgresServer;
import io.primacy.testing.LogCapture;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** PostgreSQL answers the commit of a failed transaction with a rollback, and no error. */
@Tag("service")
class SwallowedErrorTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, FenceEntry.class);
  private Ledger ledger;

  @BeforeEach
  void empty() throws SQLException {
    ledger = Ledger.on(server);
  }

  private static String writeAndSwallow(Connection connection) throws SQLException {
    Ledger.write(connection, token(1), "a");
    assertThatThrownBy(() -> execute(connection, "select 1 / 0")).hasMessageContaining("zero");
    return "done";
  }

  @Test
  void transactReturnsAndWarnsEverMoreRarely() throws Exception {
    FenceEntry entry = ledger.fence().enter(token(1), "n1");
    for (int i = 0; i < 25; i++) {
      assertThat(entry.transact(SwallowedErrorTest::writeAndSwallow)).isEqualTo("done");
    }
    assertThat(ledger.lines()).isEmpty();
    assertThat(log.messages())
        .hasSize(2)
        .allMatch(text -> text.contains("rolls back") && text.contains("savepoint"));
  }

  @Test
  void theWarningNeedsNoAccessToTheDriver() throws Exception {
    JdbcFence.of(Pool.hidingTheDriver(server.dataSource()), Ledger.ELECTION)
        .enter(token(1), "n1")
        .transact(SwallowedErrorTest::writeAndSwallow);
    assertThat(log.messages()).hasSize(1);
  }

  @Test
  void workThatReturnsToASavepointCommitsWithoutAWarning() throws Exception {
    ledger
        .fence()
        .enter(token(1), "n1")
        .transact(connection -> {
          Ledger.write(connection, token(1), "a");
          execute(connection, "savepoint a");
          writeAndSwallow(connection);
          return execute(connection, "rollback to a");
        });
    assertThat(ledger.lines()).hasSize(1);
    assertThat(log.messages()).isEmpty();
  }
}
