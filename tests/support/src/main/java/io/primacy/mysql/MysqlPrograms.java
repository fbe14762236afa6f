package io.primacy.mysql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** MySQL, which {@code .ci/database-servers} unpacks: it is not in the repositories of Maven. */
record MysqlPrograms(Path server, Path share, Path plugins) implements Programs {

  private static final Path SERVERS =
      Path.of(
          Optional.ofNullable(System.getenv("PRIMACY_DATABASE_SERVERS"))
              .orElse(System.getProperty("user.home") + "/.cache/primacy/database-servers"));

  /** The newest version, from the packages of Debian. */
  static MysqlPrograms ofDebian() throws IOException {
    Path root = unpacked("mysql");
    return new MysqlPrograms(
        root.resolve("server"),
        root.resolve("usr/share/mysql"),
        root.resolve("usr/lib/mysql/plugin"));
  }

  /** MySQL 8.4, from the packages of conda-forge. */
  static MysqlPrograms version8() throws IOException {
    Path root = unpacked("mysql-8");
    return new MysqlPrograms(
        root.resolve("server"), root.resolve("share/mysql"), root.resolve("lib/plugin"));
  }

  static boolean isUnpacked(String name) {
    return Files.isExecutable(SERVERS.resolve(name).resolve("server"));
  }

  /** The folder of a server that the script has unpacked. */
  static Path unpacked(String name) throws IOException {
    Path root = SERVERS.resolve(name);
    if (!isUnpacked(name)) {
      throw new IOException(root + " contains no server. Execute .ci/database-servers.");
    }
    return root;
  }

  @Override
  public List<String> program(Path data) {
    return List.of(
        server.toString(),
        "--no-defaults",
        "--user=" + System.getProperty("user.name"),
        "--lc-messages-dir=" + share,
        "--character-sets-dir=" + share.resolve("charsets"),
        "--plugin-dir=" + plugins,
        "--datadir=" + data,
        "--innodb-redo-log-capacity=16M",
        "--secure-file-priv="); // Its default is a folder that a package creates.
  }

  @Override
  public List<String> withoutTls() {
    return List.of(
        "--tls-version=",
        "--auto-generate-certs=OFF",
        "--caching-sha2-password-auto-generate-rsa-keys=OFF",
        "--mysqlx=OFF");
  }

  @Override
  public List<String> semiSynchronous() {
    return List.of(
        "--plugin-load-add=semisync_source.so",
        "--plugin-load-add=semisync_replica.so",
        "--rpl-semi-sync-source-enabled=ON",
        "--rpl-semi-sync-source-timeout=10",
        "--rpl-semi-sync-replica-enabled=ON");
  }

  @Override
  public void createDatabase(Path data, Path log, String statements) throws IOException {
    Path file = Files.createTempFile("mysql-", ".sql");
    try {
      // The server creates an administrator who can only log in through a socket.
      Files.writeString(
          file,
          """
          create user root@'127.0.0.1';
          grant all on *.* to root@'127.0.0.1' with grant option;
          """
              + statements);
      Programs.run(program(data), log, "", "--initialize-insecure", "--init-file=" + file);
    } finally {
      Files.delete(file);
    }
  }

  @Override
  public List<String> replicate(int port) {
    return List.of(
        "change replication source to source_host = '127.0.0.1', source_user = 'root',"
            + " source_ssl = 0, source_log_file = 'log.000001', source_log_pos = 4, source_connect_retry = 1,"
            + " source_port = "
            + port,
        "start replica");
  }
}
