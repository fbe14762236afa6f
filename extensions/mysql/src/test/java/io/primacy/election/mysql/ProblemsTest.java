package io.primacy.election.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.jdbc.internal.Primary;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.cert.CertPathValidatorException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.Configuration;

final class ProblemsTest {

  /* The statement that creates records writes NULL if a proxy sends it to another server. */
  @Test
  void aWriteOnAnotherServerIsExplainedInOneMessage() {
    SQLException error = new SQLException("Column 'path' cannot be null", "23000", 1048);
    assertEquals(
        "MySQL: Column 'path' cannot be null. The server changed, or is now read-only."
            + " If a proxy sends statements to several servers, set primacy.election.mysql.url to the"
            + " database itself.",
        MysqlErrors.explain(error).getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:mariadb://", "jdbc:mysql://", "jdbc:mysql://shop:secret@"})
  void aClosedPortIsNamedOnceWithTheReason(String start) throws IOException {
    try (Socket closed = new Socket()) { // It has the port, and does not listen.
      closed.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
      String server = "127.0.0.1:" + closed.getLocalPort();
      Properties options = new Properties();
      options.setProperty("connectTimeout", "5000");
      JdbcLogin login = new JdbcLogin(start + server + "/app", options);
      Duration limit = Duration.ofSeconds(5);
      var sql =
          new MysqlServerSql(new ConnectionName("n1", "1"), MysqlDurability.AUTO, limit, false);
      var primary = new Primary<>(sql, () -> login, limit);
      String message =
          MysqlErrors.explain(assertThrows(SQLException.class, primary::open)).getMessage();
      assertEquals(2, message.split(server, -1).length, message);
      // The reason is in the system's language.
      IOException refused =
          assertThrows(
              IOException.class,
              () -> new Socket(closed.getLocalAddress(), closed.getLocalPort()).close());
      assertThat(message).containsOnlyOnce(refused.getMessage());
      assertThat(message).contains("Check that the primary is running");
      assertThat(message).doesNotContain("secret");
    }
  }

  /* MySQL Connector/J has one message for all problems of the network and of TLS. */
  @Test
  void theCauseOfALinkFailureIsNamed() {
    assertEquals(
        "MySQL: Communications link failure: Read timed out. Check that the primary is"
            + " running and that the database URL names it.",
        MysqlErrors.explain(linkFailure(new SocketTimeoutException("Read timed out")))
            .getMessage());

    Exception handshake = new SSLHandshakeException("Handshake failed");
    handshake.initCause(new CertPathValidatorException("No trust anchor"));
    String message = MysqlErrors.explain(linkFailure(handshake)).getMessage();
    assertThat(message).contains("link failure: No trust anchor. ");
    assertThat(message).contains("trustCertificateKeyStoreUrl");
    assertThat(message).doesNotContain("primary is running");
  }

  /* MariaDB Connector/J says this about the certificate that MySQL creates at its first start. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Cannot use authentication plugin caching_sha2_password with a Self signed certificates.",
        "SSL hostname verification failed : No subject alternative names present"
      })
  void theOptionsForACertificateThatIsNotTrustedAreNamed(String error) {
    String message = MysqlErrors.explain(new SQLException(error, "08006")).getMessage();
    assertThat(message).contains("serverSslCert");
    assertThat(message).contains("verify-ca");
    assertThat(message).doesNotContain("primary is running");
  }

  /* A user without rights on all databases is not told whether this one exists. */
  @Test
  void deniedAccessToADatabaseSuggestsCheckingItsName() {
    SQLException error =
        new SQLException("Access denied for user 'shop'@'%' to database 'ap'", "42000", 1044);
    assertEquals(
        "MySQL: Access denied for user 'shop'@'%' to database 'ap'. Check the database"
            + " name in the URL. If it is correct, ask an administrator to grant SELECT,"
            + " INSERT, UPDATE and CREATE on the database.",
        MysqlErrors.explain(error).getMessage());
  }

  @Test
  void auroraNeedsAChoice() {
    Map<String, String> aurora = Map.of("aurora_version", "3.08.0");
    assertThatThrownBy(() -> MysqlServerChecks.requireFlushedCommits(aurora, MysqlDurability.AUTO))
        .isInstanceOf(BackendException.class)
        .hasMessageContaining("Set primacy.election.mysql.durability = managed");
    MysqlServerChecks.requireFlushedCommits(aurora, MysqlDurability.MANAGED);
    MysqlServerChecks.requireFlushedCommits(aurora, MysqlDurability.REPLICATION);
    MysqlServerChecks.requireFlushedCommits(Map.of(), MysqlDurability.AUTO);
  }

  @ParameterizedTest
  @CsvSource({
    "a=b, true",
    "sslMode=verify-ca, true",
    "useSsl=true, true",
    "sslMode=trust, false",
    "useSsl=true&trustServerCertificate=true, false",
    "useSsl=true&trustServerCertificate=true&sslMode=verify-full, false"
  })
  void mariadbConnectorReportsWhetherItVerifies(String options, boolean expected)
      throws SQLException {
    String reported = Configuration.parse("jdbc:mariadb://a/app?" + options).toString();
    assertEquals(
        expected, MysqlServerChecks.isVerified("MariaDB Connector/J", reported, new Properties()));
  }

  @ParameterizedTest
  @CsvSource({
    "a=b, , false",
    "sslMode=REQUIRED, , false",
    "sslMode=VERIFY_IDENTITY, , true",
    "a=b, VERIFY_CA, true",
    "sslMode=VERIFY_CA, PREFERRED, false",
    "useSSL=true&verifyServerCertificate=true, , true",
    "sslMode=REQUIRED&verifyServerCertificate=true, , false"
  })
  void mysqlConnectorVerifiesOnlyIfAsked(String inUrl, String mode, boolean expected) {
    Properties options = new Properties();
    Optional.ofNullable(mode).ifPresent(value -> options.setProperty("sslMode", value));
    String url = "jdbc:mysql://a/app?" + inUrl;
    assertEquals(expected, MysqlServerChecks.isVerified("MySQL Connector/J", url, options));
  }

  private static SQLException linkFailure(Exception cause) {
    return new SQLException("Communications link failure\n\nThe last packet", "08S01", cause);
  }
}
