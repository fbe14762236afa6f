package io.primacy.election.mysql;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServersHarness;
import io.primacy.mysql.MysqlServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the TCK on one server: MariaDB, or what {@code -Dmysql.server} names. */
final class MysqlHarness extends ServersHarness {

  private List<String> command = List.of();

  MysqlHarness() {
    super(MysqlServer.isMysql() ? new OnMysql(new MysqlProvider()) : new MysqlProvider(), 1);
  }

  /** Named apart, so that its report is, too. */
  private record OnMysql(ElectionProvider real) implements ElectionProvider {

    @Override
    public String name() {
      return MysqlServer.isMysql8() ? "mysql-8" : "mysql-9";
    }

    @Override
    public List<Setting<?>> settings() {
      return real.settings();
    }

    @Override
    public Set<Capability> capabilities() {
      return real.capabilities();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return real.open(context);
    }
  }

  @Override
  protected void prepare(Server server) throws IOException {
    command = MysqlServer.command(server.directory(), server.port());
  }

  @Override
  protected List<String> command(Server server) {
    return command;
  }

  @Override
  protected boolean isReady(Server server) {
    try (Connection connection = DriverManager.getConnection(administratorUrl())) {
      return connection.isValid(5);
    } catch (SQLException notYet) {
      return false;
    }
  }

  @Override
  protected String version() throws SQLException {
    return (MysqlServer.isMysql() ? "MySQL " : "MariaDB ")
        + Nodes.sql(administratorUrl(), "SELECT SUBSTRING_INDEX(VERSION(), '-', 1)");
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of(
        "url", "jdbc:mariadb://" + connect(node) + "/app?sslMode=disable", "user", "primacy");
  }

  @Override
  public Map<String, String> about() {
    return Map.of(
        "client",
        "MariaDB Connector/J " + driverVersion(),
        "server",
        super.about().getOrDefault("server", ""));
  }

  private String driverVersion() {
    try (Connection connection = DriverManager.getConnection(administratorUrl())) {
      return connection.getMetaData().getDriverVersion();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws SQLException {
    execute("DELETE FROM primacy_record WHERE path = '%s/%s'".formatted(namespace, key));
  }

  @Override
  public Outage refuseWrites(String namespace) throws SQLException {
    String name = "refuse_" + Integer.toHexString(namespace.hashCode()); // For each namespace.
    for (String event : List.of("INSERT", "UPDATE")) {
      execute(
          ("CREATE TRIGGER %1$s_%2$s BEFORE %2$s ON primacy_record FOR EACH ROW"
                  + " IF new.path LIKE '%3$s/%%' THEN SIGNAL SQLSTATE '42000'"
                  + " SET MYSQL_ERRNO = 1142, MESSAGE_TEXT = 'refused'; END IF")
              .formatted(name, event, namespace));
    }
    return () -> {
      execute("DROP TRIGGER " + name + "_INSERT");
      execute("DROP TRIGGER " + name + "_UPDATE");
    };
  }

  @Override
  public void compactLog() throws SQLException {
    execute("FLUSH BINARY LOGS");
  }

  private void execute(String sql) throws SQLException {
    Nodes.sql(administratorUrl(), sql);
  }

  private String administratorUrl() {
    return MysqlServer.administratorUrl(servers().get(0).port()) + "&connectTimeout=5000";
  }
}
