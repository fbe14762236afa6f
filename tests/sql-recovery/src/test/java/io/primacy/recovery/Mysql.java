package io.primacy.recovery;

import static io.primacy.testing.Await.await;

import io.primacy.mysql.MysqlServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/** MariaDB, or what {@code -Dmysql.server} names. */
final class Mysql extends Server {

  private final MysqlServer server;

  Mysql(MysqlServer server) {
    this.server = server;
  }

  @Override
  String store() {
    return "mysql";
  }

  @Override
  String url(String... addresses) {
    return "jdbc:mariadb://" + String.join(",", addresses) + "/app?sslMode=disable";
  }

  @Override
  int port() {
    return server.port();
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        server.administratorUrl() + "&allowMultiQueries=true&initSql=SET autocommit = 1");
  }

  @Override
  Path data() throws SQLException {
    return Path.of(sql("SELECT @@pid_file")).resolveSibling("");
  }

  @Override
  void crash() {
    server.crash();
  }

  @Override
  void restart() {
    server.restart();
  }

  @Override
  void restartAsPrimary() throws SQLException {
    restart();
    sql("SET GLOBAL read_only = 0");
  }

  @Override
  Server replica() {
    return new Mysql(server.replica());
  }

  @Override
  void catchUp(Server primary) throws Exception {
    String marker = "marker" + System.nanoTime();
    primary.sql("CREATE TABLE " + marker + " (id INT PRIMARY KEY)");
    await("the replica catches up")
        .until(() -> !sql("SHOW TABLES LIKE '" + marker + "'").isEmpty());
  }

  @Override
  void stopReplication() throws SQLException {
    sql("STOP REPLICA");
  }

  @Override
  void promote() throws SQLException {
    sql("STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0");
  }

  @Override
  void demote(Server replica) throws Exception {
    sql("SET GLOBAL read_only = 1");
    replica.catchUp(this);
  }

  @Override
  void dumpInto(Server empty) throws SQLException {
    for (String table : List.of("primacy_record", "primacy_server")) {
      empty.sql(sql("SHOW CREATE TABLE " + table, 2));
      copyRows(table, empty);
    }
  }

  @Override
  boolean isMarked() throws SQLException {
    return sql("SELECT history FROM primacy_server").contains("recovery");
  }

  @Override
  public void close() {
    server.close();
  }
}
