package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.Settings;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.testing.LogCapture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

final class PostgresProviderTest {

  @Test
  void aUrlCanNameSeveralHostsAndTls() {
    assertEquals(
        List.of(), problems("jdbc:postgresql://a:5432,b:5432/app?sslmode=verify-full&user=x"));
  }

  /* The driver adds the password of this file to the parameters of the URL. */
  @Test
  void thePasswordCanBeInThePasswordFileOfTheUser(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("pgpass"), "*:*:*:x:secret\n");
    System.setProperty("org.postgresql.pgpassfile", file.toString());
    try {
      assertEquals(List.of(), problems("jdbc:postgresql://a/app?user=x"));
    } finally {
      System.clearProperty("org.postgresql.pgpassfile");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jdbc:postgresql://x:y@a/app | write the user into primacy.election.postgres.user",
        "postgres://a/app | write jdbc:postgresql://host1:5432,host2:5432/database",
        "jdbc:postgresql://a/app?password=x | write the password into primacy.election.postgres.password"
      })
  void aUrlThatCannotWorkIsRefused(String url, String remedy) {
    List<String> problems = problems(url);
    assertEquals(1, problems.size());
    assertEquals(true, problems.get(0).contains(remedy), problems.get(0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://user:secret@host/app",
        "postgres://host/app?password=secret",
        "jdbc:postgresql://user:secret@host",
        "jdbc:postgresql://user:secret?x@host/app",
        "jdbc:postgresql://host?sslpassword=secret",
        "jdbc:postgresql://host/app?sslpassword=secret%",
        "jdbc:postgresql://user:sec/secret@host/app",
        "jdbc:postgresql://host?password=secret",
        "jdbc:postgresql://host/app?password=secret"
      })
  void aPasswordInARefusedUrlIsNeitherReportedNorLogged(String url) {
    try (LogCapture log = LogCapture.of(Level.INFO, "org.postgresql")) {
      List<String> problems = problems(url);
      assertEquals(1, problems.size());
      assertThat(problems.get(0)).doesNotContain("secret");
      assertEquals(List.of(), log.messages());
    }
  }

  /** A connection pool with the methods of HikariCP. */
  public static final class Pool extends PGSimpleDataSource {

    private static final long serialVersionUID = 1L;

    public String getJdbcUrl() {
      return "jdbc:postgresql://a/app?sslrootcert=/of/url";
    }

    public Properties getDataSourceProperties() {
      Properties options = new Properties();
      options.setProperty("sslmode", "verify-full");
      options.setProperty("sslrootcert", "/of/pool");
      options.setProperty("unknownOption", "x");
      return options;
    }
  }

  @Test
  void theTlsOptionsOfAConnectionPoolApply() {
    PostgresProvider provider = new PostgresProvider(new Pool());
    Settings settings = Settings.check("", provider.settings(), Map.of(), new ArrayList<>());

    JdbcLogin login = provider.login(settings);

    Properties read = Driver.parseURL(login.url(), login.options());
    assertEquals("verify-full", PGProperty.SSL_MODE.getOrDefault(read));
    assertEquals("/of/url", PGProperty.SSL_ROOT_CERT.getOrDefault(read));
  }

  private static List<String> problems(String url) {
    List<String> problems = new ArrayList<>();
    Settings.check(
        "election.postgres.", new PostgresProvider().settings(), Map.of("url", url), problems);
    return problems;
  }
}
