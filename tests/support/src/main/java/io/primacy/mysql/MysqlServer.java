package io.primacy.mysql;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.primacy.testing.ServerPorts;
import io.primacy.testing.SharedFiles;
import io.primacy.testing.SupervisedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;

/**
 * A real server for tests: MariaDB, or what {@code -Dmysql.server} names. It listens on a free port
 * of 127.0.0.1 and has its data in a temporary directory. {@link #close} stops the server and
 * deletes the data. If this process is killed, {@link SupervisedServer} does the same.
 *
 * <p>Commits are synced to the disk, with a binary log, as in production. The database {@code app}
 * belongs to the user {@code primacy}, who has no other rights. Not thread-safe.
 */
public final class MysqlServer implements AutoCloseable {

  private static final String TABLES =
      """
      create database app;
      create user primacy;
      grant all on app.* to primacy;
      """;

  private final int port;
  private final SupervisedServer process;
  private String galeraAddress = "";

  private MysqlServer(int port, SupervisedServer process) {
    this.port = port;
    this.process = process;
  }

  /**
   * Starts a server with an empty database, and waits until it answers.
   *
   * @param options options of the server, which replace those of this class, for example {@code
   *     --skip-log-bin}
   */
  public static MysqlServer start(String... options) {
    try {
      return start(List.of(), Programs.chosen(target()), List.of(options));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What this platform lacks to start a server. An attempt then skips the running test. */
  public static Optional<String> missing() {
    boolean isFromMaven = System.getProperty(Programs.CHOICE, "mariadb").equals("mariadb");
    return isFromMaven ? MariadbPrograms.missing() : Optional.empty();
  }

  /** Whether {@code .ci/database-servers} has unpacked Galera. */
  public static boolean hasGalera() {
    return MysqlPrograms.isUnpacked("mariadb");
  }

  /** Starts MariaDB as the only member of a Galera cluster. */
  public static MysqlServer startGalera() {
    return startGalera("");
  }

  /** Starts another member of this server's Galera cluster. */
  public MysqlServer galeraMember() {
    return startGalera(galeraAddress);
  }

  private static MysqlServer startGalera(String founder) {
    try {
      MariadbPrograms programs = MariadbPrograms.ofDebian();
      int port = ServerPorts.reserve();
      MysqlServer member =
          start(MariadbPrograms.galeraLauncher(target()), programs, programs.galera(port, founder));
      member.galeraAddress = "127.0.0.1:" + port;
      return member;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static MysqlServer start(List<String> launcher, Programs programs, List<String> options) {
    try {
      Path target = target();
      Path data = Files.createTempDirectory("mysql-");
      Path log = target.resolve(data.getFileName() + ".log");
      int port = ServerPorts.reserve();
      programs.createDatabase(data, log, TABLES);
      List<String> command = command(programs, data, port);
      command.addAll(0, launcher);
      command.addAll(options);
      MysqlServer server =
          new MysqlServer(port, new SupervisedServer(command, "KILL", data, "pid", log));
      server.restart(); // The first start.
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Creates an empty database, and returns the command that runs a server for it on 127.0.0.1. The
   * caller starts and ends this process, and deletes the data.
   *
   * @param data an empty directory
   */
  public static List<String> command(Path data, int port) throws IOException {
    Programs programs = Programs.chosen(target());
    programs.createDatabase(data, Path.of(data + ".log"), TABLES);
    return command(programs, data, port);
  }

  private static List<String> command(Programs programs, Path data, int port) {
    List<String> command = new ArrayList<>(programs.program(data));
    command.addAll(programs.withoutTls());
    command.addAll(
        List.of(
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=", // None: its path could be too long.
            "--pid-file=" + data.resolve("pid"),
            "--skip-name-resolve",
            "--server-id=" + port, // Replication requires different ones.
            "--log-bin=" + data.resolve("log"),
            "--sync-binlog=1"));
    return command;
  }

  /**
   * Starts a read-only replica of this server, which has every change since the start, and waits
   * until it answers.
   *
   * @param options as for {@link #start}
   */
  public MysqlServer replica(String... options) {
    List<String> all = new ArrayList<>(List.of("--read-only"));
    Collections.addAll(all, options);
    MysqlServer replica = start(all.toArray(String[]::new));
    try (Connection connection = DriverManager.getConnection(replica.administratorUrl());
        Statement statement = connection.createStatement()) {
      for (String sql : Programs.chosen(target()).replicate(port)) {
        statement.execute(sql);
      }
      return replica;
    } catch (SQLException | IOException e) {
      replica.close();
      throw new IllegalStateException("Cannot replicate the database", e);
    }
  }

  /**
   * Options for a primary and its replica, whose commits wait 10 ms for the replica. Then they no
   * longer wait, until it has caught up.
   */
  public static String[] semiSynchronous() {
    try {
      return Programs.chosen(target()).semiSynchronous().toArray(String[]::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the servers are MySQL instead of MariaDB. */
  public static boolean isMysql() {
    return System.getProperty(Programs.CHOICE, "").startsWith("mysql");
  }

  /** Whether the servers are MySQL 8 instead of a later version, or MariaDB. */
  public static boolean isMysql8() {
    return System.getProperty(Programs.CHOICE, "").equals("mysql-8");
  }

  /** The JDBC URL for MariaDB Connector/J. */
  public String url() {
    return url(port);
  }

  /**
   * The JDBC URL for MariaDB Connector/J of a server on 127.0.0.1 that was started with {@link
   * #command}.
   */
  public static String url(int port) {
    return url(port, "primacy");
  }

  /** The JDBC URL for MySQL Connector/J. */
  public String mysqlUrl() {
    return "jdbc:mysql://127.0.0.1:" + port + "/app?user=primacy";
  }

  /** The JDBC URL for a user with all rights. */
  public String administratorUrl() {
    return administratorUrl(port);
  }

  /** Like {@link #administratorUrl()}, but for a server that was started with {@link #command}. */
  public static String administratorUrl(int port) {
    return url(port, "root");
  }

  private static String url(int port, String user) {
    return "jdbc:mariadb://127.0.0.1:" + port + "/app?sslMode=disable&user=" + user;
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  /** Returns a data source that opens a new connection for each request. */
  public DataSource dataSource() {
    return dataSource(url());
  }

  /** Returns a data source for an URL of either driver. */
  public static DataSource dataSource(String url) {
    try {
      if (url.startsWith("jdbc:mariadb:")) {
        return new MariaDbDataSource(url);
      }
      MysqlDataSource source = new MysqlDataSource();
      source.setUrl(url);
      return source;
    } catch (SQLException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Stops the server like a crash. Keeps its data. */
  public void crash() {
    process.crash();
  }

  /**
   * Starts the server with the same port and data after {@link #crash}, and waits until it answers.
   */
  public void restart() {
    process.start(url() + "&connectTimeout=5000");
  }

  @Override
  public void close() {
    process.close();
  }

  private static Path target() throws IOException {
    return SharedFiles.folder("mysql");
  }
}
