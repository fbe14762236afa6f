package io.primacy.election.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.jdbc.MysqlDataSource;
import com.mysql.cj.jdbc.NonRegisteringDriver;
import com.mysql.cj.protocol.StandardSocketFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs in with a real password, with each form of URL that the manual names. */
@Tag("service")
@NeedsMysql
final class LoginTest {

  @AutoClose private static final MysqlServer server = MysqlServer.start();

  private static final String PASSWORD = "orange kettle&50%=;";

  @BeforeAll
  static void createUser() throws SQLException {
    administer(
        "CREATE USER shop IDENTIFIED BY '" + PASSWORD + "'",
        "CREATE TABLE invoice (id INT)",
        "GRANT SELECT ON invoice TO shop");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:mysql://HOST/app",
        "jdbc:mysql:///app?socketFactory=io.primacy.election.mysql.LoginTest$Tunnel",
        "jdbc:mysql:replication://HOST,HOST/app",
        "jdbc:mysql:loadbalance://HOST,HOST/app",
        "jdbc:mysql://(host=127.0.0.1,port=PORT,type=source)/app",
        "jdbc:p6spy:mysql://HOST/app",
        "jdbc:mariadb://HOST,HOST/app?TLS",
        "jdbc:mariadb:replication://HOST,HOST/app?TLS",
        "jdbc:mariadb:sequential://HOST/app?TLS",
        "jdbc:mariadb:failover://HOST/app?TLS",
        "jdbc:mariadb:load-balance://HOST/app?TLS",
        "jdbc:mariadb:load-balance-read://HOST/app?TLS",
        "jdbc:mariadb:aurora://HOST/app?TLS",
        "jdbc:mariadb://address=(host=127.0.0.1)(port=PORT)(type=primary)/app?TLS"
      })
  void eachFormOfUrlConnects(String form) throws SQLException {
    assertConnects(pool(form));
  }

  @Test
  void theDataSourceOfTheDriverConnectsOnlyWithTheRightPassword() throws SQLException {
    MysqlDataSource source = new MysqlDataSource();
    source.setUrl("jdbc:mysql://127.0.0.1:" + server.port() + "/app");
    source.setUser("shop");
    source.setPassword(PASSWORD);
    assertConnects(source);
    source.setPassword("wrong");
    assertThrows(SQLException.class, () -> assertConnects(source));
  }

  @Test
  void anotherDriverCanFindTheServer() throws SQLException {
    DataSource pool = pool("jdbc:tc:mysql:8.4:///app");
    assertThrows(IllegalArgumentException.class, () -> new MysqlProvider(pool));
    Driver driver = new StartingDriver();
    DriverManager.registerDriver(driver);
    try {
      assertConnects(pool);
      assertThrows(
          IllegalArgumentException.class,
          () -> new MysqlProvider(pool("jdbc:tc:mysql://HOST,HOST/app")));
    } finally {
      DriverManager.deregisterDriver(driver);
    }
  }

  @Test
  void tablesThatTheUserMayNotReadAreNotTakenForMissing() throws SQLException {
    DataSource shop = pool("jdbc:mariadb://HOST/app?TLS");
    try (MysqlConnection owner = connect(new JdbcLogin(server.url(), new Properties()));
        MysqlConnection stranger = connect(login(shop))) {
      assertTrue(owner.lacksTables());
      MysqlTables.create(owner);
      assertFalse(owner.lacksTables());
      assertFalse(stranger.lacksTables());
    }
  }

  private static DataSource pool(String form) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(
        form.replace("HOST", "127.0.0.1:PORT")
            .replace("PORT", "" + server.port())
            .replace("TLS", "sslMode=disable&allowPublicKeyRetrieval=true"));
    pool.setUsername("shop");
    pool.setPassword(PASSWORD);
    return pool;
  }

  private static JdbcLogin login(DataSource source) {
    return new ApplicationDataSource(source, Drivers.KIND).login();
  }

  private static MysqlServerSql servers() {
    return new MysqlServerSql(
        new ConnectionName("n1", "1"), MysqlDurability.AUTO, Duration.ofSeconds(60), false);
  }

  private static MysqlConnection connect(JdbcLogin login) throws SQLException {
    return servers().connect(login);
  }

  private static void assertConnects(DataSource source) throws SQLException {
    List<JdbcLogin> logins = servers().servers(login(source));
    assertThat(logins).isNotEmpty();
    for (JdbcLogin login : logins) {
      try (MysqlConnection database = connect(login)) {
        assertEquals("shop@% app", database.text("SELECT CONCAT(CURRENT_USER(), ' ', DATABASE())"));
      }
    }
  }

  private static void administer(String... statements) throws SQLException {
    try (Connection connection = MysqlServer.dataSource(server.administratorUrl()).getConnection();
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Finds the server without a host in the URL, as the socket factory of Cloud SQL does. */
  public static final class Tunnel extends StandardSocketFactory {
    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // The signature is the driver's.
    public <T extends Closeable> T connect(String host, int port, PropertySet options, int timeout)
        throws IOException {
      return super.connect("127.0.0.1", server.port(), options, timeout);
    }
  }

  /** Knows where its server is, as the driver of Testcontainers does. */
  private static final class StartingDriver extends NonRegisteringDriver {

    StartingDriver() throws SQLException {}

    @Override
    public boolean acceptsURL(String url) {
      return url.startsWith("jdbc:tc:");
    }

    @Override
    public Connection connect(String url, Properties options) throws SQLException {
      return acceptsURL(url)
          ? super.connect("jdbc:mysql://127.0.0.1:" + server.port() + "/app", options)
          : null;
    }
  }
}
