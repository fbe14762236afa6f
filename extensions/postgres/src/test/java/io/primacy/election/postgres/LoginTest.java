package io.primacy.election.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.jdbc.JdbcLogin;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LoginTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql://a:1,b:2/app?targetServerType=primary&loadBalanceHosts=true",
        "jdbc:postgresql:///app?host=a,b&port=1,2",
        "jdbc:postgresql://ignored/app?PGHOST=a,b&PGPORT=1,2",
        "jdbc:tracing:postgresql://a:1,b:2/app"
      })
  void theDriverNeverChoosesAmongSeveralHosts(String url) {
    assertEquals(
        List.of("a:1", "b:2"),
        Login.servers(new JdbcLogin(url, new Properties())).stream().map(Login::address).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "sslmode=verify-full, true",
    "sslmode=verify-ca, true",
    "ssl=true, true",
    "a=b, false",
    "ssl=true&sslmode=require, false",
    "ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory, false"
  })
  void onlySomeOptionsVerifyTheServer(String options, boolean expected) throws SQLException {
    JdbcLogin login = new JdbcLogin("jdbc:postgresql://a/app?" + options, new Properties());
    assertEquals(expected, Login.isVerified(login));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sslkey", "sslcert", "sslrootcert"})
  void anOversizedTlsFileIsRefused(String option, @TempDir Path directory) throws IOException {
    Path image = directory.resolve("disk.img");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(100_000_000);
    }
    JdbcLogin login =
        new JdbcLogin(
            "jdbc:postgresql://127.0.0.1:9/app?" + option + "=" + image, new Properties());

    assertEquals(
        image
            + " has 100000000 bytes; at most 4194304 are read. Check that this is the right file with "
            + option
            + " in the database URL.",
        assertThrows(SQLException.class, () -> Login.open(login)).getMessage());
  }
}
