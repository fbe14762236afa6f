package io.primacy.recovery;

import static io.primacy.testing.Await.await;

import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** PostgreSQL with physical replication. */
final class Postgres extends Server {

  private final PostgresServer server;

  Postgres(PostgresServer server) {
    this.server = server;
  }

  @Override
  String store() {
    return "postgres";
  }

  @Override
  String url(String... addresses) {
    return "jdbc:postgresql://" + String.join(",", addresses) + "/postgres";
  }

  @Override
  int port() {
    return server.port();
  }

  @Override
  Connection connect() throws SQLException {
    return server.dataSource().getConnection();
  }

  @Override
  Path data() throws SQLException {
    return Path.of(sql("SHOW data_directory"));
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
  Server replica() {
    return new Postgres(server.standby());
  }

  @Override
  void catchUp(Server primary) throws Exception {
    String position = primary.sql("SELECT pg_current_wal_lsn()");
    String hasIt = "SELECT pg_last_wal_replay_lsn() >= '" + position + "'";
    await("the standby catches up").until(() -> sql(hasIt).equals("t"));
  }

  @Override
  void stopReplication() throws Exception {
    sql("ALTER SYSTEM SET primary_conninfo = ''");
    sql("SELECT pg_reload_conf()");
    await("no replication").until(() -> sql("SELECT pid FROM pg_stat_wal_receiver").isEmpty());
  }

  @Override
  void promote() throws SQLException {
    sql("SELECT pg_promote()");
  }

  @Override
  void demote(Server replica) throws Exception {
    Path data = data();
    replica.catchUp(this);
    crash();
    Files.createFile(data.resolve("standby.signal"));
    restart();
  }

  @Override
  void dumpInto(Server empty) throws SQLException {
    empty.sql(
        """
        CREATE SCHEMA primacy;
        CREATE SEQUENCE primacy.version;
        CREATE TABLE primacy.record (path text PRIMARY KEY, version bigint, value bytea);
        CREATE TABLE primacy.server (
          format int PRIMARY KEY, system bigint, timeline bigint, replicated boolean);
        SELECT setval('primacy.version', %s);
        """
            .formatted(sql("SELECT last_value FROM primacy.version")));
    copyRows("primacy.record", empty);
    copyRows("primacy.server", empty);
  }

  @Override
  boolean isMarked() throws SQLException {
    return sql("SELECT system FROM primacy.server").equals("-1");
  }

  @Override
  public void close() {
    server.close();
  }
}
