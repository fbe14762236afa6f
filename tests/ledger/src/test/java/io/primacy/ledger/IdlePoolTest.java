package io.primacy.ledger;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.ledger.workers.PoolSettings;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Processes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** A pool with the manual's settings for a list of servers, whose idle connections fall silent. */
@Tag("soak")
final class IdlePoolTest {

  @Test
  void theNextQueryGetsANewConnectionBeforeThePoolGivesUp() throws Exception {
    String printed = Manual.example(Manual.REPLICATED_DATABASE, "//db1,db2/");
    try (PostgresServer server = PostgresServer.start();
        HikariDataSource pool =
            PoolSettings.parse(printed.replace("db1,db2", "127.0.0.1:" + server.port()))
                .newPool()) {
      JdbcTemplate admin = new JdbcTemplate(server.dataSource());
      admin.execute("create user payments");
      admin.execute("create database payments owner payments");
      pool.getConnection().close();
      await("the pool is full").until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 10);
      long[] backends =
          admin
              .queryForList(
                  "select pid from pg_stat_activity where usename = 'payments'", Long.class)
              .stream()
              .mapToLong(Long::longValue)
              .toArray();
      Thread.sleep(1000); // HikariCP does not test a connection that was used in the last 500 ms.

      try {
        assertThat(Processes.trySignal("STOP", backends)).isTrue();
        long answering =
            new JdbcTemplate(pool).queryForObject("select pg_backend_pid()", Long.class);

        assertThat(backends).hasSize(10).doesNotContain(answering);
      } finally {
        Processes.trySignal("CONT", backends);
      }
    }
  }
}
