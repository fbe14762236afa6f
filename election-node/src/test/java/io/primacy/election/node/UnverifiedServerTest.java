package io.primacy.election.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.election.node.Commands.Answer;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.testing.Certificates;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command says so if a MySQL URL without a TLS mode gets it an unverified connection. */
@Tag("service")
@Timeout(300)
@NeedsMysql
class UnverifiedServerTest {

  @AutoClose private MysqlServer server;
  @TempDir private Path directory;
  private String backends = System.getProperty("primacy.backends");

  @Test
  void statusWarnsOnce() throws Exception {
    aServerWithoutTlsCausesAWarningUnlessQuietOrATlsModeIsSet(
        "status --wait=1m --json --url jdbc:mariadb://SERVER", 1);
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({
    "doctor --wait=1m --url mysql://SERVER, 1",
    "exec job --once --quiet --url mysql://SERVER -- true, 0",
    "status --wait=1m --url mysql://SERVER&sslMode=PREFERRED, 0",
    "status --wait=1m --url mysql://SERVER&useSSL=false, 0"
  })
  void aServerWithoutTlsCausesAWarningUnlessQuietOrATlsModeIsSet(String command, int warnings)
      throws Exception {
    server = MysqlServer.start();
    assertWarnings(command, warnings);
  }

  @Test
  @Tag("soak")
  void aSelfSignedCertificateCausesOneWarningWithEitherDriver() throws Exception {
    server =
        MysqlServer.isMysql()
            ? MysqlServer.start("--tls-version=TLSv1.2,TLSv1.3", "--auto-generate-certs=ON")
            : startMariadbWithTls();
    assertWarnings("status --wait=1m --url mysql://SERVER", 1);
    assertWarnings("status --wait=1m --url mysql://SERVER&useSSL=true", 1);

    installMysqlDriver();
    assertWarnings("status --wait=1m --url mysql://SERVER", 1);
  }

  @Test
  @Tag("soak")
  void aVerifiedServerCausesNoWarning() throws Exception {
    assumeFalse(MysqlServer.isMysql(), "only MariaDB proves its certificate with the password");
    server = startMariadbWithTls();
    try (Connection connection = DriverManager.getConnection(server.administratorUrl());
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE USER shop IDENTIFIED BY 'Lantern77'");
      sql.execute("GRANT ALL ON app.* TO shop");
    }
    assertWarnings("status --wait=1m --user shop --url mysql://SERVER&password=Lantern77", 0);
  }

  @Test
  @Tag("soak")
  void execAndTheOldStoreOfAMoveWarnOnce() throws Exception {
    aServerWithoutTlsCausesAWarningUnlessQuietOrATlsModeIsSet(
        "exec job --once -n old --url mysql://SERVER -- true", 1);
    assertWarnings(
        "move --yes --wait=1m -n new --url mysql://SERVER&useSSL=false --from mysql://SERVER --from-namespace old",
        1);
  }

  /* On a busy machine, MariaDB can take over a minute to generate a key itself. */
  private MysqlServer startMariadbWithTls() throws Exception {
    char[] password = Certificates.PASSWORD.toCharArray();
    Path store = new Certificates(directory).selfSigned("db", "CN=db");
    KeyStore keys = KeyStore.getInstance(store.toFile(), password);
    return MysqlServer.start(
        "--ssl",
        "--ssl-key=" + writePem("PRIVATE KEY", keys.getKey("db", password).getEncoded()),
        "--ssl-cert=" + writePem("CERTIFICATE", keys.getCertificate("db").getEncoded()));
  }

  private Path writePem(String kind, byte[] content) throws Exception {
    String base64 = Base64.getMimeEncoder().encodeToString(content);
    return Files.writeString(
        Files.createTempFile(directory, "db", ".pem"),
        "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(kind, base64, kind));
  }

  private void installMysqlDriver() throws Exception {
    Path folder = Files.createDirectories(directory.resolve("backends/mysql"));
    try (Stream<Path> jars = Files.list(Path.of("target/dist/backends/mysql"))) {
      for (Path jar : jars.toList()) {
        Files.copy(jar, folder.resolve(jar.getFileName()));
      }
    }
    Files.copy(
        Path.of("target/test-drivers/mysql-connector-j.jar"),
        folder.resolve("mysql-connector-j.jar"));
    backends = directory.resolve("backends").toString();
  }

  private void assertWarnings(String command, int count) throws Exception {
    // A loopback address in the URL would need no warning.
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            "127.0.0.1 db.test localhost " + InetAddress.getLocalHost().getHostName());
    String address = "db.test:" + server.port() + "/app?user=primacy";
    Answer answer =
        Commands.answerOf(
            Commands.process("-Djdk.net.hosts.file=" + hosts)
                .options("-Dprimacy.backends=" + backends)
                .arguments(command.replace("SERVER", address).split(" "))
                .toProcessBuilder()
                .start());

    assertThat(answer.code()).as(answer.err()).isNotIn(69, 70, 78);
    assertThat(answer.err().lines().filter(line -> line.contains("Add sslMode=verify-full")))
        .as(answer.err())
        .hasSize(count);
  }
}
