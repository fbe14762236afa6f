package io.primacy.ledger.workers;

import io.primacy.election.ShardLocks;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The SQL that the manual's shard worker leaves to the application. */
record Flows(DataSource database) {

  /**
   * @param id begins with the customer and a slash
   * @param token of the ownership that accepted the flow
   */
  record Flow(String id, long token) {
    List<ShardLocks.Key> coins() {
      return List.of(new ShardLocks.Key(id.substring(0, id.indexOf('/')), id));
    }
  }

  int store(Connection connection, String shard, Flow flow) {
    return on(connection)
        .update(
            "insert into entry (worker, shard, token, flow, is_booking) values ('shards', ?, ?, ?, false)",
            shard,
            flow.token(),
            flow.id());
  }

  List<Flow> unfinished(String shard) {
    return new JdbcTemplate(database)
        .query(
            "select flow, token from entry where shard = ? and not is_booking",
            (row, number) -> new Flow(row.getString(1), row.getLong(2)),
            shard);
  }

  int complete(Connection connection, Flow flow) {
    return on(connection)
        .update(
            "update entry set is_booking = true, at_millis = default where flow = ? and not is_booking",
            flow.id());
  }

  private static JdbcTemplate on(Connection connection) {
    return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
  }
}
