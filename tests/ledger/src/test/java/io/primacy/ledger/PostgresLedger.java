package io.primacy.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The database of a {@link WorkerPair} under Patroni, as its administrator sees it. */
final class PostgresLedger {

  /**
   * A part of the statements of the component, the contender, the job, the shards and the locks.
   */
  private static final List<String> STATEMENTS =
      List.of("entry (token)", "'contender'", "'job'", "flow", "'locks'");

  private final Patroni patroni;

  PostgresLedger(Patroni patroni) {
    this.patroni = patroni;
    admin().execute("create user payments");
    admin().execute("create database payments owner payments");
  }

  private JdbcTemplate admin() {
    return new JdbcTemplate(patroni.primary("postgres"));
  }

  DataSource source() {
    return patroni.primary("payments");
  }

  /** Waits until every worker is inside a statement. They stay there while the result is open. */
  Connection blockAllWorkers() throws SQLException {
    Connection blocker = source().getConnection();
    blocker.setAutoCommit(false);
    try (Statement statement = blocker.createStatement()) {
      statement.execute("lock table entry");
    }
    String waiting = "select query from pg_stat_activity where wait_event = 'relation'";
    Timeline.waitFor("every worker waits for a query")
        .until(
            () -> admin().queryForList(waiting, String.class).toString(),
            queries -> STATEMENTS.stream().allMatch(queries::contains));
    return blocker;
  }

  Path backUp(Path file) throws IOException {
    patroni.runClient("pg_dump", "--format=custom", "--file=" + file, "payments");
    return file;
  }

  /**
   * Replaces the database with a complete copy, so that no running worker sees a half-loaded dump.
   */
  void restore(Path backup) throws IOException {
    admin().execute("create database restored owner payments");
    patroni.runClient("pg_restore", "--dbname=restored", backup.toString());
    admin().execute("drop database payments with (force)");
    admin().execute("alter database restored rename to payments");
  }
}
