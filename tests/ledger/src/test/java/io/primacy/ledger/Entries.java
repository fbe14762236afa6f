package io.primacy.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.fence.jdbc.JdbcFence;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** What a {@link WorkerPair} has booked, in PostgreSQL or MariaDB. */
final class Entries {

  /** For each worker, how many shards, nodes or leaders must book. */
  private static final Map<String, Integer> PARTS =
      Map.of(
          "component", 1, "contender", 1, "job", 1, "shards", 50, "locks", WorkerPair.NODES.size());

  /* The socket timeout, the pool's timeout and the longest back-off, with room for a busy machine. */
  private static final Duration RESUMES_WITHIN = Duration.ofMinutes(4);

  /* Each shard must book, and so must each node that takes locks. */
  private static final String FIRST_BOOKINGS =
      """
      select worker, count(*), max(earliest) from
        (select worker, min(at_millis) as earliest from entry where is_booking and at_millis > ?
         group by worker, shard, node) parts
      group by worker
      """;

  private final Supplier<DataSource> primary;

  /** Creates the fence's tables, and runs a script that creates the workers' table. */
  Entries(Supplier<DataSource> primary, String script) throws IOException, SQLException {
    this.primary = primary;
    ledger().execute(new ClassPathResource(script).getContentAsString(UTF_8));
    try (Connection connection = primary.get().getConnection()) {
      JdbcFence.migrate(connection);
    }
  }

  private JdbcTemplate ledger() {
    return new JdbcTemplate(primary.get());
  }

  /** Waits until every worker has booked again, and returns the workers that never did. */
  List<String> awaitBookings(Instant since) {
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
    Map<String, Double> booking = secondsUntilBooking(since);
    return PARTS.keySet().stream().filter(worker -> !booking.containsKey(worker)).sorted().toList();
  }

  /** For each worker whose parts have all booked, how long the last of them took. */
  Map<String, Double> secondsUntilBooking(Instant since) {
    Map<String, Double> seconds = new TreeMap<>();
    ledger()
        .query(
            FIRST_BOOKINGS,
            row -> {
              String worker = row.getString(1);
              if (row.getInt(2) >= PARTS.get(worker)) {
                seconds.put(worker, (row.getLong(3) - since.toEpochMilli()) / 1000.0);
              }
            },
            since.toEpochMilli());
    return seconds;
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
}
