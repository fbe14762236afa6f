package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** HAProxy with the files that the manual prints, on the test's addresses and in its own folder. */
final class Haproxy implements AutoCloseable {

  private static final String PROGRAM = "/usr/sbin/haproxy";

  private final int port = FreePorts.one();
  private final Path folder;
  private Process supervisor;

  Haproxy() throws IOException {
    Platform.require(Files.exists(Path.of(PROGRAM)), "the Debian package haproxy");
    folder = share(Files.createTempDirectory("haproxy-"));
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /** The printed settings of a pool that connects through this proxy. */
  String poolSettings(String driver) throws IOException {
    return printed("jdbc:" + driver + "://db-primary").replaceAll("db-primary:\\d+", address());
  }

  void startForPatroni(Patroni.Member first, Patroni.Member second) throws IOException {
    String server = "127.0.0.1:%d port %d";
    start(
        printed("option httpchk")
            .replace("10.0.0.1:5432 port 8008", server.formatted(first.port(), first.api()))
            .replace("10.0.0.2:5432 port 8008", server.formatted(second.port(), second.api())));
  }

  void startForMysql(int firstPort, int secondPort) throws IOException {
    Platform.require(Files.exists(Path.of("/usr/bin/mysql")), "the Debian package mariadb-client");
    save("is-primary", printed("#!/bin/sh"));
    save("check.cnf", printed("[client]"));
    start(
        printed("option external-check")
            .replace("10.0.0.1:3306", "127.0.0.1:" + firstPort)
            .replace("10.0.0.2:3306", "127.0.0.1:" + secondPort));
  }

  private void start(String configuration) throws IOException {
    String text = configuration.replaceAll("bind :\\d+", "bind " + address());
    assertThat(text.lines().filter(line -> line.matches(" *(bind|server) .*")))
        .allMatch(line -> line.contains(" 127.0.0.1:"));
    if (!System.getProperty("user.name").equals("root")) {
      text = text.replaceAll("(user|group) haproxy", ""); // Only root can change its user.
    }
    Path log = Path.of("target", folder.getFileName() + ".log").toAbsolutePath();
    Timeline.note("HAProxy's log is " + log);
    supervisor =
        Supervisor.start(
            List.of(PROGRAM, "-db", "-f", save("haproxy.cfg", text).toString()), folder, log);
  }

  private static String printed(String text) throws IOException {
    return Manual.example(Manual.REPLICATED_DATABASE, text);
  }

  private Path save(String name, String text) throws IOException {
    return share(
        Files.writeString(folder.resolve(name), text.replace("/etc/haproxy", folder.toString())));
  }

  private static Path share(Path file) throws IOException {
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Override
  public void close() throws IOException {
    if (supervisor != null) {
      Supervisor.stop(supervisor);
    }
    FileSystemUtils.deleteRecursively(folder);
  }
}
