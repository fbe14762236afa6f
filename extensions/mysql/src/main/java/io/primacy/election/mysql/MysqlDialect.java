package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.Dialect;
import io.primacy.election.jdbc.internal.FailoverAdvice;
import io.primacy.election.jdbc.internal.HistorySql;
import io.primacy.election.jdbc.internal.Primary;
import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The SQL and the error codes of MySQL and MariaDB. */
record MysqlDialect(
    BackendContext context,
    MysqlDurability durability,
    Supplier<Primary<MysqlConnection>> newPrimaryFinder)
    implements Dialect<MysqlConnection> {

  @Override
  public RecordSql records(MysqlConnection database) throws SQLException {
    // A commit from this node's previous connection can still be running on the server.
    if (database.hasEarlierStatements()) {
      throw new BackendException(
          "MySQL has not finished an earlier write. It is probably waiting for a replica:"
              + " check SHOW PROCESSLIST.");
    }
    return new MysqlRecordSql(database, this::warnings, context.environment().nonce());
  }

  private List<String> warnings(MysqlConnection database) throws SQLException {
    Primary<MysqlConnection> primary = newPrimaryFinder.get();
    List<String> found = new ArrayList<>();
    primary.rivalWarning(database).ifPresent(found::add);
    found.addAll(
        MysqlServerChecks.warnings(
            database, durability, FailoverAdvice.of("mysql", context, primary)));
    return found;
  }

  @Override
  public HistorySql history(MysqlConnection database) {
    return new MysqlHistorySql(database, durability, context.clientOnly());
  }

  @Override
  public boolean isWrongLogin(SQLException failure) {
    return MysqlErrors.isWrongLogin(failure);
  }

  @Override
  public BackendException explain(SQLException failure) {
    return MysqlErrors.explain(failure);
  }
}
