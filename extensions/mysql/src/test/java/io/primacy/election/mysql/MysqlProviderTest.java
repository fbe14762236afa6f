package io.primacy.election.mysql;

import static org.assertj.core.api.Assertions.assertThat;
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
import java.util.Properties;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.MariaDbDataSource;

/** How Primacy logs in. */
final class MysqlProviderTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mysql://a:3307,b                              | a:3307 b
          mysql:loadbalance://a, b                      | a b
          mariadb:sequential://a:3307,b                 | a:3307 b
          mariadb:failover://a,b                        | a b
          mariadb:aurora://a,b                          | a b
          mysql:replication://a:3307,b,c                | a:3307
          mariadb:replication://a,b                     | a
          mariadb:replication://[::1]:3307,[::2]        | [::1]:3307
          mysql://[fe80::1%eth0],[::2]                  | [fe80::1%eth0] [::2]
          mysql:replication://[a:1,b:2]                 | a:1
          mysql://me:x@[a,[::1]:2],c                    | me:x@a me:x@[::1]:2 c
          mysql:replication://a,(host=b,TYPE=Source)    | (host=b,TYPE=Source)
          mysql:replication://(type=replica,host=a),b,c | b
          mysql:replication://a,address=(type=master)(host=b),address=(host=c)( type = source ) \
            | address=(host=b) address=(host=c)
          mysql://address=(host=a)(type=slave),b        | b
          mariadb:replication://a,b,address=(host=c)(type=primary) | a address=(host=c)
          mariadb:load-balance-read://a,address=(host=b)(type=replica),c | a c
          """)
  void eachHostThatCanBeThePrimaryIsTriedByItself(String hosts, String primaries) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:" + hosts + "/app?sslMode=x");
    pool.setUsername("shop");
    pool.setPassword("secret");
    JdbcLogin login = login(pool);
    String start = hosts.startsWith("mysql") ? "jdbc:mysql://" : "jdbc:mariadb://";
    assertEquals(
        Stream.of(primaries.split(" ")).map(host -> start + host + "/app?sslMode=x").toList(),
        Drivers.primaryUrls(login.url()));
    assertEquals(Map.of("user", "shop", "password", "secret"), login.options());
  }

  /* MariaDbDataSource rewrites its URL. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "replication://a,b",
        "replication://address=(host=b)(type=replica),address=(host=a)(type=primary)",
        "sequential://address=(host=b)(type=replica),a"
      })
  void theDataSourcesOfBothDriversKeepTheRoles(String hosts) throws Exception {
    MysqlDataSource mysql = new MysqlDataSource();
    mysql.setUrl("jdbc:mysql:" + hosts + "/app");
    MariaDbDataSource mariadb = new MariaDbDataSource("jdbc:mariadb:" + hosts + "/app");
    mariadb.setUser("shop");
    for (DataSource source : List.of(mysql, mariadb)) {
      assertEquals(
          List.of("a"),
          Drivers.primaryUrls(login(source).url()).stream()
              .map(url -> Drivers.address(new JdbcLogin(url, new Properties())))
              .map(address -> address.replace(":3306", ""))
              .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "me:x@a:1",
        "(host=a,password=x@y,port=1)",
        "address=(password=x)(port=1)(host=a)"
      })
  void aHostIsNamedWithoutItsPassword(String host) {
    assertEquals("a:1", Hosts.address(host));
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
    assertThat(message).contains("Set primacy.election.mysql.password");
    assertEquals(
        "given", login(mariadb, Map.of("password", "given")).options().getProperty("password"));
  }

  @Test
  void aMaskedTrustStorePasswordIsNamed() throws Exception {
    DataSource source =
        new MariaDbDataSource("jdbc:mariadb://a/app?trustStore=ca.p12&trustStorePassword=secret");

    assertThat(assertThrows(BackendException.class, () -> login(source)).getMessage())
        .contains("its trustStorePassword", "primacy.election.mysql.url");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pool=true", "Pool=true", "pool", "pool&minPoolSize=2"})
  void theDriverOpensNoPool(String option) throws Exception {
    JdbcLogin login = new JdbcLogin("jdbc:mariadb://a/app?" + option, new Properties());

    JdbcLogin used = Nodes.servers(/* isCommand= */ false).servers(login).getFirst();

    assertThat(Configuration.parse(used.url(), used.options()).pool()).isFalse();
  }

  @Test
  void theTimeoutsOfTheApplicationDoNotDelayRenewals() throws Exception {
    JdbcLogin login = new JdbcLogin("jdbc:mariadb://a/app?socketTimeout=600000", new Properties());

    JdbcLogin used = Nodes.servers(/* isCommand= */ false).servers(login).getFirst();

    assertThat(Configuration.parse(used.url(), used.options()).socketTimeout()).isLessThan(600_000);
  }

  /* A silent reconnect would skip the check of the server. A promoted replica is a rival. */
  @Test
  void theDriverNeverReconnectsAndReplicasAreOnlySurveyed() {
    Properties options = new Properties();
    options.setProperty("autoReconnect", "true");
    JdbcLogin login = new JdbcLogin("jdbc:mariadb:replication://a:1,b:2/app", options);
    MysqlServerSql sql = Nodes.servers(/* isCommand= */ false);

    assertThat(sql.servers(login)).map(sql::address).containsExactly("a:1");
    assertThat(sql.allServers(login))
        .hasSize(2)
        .allMatch(each -> each.options().getProperty("autoReconnect").equals("false"));
  }

  @Test
  void anotherDatabaseIsRefused() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:postgresql://a/app");
    assertEquals(
        "Cannot read the URL of a MySQL or MariaDB database from"
            + " com.zaxxer.hikari.HikariDataSource. Set primacy.election.mysql.url instead of passing a data"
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
        "jdbc:postgresql://a/app | set primacy.election.provider = postgres",
        "jdbc:mysql://(host=a,password=x)/app | write the user and the password into",
        "jdbc:mysql://address=(host=a)(password=x)/app | write the user and the password into",
        "jdbc:mysql://(host=a,type=replica)/app | add the primary",
        "jdbc:mysql://a;b/app | write a comma between two servers, not a semicolon or a space",
        "jdbc:mysql://a/app?password=x | write the user and the password into primacy.election.mysql.user",
        "jdbc:mysql://me:x@a/app | write the user and the password into primacy.election.mysql.user"
      })
  void aWrongUrlIsExplainedWithoutItsPassword(String url, String remedy) {
    List<String> problems = new ArrayList<>();
    Settings.check("election.mysql.", new MysqlProvider().settings(), Map.of("url", url), problems);
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).contains(remedy);
    assertTrue(!url.contains("x") || !problems.get(0).contains("x@"), problems.get(0));
    assertThat(problems.get(0)).doesNotContain("password=x");
  }

  @Test
  void aPollIntervalOfZeroIsRefused() {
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
