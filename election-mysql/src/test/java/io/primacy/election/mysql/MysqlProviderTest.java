package io.primacy.election.mysql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mysql.cj.jdbc.MysqlDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** How Primacy logs in. */
final class MysqlProviderTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:mysql://a:3307,b/app?sslMode=VERIFY_IDENTITY",
        "jdbc:mysql:replication://a:3307,b/app?sslMode=VERIFY_IDENTITY",
        "jdbc:mariadb:sequential://a:3307,b/app?sslMode=verify-full"
      })
  void eachServerIsTriedByItself(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername("shop");
    pool.setPassword("secret");
    JdbcLogin login = Drivers.direct(login(pool));
    String end = url.substring(url.indexOf("/app"));
    String start = url.startsWith("jdbc:mysql") ? "jdbc:mysql://" : "jdbc:mariadb://";
    assertEquals(
        List.of(start + "a:3307" + end, start + "b" + end),
        login.servers().stream().map(JdbcLogin::url).sorted().toList());
    assertEquals(Map.of("user", "shop", "password", "secret"), login.options());
  }

  @Test
  void theDataSourcesOfBothDriversAreRead() throws Exception {
    MysqlDataSource mysql = new MysqlDataSource();
    mysql.setServerName("a");
    mysql.setDatabaseName("app");
    mysql.setUser("shop");
    mysql.setPassword("secret");
    mysql.setSslMode("VERIFY_IDENTITY");
    JdbcLogin login = login(mysql);
    assertEquals("jdbc:mysql://a:3306/app", login.url());
    assertEquals("shop", login.options().getProperty("user"));
    assertEquals("secret", login.options().getProperty("password"));
    assertEquals("VERIFY_IDENTITY", login.options().getProperty("sslMode"));

    MariaDbDataSource mariadb = new MariaDbDataSource("jdbc:mariadb://a/app?sslMode=verify-full");
    mariadb.setUser("shop");
    mariadb.setPassword("secret");
    // It hides its password, and "***" would be a wrong one.
    String message = assertThrows(BackendException.class, () -> login(mariadb)).getMessage();
    assertTrue(message.contains("Set election.mysql.password"), message);
    assertEquals(
        "given", login(mariadb, Map.of("password", "given")).options().getProperty("password"));
  }

  @Test
  void anotherDatabaseIsRefused() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:postgresql://a/app");
    assertEquals(
        "Cannot read the URL of a MySQL or MariaDB database from"
            + " com.zaxxer.hikari.HikariDataSource. Set election.mysql.url instead of passing a data"
            + " source.",
        assertThrows(IllegalArgumentException.class, () -> new MysqlProvider(pool)).getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mysql://a/app | write jdbc:mariadb://host1:3306,host2:3306/database",
        "jdbc:mysql://a | write jdbc:mariadb://host1:3306,host2:3306/database",
        "jdbc:mysql://a:3306/?x=y | add the name of the database",
        "jdbc:postgresql://a/app | set election.provider = postgres",
        "jdbc:mysql://(host=a,password=x)/app | write the user and the password into",
        "jdbc:mysql://address=(host=a)(password=x)/app | write the user and the password into",
        "jdbc:mysql://a;b/app | write a comma between two servers, not a semicolon or a space",
        "jdbc:mysql://a/app?password=x | write the user and the password into election.mysql.user",
        "jdbc:mysql://me:x@a/app | write the user and the password into election.mysql.user"
      })
  void aWrongUrlIsExplainedWithoutItsPassword(String url, String remedy) {
    List<String> problems = new ArrayList<>();
    Settings.check("election.mysql.", new MysqlProvider().settings(), Map.of("url", url), problems);
    assertEquals(1, problems.size());
    assertTrue(problems.get(0).contains(remedy), problems.get(0));
    assertTrue(!url.contains("x") || !problems.get(0).contains("x@"), problems.get(0));
    assertTrue(!problems.get(0).contains("password=x"), problems.get(0));
  }

  @Test
  void queriesWithoutAPauseAreRefused() {
    List<String> problems = new ArrayList<>();
    Settings.check(
        "election.mysql.",
        new MysqlProvider().settings(),
        Map.of("url", "jdbc:mysql://a/app", "poll", "0ms"),
        problems);
    assertEquals(List.of("election.mysql.poll = '0ms': write at least 1ms."), problems);
  }

  private static JdbcLogin login(DataSource source) {
    return login(source, Map.of());
  }

  private static JdbcLogin login(DataSource source, Map<String, String> settings) {
    MysqlProvider provider = new MysqlProvider(source);
    return provider.login(
        Settings.check("election.mysql.", provider.settings(), settings, new ArrayList<>()));
  }
}
