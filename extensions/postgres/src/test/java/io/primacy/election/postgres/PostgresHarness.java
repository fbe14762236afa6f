package io.primacy.election.postgres;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServersHarness;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.postgresql.util.DriverInfo;

/** Runs the TCK on one server. */
final class PostgresHarness extends ServersHarness {

  private List<String> command = List.of();

  PostgresHarness() {
    super(new PostgresProvider(), 1);
  }

  @Override
  protected void prepare(Server server) throws IOException {
    command = PostgresServer.command(server.directory(), server.port());
  }

  @Override
  protected List<String> command(Server server) {
    return command;
  }

  @Override
  protected boolean isReady(Server server) {
    try (Connection connection = connection()) {
      return connection.isValid(5);
    } catch (SQLException notYet) {
      return false;
    }
  }

  @Override
  protected String version() throws SQLException {
    try (Connection connection = connection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW server_version")) {
      row.next();
      return "PostgreSQL " + row.getString(1);
    }
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("url", "jdbc:postgresql://" + connect(node) + "/postgres", "user", "primacy");
  }

  @Override
  public Map<String, String> about() {
    return Map.of(
        "client",
        "PostgreSQL JDBC " + DriverInfo.DRIVER_VERSION,
        "server",
        super.about().getOrDefault("server", ""));
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws SQLException {
    execute("DELETE FROM primacy.record WHERE path = '%s/%s'".formatted(namespace, key));
  }

  @Override
  public Outage refuseWrites(String namespace) throws SQLException {
    String trigger = "refuse_" + Integer.toHexString(namespace.hashCode()); // For each namespace.
    execute(
        """
        CREATE OR REPLACE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN RAISE insufficient_privilege; END $$;
        CREATE OR REPLACE TRIGGER %s BEFORE INSERT OR UPDATE ON primacy.record FOR EACH ROW
          WHEN (new.path LIKE '%s/%%') EXECUTE FUNCTION refuse()
        """
            .formatted(trigger, namespace));
    return () -> execute("DROP TRIGGER " + trigger + " ON primacy.record");
  }

  @Override
  public void compactLog() throws SQLException {
    execute("CHECKPOINT");
  }

  /* Values are sent in base64. */
  @Override
  public LongSupplier countRequests(String node, byte[] content) {
    return super.countRequests(node, Base64.getEncoder().encode(content));
  }

  private void execute(String sql) throws SQLException {
    try (Connection operator = connection();
        Statement statement = operator.createStatement()) {
      statement.execute(sql);
    }
  }

  private Connection connection() throws SQLException {
    return DriverManager.getConnection(PostgresServer.url(servers().get(0).port()));
  }
}
