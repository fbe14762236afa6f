package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Dialect;
import io.primacy.election.jdbc.internal.HistorySql;
import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;

/** Supplies PostgreSQL's SQL and error codes to the code that all JDBC stores share. */
record PostgresDialect(ConnectionSource connections, RequestMonitor requests)
    implements Dialect<PostgresConnection> {

  @Override
  public RecordSql records(PostgresConnection database) throws SQLException {
    // This is called once for each new connection for reads and writes, so register it here.
    connections.rememberSchemas(database);
    requests.startMonitoring(database);
    return new PostgresRecordSql(database);
  }

  @Override
  public HistorySql history(PostgresConnection database) {
    return new PostgresHistorySql(database, connections.storage());
  }

  @Override
  public boolean isWrongLogin(SQLException failure) {
    return PostgresProblems.isWrongLogin(failure);
  }

  @Override
  public BackendException explain(SQLException failure) {
    return PostgresProblems.toBackendException(failure);
  }
}
