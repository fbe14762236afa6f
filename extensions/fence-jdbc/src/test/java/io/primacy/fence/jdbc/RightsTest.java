package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the rights that the documentation lists, with a role that has no others. */
@Timeout(300)
@Tag("service")
class RightsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();
  private Ledger owner;
  private Ledger application;

  @BeforeEach
  void createRole() throws SQLException {
    owner = Ledger.on(server);
    owner.run("create role application login");
    owner.run("grant insert on line to application; grant usage on line_id_seq to application");
    application = Ledger.as(server, "application");
  }

  @AfterEach
  void dropRole() throws SQLException {
    owner.run("drop owned by application; drop role application");
  }

  @Test
  void theListedRightsSufficeIfTheApplicationCreatesTheTables() throws Exception {
    owner.run("drop table primacy_fence, primacy_fence_version, primacy_fence_slot");
    owner.run("drop function primacy_fence_revoke_slots");
    assertEquals(
        "The database role cannot create or read the tables of the fence: ERROR: permission denied for"
            + " schema public. Grant it CREATE on the schema, or let the owner apply"
            + " V1__primacy_fence.sql and grant SELECT, INSERT and UPDATE on primacy_fence and SELECT"
            + " on primacy_fence_version.",
        assertThrows(SQLException.class, this::migrate).getMessage());
    owner.run("grant create on schema public to application");
    migrate();
    leadAndReplace();
    application.await("select from primacy_fence_slot");
  }

  @Test
  void theListedRightsSufficeIfTheOwnerCreatesTheTables() throws Exception {
    assertEquals("42501", assertThrows(SQLException.class, this::migrate).getSQLState());
    owner.run("grant select on primacy_fence_version to application");
    owner.run("grant select, insert, update on primacy_fence to application");
    migrate();
    leadAndReplace();
  }

  /* PostgreSQL lets a role end its own sessions, but not those of the logins that belong to it. */
  @Test
  void aLoginThatSetsAnotherRoleCanEndItsSuspendedTransactions() throws Exception {
    owner.run("grant select, insert, update on primacy_fence, primacy_fence_slot to application");
    owner.run("create role rotated login noinherit in role application");
    owner.run("alter role rotated set role = application");
    application = Ledger.as(server, "rotated");
    leadAndReplace();
  }

  private void migrate() throws SQLException {
    try (Connection connection = application.open()) {
      assertEquals(1, JdbcFence.migrate(connection));
    }
  }

  /* Both ways to write, and the end of a suspended transaction. */
  private void leadAndReplace() throws Exception {
    FenceEntry first = application.fence().enter(token(41), "n1");
    try (Connection connection = application.open();
        Connection suspended = application.open()) {
      connection
          .createStatement()
          .execute("set idle_in_transaction_session_timeout = '60s'"); // Required by commit().
      Ledger.write(connection, token(41), "one");
      first.commit(connection);
      first.guard(suspended);
      Ledger.write(suspended, token(41), "late");
      application.fence().withPatience(Duration.ofMillis(100)).enter(token(42), "n2");
      assertThrows(SQLException.class, suspended::commit);
    }
    assertEquals(List.of("41 one"), owner.lines());
  }
}
