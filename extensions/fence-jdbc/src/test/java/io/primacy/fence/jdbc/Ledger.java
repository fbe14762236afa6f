package io.primacy.fence.jdbc;

import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Await;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The table that leaders write to in these tests: lines with the token of their leader. */
final class Ledger {

  static final String ELECTION = "ledger";

  /**
   * Starts a thread for each task. On two cores, the common pool has one thread, and tasks that
   * wait for each other would never finish.
   */
  static final Executor THREADS =
      task -> {
        Thread thread = new Thread(task, "beside-the-test");
        thread.setDaemon(true);
        thread.start();
      };

  interface Task {
    void run() throws Exception;
  }

  /** Runs a task beside the test, and returns its exception, or null. */
  static CompletableFuture<Exception> later(Task task) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            task.run();
            return null;
          } catch (Exception e) {
            return e;
          }
        },
        THREADS);
  }

  private final DataSource source;

  Ledger(DataSource source) {
    this.source = source;
  }

  /** Creates an empty ledger with an empty fence. */
  static Ledger on(PostgresServer server) throws SQLException {
    Ledger ledger = new Ledger(server.dataSource());
    ledger.run(
        "drop table if exists primacy_fence, primacy_fence_version, primacy_fence_slot, line");
    ledger.run("drop function if exists primacy_fence_revoke_slots");
    ledger.run("create table line (id serial, token bigint not null, word text not null)");
    try (Connection connection = ledger.source.getConnection()) {
      JdbcFence.migrate(connection);
    }
    return ledger;
  }

  /**
   * Creates an empty ledger with an empty fence on MySQL or MariaDB.
   *
   * @param url of the driver that the application uses
   */
  static Ledger on(String url) throws SQLException {
    Ledger ledger = new Ledger(MysqlServer.dataSource(url));
    ledger.run("drop table if exists primacy_fence, line");
    ledger.run(
        "create table line (id int auto_increment primary key, token bigint not null, word text)");
    try (Connection connection = ledger.source.getConnection()) {
      JdbcFence.migrate(connection);
    }
    return ledger;
  }

  /** Uses the ledger of a server with a setting of the application, like {@code name=value}. */
  static Ledger with(PostgresServer server, String setting) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url() + "&options=-c%20" + setting);
    return new Ledger(source);
  }

  /** Uses the ledger of a server as another role. */
  static Ledger as(PostgresServer server, String role) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url().replaceFirst("user=\\w+", "user=" + role));
    return new Ledger(source);
  }

  /** Creates a fence like that of a separate process. */
  JdbcFence fence() {
    return JdbcFence.of(source, ELECTION);
  }

  /** Opens a connection without autocommit. */
  Connection open() throws SQLException {
    Connection connection = source.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  static FencingToken token(long value) {
    return new FencingToken(value);
  }

  /** The lock as a process sees it that has not noticed any change since it was granted. */
  static HeldLock unaware(LockHolder holder) {
    HeldLock.Pin pin = Forwarding.proxy(HeldLock.Pin.class, (proxy, method, arguments) -> null);
    Map<String, Object> results =
        Map.of("isHeld", true, "holder", holder, "pin", Optional.of(pin), "toString", "lock");
    return Forwarding.proxy(
        HeldLock.class, (proxy, method, arguments) -> results.get(method.getName()));
  }

  static void write(Connection connection, FencingToken token, String word) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement("insert into line (token, word) values (?, ?)")) {
      statement.setLong(1, token.value());
      statement.setString(2, word);
      statement.execute();
    }
  }

  static boolean execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }

  /** Returns the first column of the first row. */
  static long number(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  /** Opens a connection with a transaction that the leader has guarded. */
  Connection openGuarded(FenceEntry leader) throws Exception {
    Connection connection = open();
    try {
      leader.guardUntilReleased(connection);
    } catch (Exception e) {
      connection.close();
      throw e;
    }
    return connection;
  }

  /** The committed lines, in their order. */
  List<String> lines() throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select token, word from line order by id")) {
      while (rows.next()) {
        lines.add(rows.getLong(1) + " " + rows.getString(2));
      }
    }
    return lines;
  }

  void run(String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Repeats a query until it returns a row. */
  void await(String query) throws Exception {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      // InnoDB updates its tables of transactions only if nobody has read them for 100 ms.
      Await.await(query)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> statement.executeQuery(query).next());
    }
  }
}
