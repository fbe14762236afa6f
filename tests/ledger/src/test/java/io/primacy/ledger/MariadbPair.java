package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.mysql.MysqlServer;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A MariaDB primary and its replica behind HAProxy, and the steps of a failover manager. */
final class MariadbPair implements AutoCloseable {

  private final List<MysqlServer> servers = new ArrayList<>(); // The primary comes first.
  private final Haproxy proxy;

  MariadbPair() throws IOException {
    proxy = new Haproxy();
  }

  void start() throws IOException {
    for (int i = 0; i < 2; i++) {
      servers.add(MysqlServer.start("--read-only", "--log-slave-updates", "--binlog-format=ROW"));
    }
    replicate();
    primary().execute("set global read_only = off");
    primary().execute("create database payments");
    primary().execute("create user payments");
    primary().execute("grant all on payments.* to payments");
    primary().execute(Manual.inlineCode(Manual.REPLICATED_DATABASE, "CREATE USER"));
    proxy.startForMysql(servers.get(0).port(), servers.get(1).port());
    Timeline.waitFor("the proxy has found the primary").until(this::proxyAdmitsClients);
  }

  /** The printed settings, with the option that the manual names for servers without TLS. */
  String poolSettings() throws IOException {
    return proxy.poolSettings("mariadb").strip()
        + "&"
        + Manual.inlineCode(Manual.REPLICATED_DATABASE, "sslMode=");
  }

  /** Connects directly to the current primary. */
  DataSource ledger() {
    return new DriverManagerDataSource(url("127.0.0.1:" + servers.get(0).port()));
  }

  boolean proxyAdmitsClients() {
    try (Connection connection = DriverManager.getConnection(url(proxy.address()))) {
      return connection.isValid(10);
    } catch (SQLException refused) {
      return false;
    }
  }

  private static String url(String address) {
    return "jdbc:mariadb://%s/payments?user=payments&sslMode=disable&socketTimeout=120000"
        .formatted(address);
  }

  /** Leaves the connections to the old primary open, and returns the time of the promotion. */
  Instant switchOver() {
    primary().execute("set global read_only = on");
    awaitReplica(primary().queryForObject("select @@gtid_binlog_pos", String.class));
    Instant promoted = failOver();
    replicate();
    return promoted;
  }

  void killPrimary() {
    servers.get(0).crash();
  }

  void freezePrimary() throws IOException {
    Path pid = Path.of(primary().queryForObject("select @@pid_file", String.class));
    Processes.signal("STOP", Long.parseLong(Files.readString(pid).strip()));
  }

  /** Promotes the replica once it has applied what it has received, and returns that time. */
  Instant failOver() {
    awaitReplica((String) replica().queryForMap("show slave status").get("Gtid_IO_Pos"));
    replica().execute("stop slave");
    replica().execute("reset slave all");
    Collections.reverse(servers);
    Instant promoted = Instant.now();
    primary().execute("set global read_only = off");
    return promoted;
  }

  void setReplicaReadOnly(boolean isReadOnly) {
    replica().execute("set global read_only = " + (isReadOnly ? "on" : "off"));
  }

  private void awaitReplica(String position) {
    assertThat(replica().queryForObject("select master_gtid_wait(?, 60)", Integer.class, position))
        .as("the result of waiting for the replica")
        .isZero();
  }

  private void replicate() {
    replica().execute("set global gtid_slave_pos = @@gtid_binlog_pos");
    replica()
        .execute(
            """
            change master to master_host = '127.0.0.1', master_port = %d, master_user = 'root',
              master_ssl = 0, master_use_gtid = slave_pos
            """
                .formatted(servers.get(0).port()));
    replica().execute("start slave");
  }

  private JdbcTemplate primary() {
    return administer(servers.get(0));
  }

  private JdbcTemplate replica() {
    return administer(servers.get(1));
  }

  private static JdbcTemplate administer(MysqlServer server) {
    return new JdbcTemplate(
        new DriverManagerDataSource(server.administratorUrl() + "&socketTimeout=120000"));
  }

  @Override
  public void close() throws IOException {
    servers.forEach(MysqlServer::close);
    proxy.close();
  }
}
