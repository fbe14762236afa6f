package io.primacy.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.fence.jdbc.JdbcFence;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The database of a {@link WorkerPair}, as its administrator sees it. */
final class Entries {

  /** For each worker, how many shards, nodes or leaders must book. */
  private static final Map<String, Integer> PARTS =
      Map.of(
          "component", 1, "contender", 1, "job", 1, "shards", 50, "locks", WorkerPair.NODES.size());

  /* The socket timeout, the pool's timeout and the longest back-off, with room for a busy machine. */
  private static final Duration RESUMES_WITHIN = Duration.ofMinutes(4);

  private final Patroni patroni;

  Entries(Patroni patroni) throws IOException, SQLException {
    this.patroni = patroni;
    admin().execute("create user payments");
    admin().execute("create database payments owner payments");
    ledger().execute(new ClassPathResource("entries.sql").getContentAsString(UTF_8));
    try (Connection connection = source().getConnection()) {
      JdbcFence.migrate(connection);
    }
  }

  private JdbcTemplate admin() {
    return new JdbcTemplate(patroni.primary("postgres"));
  }

  private DataSource source() {
    return patroni.primary("payments");
  }

  private JdbcTemplate ledger() {
    return new JdbcTemplate(source());
  }

  /** Waits until every worker is inside a statement. They stay there while the result is open. */
  Connection blockAllWorkers() throws SQLException {
    Connection blocker = source().getConnection();
    blocker.setAutoCommit(false);
    try (Statement statement = blocker.createStatement()) {
      statement.execute("lock table entry");
    }
    String waiting =
        "select split_part(application_name, '/', 1) from pg_stat_activity where wait_event = 'relation'";
    Timeline.waitFor("every worker waits for a query")
        .until(() -> admin().queryForList(waiting, String.class).containsAll(PARTS.keySet()));
    return blocker;
  }

  Path backUp(Path file) throws IOException {
    patroni.runClient("pg_dump", "--format=custom", "--file=" + file, "payments");
    return file;
  }

  /** Replaces the database while the workers keep running. */
  void restore(Path backup) throws IOException {
    admin().execute("create database restored owner payments");
    patroni.runClient("pg_restore", "--dbname=restored", backup.toString());
    admin().execute("drop database payments with (force)");
    admin().execute("alter database restored rename to payments");
  }

  /** Waits until every worker has booked again, and returns the workers that never did. */
  List<String> awaitBookings() {
    Instant since = Instant.now();
    try {
      return Timeline.waitFor("every worker books")
          .pollInterval(Duration.ofSeconds(1))
          .atMost(RESUMES_WITHIN)
          .until(() -> idleWorkers(since), List::isEmpty);
    } catch (ConditionTimeoutException someNeverDid) {
      return idleWorkers(since);
    }
  }

  private List<String> idleWorkers(Instant since) {
    List<String> booking =
        ledger()
            .queryForList(
                "select worker from booking where at > ? group by worker, part",
                String.class,
                Timestamp.from(since));
    return PARTS.keySet().stream()
        .filter(worker -> Collections.frequency(booking, worker) < PARTS.get(worker))
        .sorted()
        .toList();
  }

  /** The writes that followed one with a higher token. */
  List<String> lateWrites() {
    return ledger()
        .queryForList(
            """
            select concat_ws(' ', worker, shard, token, 'after', highest) from
              (select *, max(token) over (partition by worker, shard order by position) highest from entry) e
            where token < highest
            """,
            String.class);
  }

  /** For each worker, the longest time for which one of its parts booked nothing. */
  List<String> longestPauses(Instant since) {
    Timestamp start = Timestamp.from(since);
    return ledger()
        .queryForList(
            """
            select worker || ' ' || round(extract(epoch from max(pause))) || ' s' from
              (select worker, at - coalesce(lag(at) over (partition by worker, part order by at), ?) pause
               from booking where at > ?) b
            group by worker order by worker
            """,
            String.class,
            start,
            start);
  }
}
