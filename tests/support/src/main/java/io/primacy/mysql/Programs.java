package io.primacy.mysql;

import io.primacy.testing.Processes;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The programs of a database server, and what differs between MySQL and MariaDB. */
interface Programs {

  /** The system property that chooses the server. */
  String CHOICE = "mysql.server";

  /** The programs that the system property names; by default, those on the class path. */
  static Programs chosen(Path target) throws IOException {
    String name = System.getProperty(CHOICE, "mariadb");
    return switch (name) {
      case "mariadb" -> MariadbPrograms.onClassPath(target);
      case "mariadb-10" -> MariadbPrograms.version10();
      case "mariadb-debian" -> MariadbPrograms.ofDebian();
      case "mysql" -> MysqlPrograms.ofDebian();
      case "mysql-8" -> MysqlPrograms.version8();
      default ->
          throw new IllegalArgumentException(
              "-D"
                  + CHOICE
                  + " must be mariadb, mariadb-10, mariadb-debian, mysql or mysql-8, not "
                  + name);
    };
  }

  /** The start of each command. */
  List<String> program(Path data);

  /** Options of a server without TLS: to create a certificate takes seconds. */
  List<String> withoutTls();

  /**
   * Options with which the commits of a server wait 10 ms for a replica that has them too. Then
   * they no longer wait, until the replica has caught up.
   */
  List<String> semiSynchronous();

  /** Creates the server's own tables, and executes statements of an administrator. */
  void createDatabase(Path data, Path log, String statements) throws IOException;

  /** The statements that start the replication from another server on 127.0.0.1. */
  List<String> replicate(int port);

  /** Runs a program until it ends. */
  static void run(List<String> program, Path log, String input, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(options));
    Process process = Processes.start(command, log);
    try (Writer statements = process.outputWriter(StandardCharsets.UTF_8)) {
      statements.append(input);
    }
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(
          "The database server cannot create its tables:\n" + Files.readString(log).strip());
    }
  }
}
