package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.jdbc.internal.Backoff;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How often a node logs in while PostgreSQL refuses it. */
final class PauseTest {

  @Test
  void aWrongPasswordIsNotTriedOftenBecauseThatCanLockAnAccount() {
    assertEquals(10, pauseSeconds("28P01"));
    assertEquals(0, pauseSeconds("08006"));
  }

  private static long pauseSeconds(String state) {
    return new Backoff(PostgresProblems::isWrongLogin)
        .begin(new SQLException("", state), true, 0)
        .toSeconds();
  }

  @Test
  @Tag("service")
  void anIdleNodeLogsInLessThanOnceASecondAndWorksWhenTheDatabaseAcceptsItAgain() throws Exception {
    try (PostgresServer server = serverThatRefusesLogins();
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server), "user", "shop")) {
      readFor(backend, Duration.ofSeconds(5));
      long before = refusals(server);
      readFor(backend, Duration.ofSeconds(10));
      long logins = refusals(server) - before;
      assertThat(logins).as(logins + " logins in 10 s").isGreaterThan(0).isLessThanOrEqualTo(10);

      sql(server, "ALTER ROLE shop CONNECTION LIMIT -1");
      await("an answer").until(() -> Nodes.read(backend, "ledger").equals("nothing"));
    }
  }

  @Test
  @Tag("service")
  void aNodeWhoseLeaseIsValidTriesAgainAtOnce() throws Exception {
    try (PostgresServer server = serverThatRefusesLogins()) {
      sql(server, "ALTER ROLE shop CONNECTION LIMIT -1");
      try (ElectionBackend backend =
          Nodes.open("n1", Duration.ofMinutes(5), Nodes.url(server), "user", "shop")) {
        await("an answer").until(() -> Nodes.read(backend, "ledger").equals("nothing"));
        Nodes.committed(
            Nodes.get(backend.write(new RecordKey("sessions", "n1"), 0, new byte[] {'x'})));
        sql(server, "ALTER ROLE shop CONNECTION LIMIT 0");
        sql(
            server,
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'");
        // With growing pauses, two connections are refused at most 26 times in that time.
        await("40 logins")
            .until(() -> {
              Nodes.read(backend, "ledger");
              return refusals(server) >= 40;
            });
      }
    }
  }

  private static PostgresServer serverThatRefusesLogins() throws Exception {
    PostgresServer server = PostgresServer.start();
    sql(server, "CREATE ROLE shop LOGIN CONNECTION LIMIT 0");
    sql(server, "CREATE SCHEMA primacy AUTHORIZATION shop");
    return server;
  }

  /* As a node does that has no session. */
  private static void readFor(ElectionBackend backend, Duration time) throws Exception {
    long end = System.nanoTime() + time.toNanos();
    while (end - System.nanoTime() > 0) {
      Nodes.read(backend, "ledger");
    }
  }

  private static long refusals(PostgresServer server) throws Exception {
    try (Stream<String> lines = Files.lines(server.log())) {
      return lines.filter(line -> line.contains("too many connections for role")).count();
    }
  }
}
