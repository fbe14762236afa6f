package io.primacy.postgres;

import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
import io.primacy.testing.ServerPorts;
import io.primacy.testing.SharedFiles;
import io.primacy.testing.SupervisedServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.tukaani.xz.XZInputStream;

/**
 * A real PostgreSQL server for tests. It listens on a free port of 127.0.0.1 and has its data in a
 * temporary directory. {@link #close} stops the server and deletes the data. If this process is
 * killed, {@link SupervisedServer} does the same.
 *
 * <p>The programs come from the class path. With {@code -Dpostgres.server=15}, they come from the
 * Debian package of that major version instead.
 *
 * <p>Commits are synced to the disk, as in production. Not thread-safe.
 */
/*
 * Testcontainers is not used because many build machines have no container engine. The starter of
 * the library that contains the programs leaves servers running when the JVM is killed, and needs
 * unshare when it runs as root, which containers refuse.
 */
public final class PostgresServer implements AutoCloseable {

  private static final String USER = "primacy";
  private static final String NOBODY = "65534";

  private final int port;
  private final SupervisedServer process;

  private PostgresServer(int port, SupervisedServer process) {
    this.port = port;
    this.process = process;
  }

  /** Starts a server with an empty database, and waits until it answers. */
  public static PostgresServer start() {
    try {
      Path target = target();
      Path programs = programs(target);
      // The launcher's benchmarks need a real disk, and the temporary directory may be in memory.
      Path data =
          System.getProperty("primacy.root") == null
              ? Files.createTempDirectory("postgres-")
              : Files.createTempDirectory(target, "postgres-");
      Path log = logOf(data);
      List<String> asOwner = asOwnerOf(data);
      createDatabase(programs, data, asOwner, log);
      return launch(programs, data, asOwner, log);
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
    Path programs = programs(target());
    List<String> asOwner = asOwnerOf(data);
    Path log = Path.of(data + ".log");
    createDatabase(programs, data, asOwner, log);
    return command(programs, data, asOwner, port);
  }

  /** The JDBC URL of a server on 127.0.0.1 that was started with {@link #command}. */
  public static String url(int port) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + USER;
  }

  private static Path target() throws IOException {
    return SharedFiles.folder("postgres");
  }

  private static Path logOf(Path data) throws IOException {
    return target().resolve(data.getFileName() + ".log");
  }

  /* Copying takes a tenth of the time that initdb needs. */
  private static void createDatabase(Path programs, Path data, List<String> asOwner, Path log)
      throws IOException {
    Path initdb = programs.resolve("initdb");
    List<String> options =
        List.of("--username=" + USER, "--encoding=UTF8", "--locale=C", "--auth=trust", "--no-sync");
    Path template =
        SharedFiles.template(
            target(),
            initdb,
            options.toString(),
            empty -> {
              List<String> command = new ArrayList<>(asOwnerOf(empty));
              command.addAll(List.of(initdb.toString(), "--pgdata=" + empty));
              command.addAll(options);
              Processes.run(command, log);
            });
    copy(template, data, asOwner, log);
    SystemIdentifier.renew(data);
  }

  private static List<String> command(Path programs, Path data, List<String> asOwner, int port) {
    List<String> command = new ArrayList<>(asOwner);
    command.addAll(
        List.of(
            programs.resolve("postgres").toString(),
            "-D" + data,
            "-h127.0.0.1",
            "-p" + port,
            "-k", // No Unix domain socket.
            ""));
    return command;
  }

  /** Starts a standby that replicates this server, and waits until it answers. */
  public PostgresServer standby() {
    try (Connection connection = DriverManager.getConnection(url());
        Statement statement = connection.createStatement()) {
      Path original = Path.of(first(statement, "show data_directory"));
      Path data = Files.createTempDirectory(original.getParent(), "postgres-");
      Path log = logOf(data);
      List<String> asOwner = asOwnerOf(data);
      first(statement, "select pg_backup_start('standby', true)");
      copy(original, data, asOwner, log);
      String label = first(statement, "select labelfile from pg_backup_stop(false)");
      Files.delete(data.resolve("postmaster.pid"));
      Files.writeString(data.resolve("backup_label"), label);
      Files.createFile(data.resolve("standby.signal"));
      Files.writeString(
          data.resolve("postgresql.auto.conf"),
          "primary_conninfo = 'host=127.0.0.1 port=" + port + " user=" + USER + "'\n",
          StandardOpenOption.APPEND);
      return launch(programs(target()), data, asOwner, log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (SQLException e) {
      throw new IllegalStateException("Cannot copy the database", e);
    }
  }

  private static PostgresServer launch(Path programs, Path data, List<String> asOwner, Path log)
      throws IOException {
    int port = ServerPorts.reserve();
    List<String> command = command(programs, data, asOwner, port);
    PostgresServer server =
        new PostgresServer(
            port, new SupervisedServer(command, "QUIT", data, "postmaster.pid", log));
    server.restart(); // The first start.
    return server;
  }

  private static String first(Statement statement, String query) throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? rows.getString(1) : "";
    }
  }

  /** The JDBC URL. */
  public String url() {
    return url(port);
  }

  /** The file with the server's output, which remains after {@link #close}. */
  public Path log() {
    return process.log();
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  /** Returns a data source that opens a new connection for each request. */
  public DataSource dataSource() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url());
    return source;
  }

  /** Stops the server like a crash. Keeps its data. */
  public void crash() {
    process.crash();
  }

  /**
   * Starts the server with the same port and data after {@link #crash}, and waits until it answers.
   */
  public void restart() {
    process.start(url() + "&connectTimeout=5");
  }

  @Override
  public void close() {
    process.close();
  }

  private static void copy(Path original, Path data, List<String> asOwner, Path log)
      throws IOException {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
    List<String> command = new ArrayList<>(asOwner);
    command.addAll(List.of("cp", "-R", original + "/.", data.toString()));
    Processes.run(command, log);
  }

  /* The directory with initdb and postgres. */
  private static Path programs(Path target) throws IOException {
    String version = System.getProperty("postgres.server");
    if (version == null) {
      return SharedFiles.createOnce(target.resolve("home"), PostgresServer::unpackInto)
          .resolve("bin");
    }
    Path installed = Path.of("/usr/lib/postgresql", version, "bin");
    if (!Files.isExecutable(installed.resolve("postgres"))) {
      throw new IOException(
          "-Dpostgres.server=%s needs a server in %s. Install the package postgresql-%1$s."
              .formatted(version, installed));
    }
    return installed;
  }

  private static void unpackInto(Path directory) throws IOException {
    String archive = "/postgres-" + system() + ".txz";
    try (InputStream packed = PostgresServer.class.getResourceAsStream(archive)) {
      if (packed == null) {
        throw Platform.lacks(
            "PostgreSQL, which this build has only for Linux and macOS on x86-64 and Arm");
      }
      Process tar = new ProcessBuilder("tar", "-xf", "-", "-C", directory.toString()).start();
      try (InputStream unpacked = new XZInputStream(packed);
          OutputStream toTar = tar.getOutputStream()) {
        unpacked.transferTo(toTar);
      }
      if (tar.onExit().join().exitValue() != 0) {
        throw new IOException("tar cannot unpack " + archive);
      }
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static String system() {
    String os = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    String arch = System.getProperty("os.arch");
    return (os.startsWith("mac") ? "darwin" : os)
        + "-"
        + (arch.equals("amd64") || arch.equals("x86_64") ? "x86_64" : "arm_64");
  }

  /**
   * The start of each command that accesses the files or processes of a server. PostgreSQL refuses
   * to run as root, so root makes the user "nobody" the owner of the directory, and runs the
   * command as this user. The command may still pass through directories that only root can read,
   * such as its home.
   */
  public static List<String> asOwnerOf(Path directory) throws IOException {
    if (!Platform.isRoot()) {
      return List.of();
    }
    int owner = Integer.parseInt(NOBODY);
    Files.setAttribute(directory, "unix:uid", owner);
    Files.setAttribute(directory, "unix:gid", owner);
    return List.of(
        "setpriv",
        "--reuid=" + NOBODY,
        "--regid=" + NOBODY,
        "--clear-groups",
        "--securebits=+no_setuid_fixup",
        "--inh-caps=+dac_override",
        "--ambient-caps=+dac_override");
  }
}
