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
import org.junit.jupiter.params.provider.ValueSource;

/** A command verifies a MySQL server on another machine, unless the URL says otherwise. */
@Tag("service")
@Timeout(300)
@NeedsMysql
class UnverifiedServerTest {

  @AutoClose private MysqlServer server;
  @TempDir private Path directory;
  private String backends = System.getProperty("primacy.backends");

  @Test
  void aServerWithoutTlsIsRefused() throws Exception {
    server = MysqlServer.start();
    assertRefused("status --url jdbc:mariadb://SERVER", "add sslMode=disable");
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"sslMode=PREFERRED", "sslMode=disable", "useSSL=false"})
  void theUrlCanAcceptAServerWithoutTls(String option) throws Exception {
    server = MysqlServer.start();
    assertDoctorConnects(option, /* isVerified= */ false);
  }

  @Test
  @Tag("soak")
  void aSelfSignedCertificateIsRefusedUnlessTheUrlAcceptsIt() throws Exception {
    server =
        MysqlServer.isMysql()
            ? MysqlServer.start("--tls-version=TLSv1.2,TLSv1.3", "--auto-generate-certs=ON")
            : startMariadbWithTls();
    assertRefused("status --url mysql://SERVER", "certificate is not trusted");
    assertRefused("status --url mysql://SERVER&useSSL=true", "certificate is not trusted");
    assertDoctorConnects("sslMode=PREFERRED", /* isVerified= */ false);
    assertDoctorConnects(
        "sslMode=verify-full&useSsl=true&trustServerCertificate=true", /* isVerified= */ false);

    installMysqlDriver(); // It does not verify by default.
    assertDoctorConnects("tcpNoDelay=true", /* isVerified= */ false);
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
    assertDoctorConnects("password=Lantern77 --user shop", /* isVerified= */ true);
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

  private void assertRefused(String command, String advice) throws Exception {
    Answer answer = run(command + " --wait=1m");
    assertThat(answer.code()).isNotZero();
    assertThat(answer.err().replaceAll("\\s+", " ")).contains(advice);
  }

  private void assertDoctorConnects(String options, boolean isVerified) throws Exception {
    Answer answer = run("doctor --wait=1m --json -n shop --url mysql://SERVER&" + options);
    assertThat(answer.out()).as(answer.err()).contains("mysql answered in");
    assertThat(answer.out().contains("does not verify")).as(answer.out()).isEqualTo(!isVerified);
  }

  private Answer run(String command) throws Exception {
    // A loopback address in the URL would need no verification.
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            "127.0.0.1 db.test localhost " + InetAddress.getLocalHost().getHostName());
    String address = "db.test:" + server.port() + "/app?user=primacy";
    return Commands.answerOf(
        Commands.process("-Djdk.net.hosts.file=" + hosts)
            .options("-Dprimacy.backends=" + backends)
            .arguments(command.replace("SERVER", address).split(" "))
            .toProcessBuilder()
            .start());
  }
}
