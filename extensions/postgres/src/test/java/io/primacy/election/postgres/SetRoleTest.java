package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.postgres.PostgresServer;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The login sets another role, from which PostgreSQL hides what the login's connections do. */
@Tag("service")
final class SetRoleTest {

  @AutoClose private final PostgresServer server = PostgresServer.start();

  @Test
  void aConnectionThatWaitsForItsClientIsRecognizedAndEnded() throws Exception {
    sql(server, "CREATE ROLE owner; CREATE ROLE rotated LOGIN NOINHERIT IN ROLE owner");
    sql(server, "ALTER ROLE rotated SET role = owner");
    ConnectionSource source = Nodes.source("n1", Nodes.url(server), "user", "rotated");
    try (PostgresConnection forgotten = source.open("requests");
        PostgresConnection next = source.open("requests");
        PostgresConnection changes = source.open("changes")) {
      await("no statement is running")
          .atMost(Duration.ofSeconds(30))
          .until(() -> changes.waitEventOf(forgotten).isEmpty());
      await("the forgotten connection has ended")
          .until(() -> !next.hasEarlierStatements(Duration.ZERO));

      assertThat(changes.user()).isEqualTo("owner");
      assertThat(next.user()).isEqualTo("owner");
    }
  }
}
