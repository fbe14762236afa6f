package io.primacy.election.service.health.internal;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.BlockedCommonPool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** On a real PostgreSQL. */
@Timeout(300)
@Tag("service")
class JdbcCheckTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void aDatabaseIsHealthyWhileItRunsTheStatement() {
    try (PostgresServer server = PostgresServer.start()) {
      BlockedCommonPool pool = new BlockedCommonPool(); // Only the server's fixture may need it.
      try (pool) {
        assertEquals(
            HealthCheck.Result.healthy("ran 'select 1'"), check(server, "select 1").check(LIMIT));
      }
      HealthCheck.Result missing = check(server, "select * from gone").check(LIMIT);
      assertFalse(missing.healthy());
      assertThat(missing.detail()).contains("relation \"gone\" does not exist");

      server.crash();
      assertFalse(check(server, "select 1").check(LIMIT).healthy());
      server.restart();
      assertTrue(check(server, "select 1").check(LIMIT).healthy());
    }
  }

  @Test
  void statementsThatHangCostNoThreads() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      Schedule schedule = new Schedule(Duration.ofMillis(50), Duration.ofMillis(50), 1, 1);
      NamedCheck hangs =
          new NamedCheck("hangs", Set.of(), schedule, check(server, "select pg_sleep(600)"));
      try (HealthMonitor health =
          new HealthMonitor(List.of(hangs), Environment.system(), new Heard())) {
        health.start();
        await().until(() -> health.checks().get(0).detail().startsWith("no answer within"));
        // The first timeout can come before the first statement has started the driver's timer.
        List<String> before =
            await()
                .until(JdbcCheckTest::threads, names -> names.toString().contains("SharedTimer"));

        TimeUnit.SECONDS.sleep(5); // About four statements and a hundred intervals.

        assertFalse(health.checks().get(0).healthy());
        List<String> grown = threads();
        assertThat(grown.size())
            .as(() -> before + " grew to " + grown)
            .isLessThanOrEqualTo(before.size() + 1);
      }
    }
  }

  private static JdbcCheck check(PostgresServer server, String query) {
    return new JdbcCheck(
        new JdbcAccess(server.url(), Optional.empty(), Optional.empty(), Map.of()), query);
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).sorted().toList();
  }
}
