package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.postgres.PostgresServer;
import java.io.PrintWriter;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGProperty;

/** What Primacy reads from the data sources that applications have. No pool here can connect. */
final class ApplicationDatabaseTest {

  private static final String URL = "jdbc:postgresql://a:5433/app?sslmode=verify-full";

  /** A data source around another one, as libraries have them that trace SQL. */
  static class Wrapper implements DataSource {

    final DataSource wrapped;

    Wrapper(DataSource wrapped) {
      this.wrapped = wrapped;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
      return type.isInstance(this) ? type.cast(this) : wrapped.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
      return type.isInstance(this) || wrapped.isWrapperFor(type);
    }

    @Override
    public Connection getConnection() {
      throw new AssertionError("Takes a connection of the application.");
    }

    @Override
    public Connection getConnection(String user, String password) {
      return getConnection();
    }

    @Override
    public PrintWriter getLogWriter() {
      return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) {}

    @Override
    public void setLoginTimeout(int seconds) {}

    @Override
    public int getLoginTimeout() {
      return 0;
    }

    @Override
    public Logger getParentLogger() {
      return Logger.getGlobal();
    }
  }

  /** Says what it contains with a method only, as the delegating data sources of Spring do. */
  static final class Delegating extends Wrapper {

    Delegating(DataSource target) {
      super(target);
    }

    /** Called by its name. */
    public DataSource getTargetDataSource() {
      return wrapped;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
      throw new SQLException("Cannot unwrap.");
    }
  }

  /** Uses another database for each thread, as the routing data sources of Spring do. */
  static final class Routing extends Wrapper {

    private final DataSource standard;

    Routing(DataSource ofThisThread, DataSource standard) {
      super(ofThisThread);
      this.standard = standard;
    }

    /** Called by its name. */
    public DataSource getResolvedDefaultDataSource() {
      return standard;
    }
  }

  private static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername("shop");
    pool.setPassword("secret");
    return pool;
  }

  private static Properties read(DataSource source) {
    JdbcLogin login = new ApplicationDatabase(source).login();
    return org.postgresql.Driver.parseURL(login.url(), login.options());
  }

  private static void assertReads(DataSource source) {
    Properties read = read(source);
    assertEquals("a", PGProperty.PG_HOST.getOrDefault(read));
    assertEquals("5433", PGProperty.PG_PORT.getOrDefault(read));
    assertEquals("app", PGProperty.PG_DBNAME.getOrDefault(read));
    assertEquals("verify-full", PGProperty.SSL_MODE.getOrDefault(read));
    assertEquals("shop", PGProperty.USER.getOrDefault(read));
    assertEquals("secret", PGProperty.PASSWORD.getOrDefault(read));
  }

  @Test
  void aPoolCanBeWrappedSeveralTimes() {
    DataSource proxy =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> method.invoke(pool(URL), arguments));
    assertReads(new Wrapper(pool(URL)));
    assertReads(new Delegating(pool(URL)));
    assertReads(new Delegating(new Wrapper(new Delegating(new Wrapper(pool(URL))))));
    assertReads(new Wrapper(proxy));
  }

  @Test
  void theDefaultDatabaseOfRoutesIsUsedOnEveryThread() {
    DataSource ofThisThread = pool("jdbc:postgresql://b/other");
    assertReads(new Delegating(new Routing(ofThisThread, pool(URL))));
    assertThrows(
        IllegalArgumentException.class,
        () -> new ApplicationDatabase(new Routing(ofThisThread, null)));
  }

  @Test
  void aPoolCanNameTheClassOfItsDataSource() {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSourceClassName("org.postgresql.ds.PGSimpleDataSource");
    pool.addDataSourceProperty("serverName", "a");
    pool.addDataSourceProperty("portNumbers", "5433");
    pool.addDataSourceProperty("databaseName", "app");
    pool.addDataSourceProperty("sslMode", "verify-full");
    pool.addDataSourceProperty("user", "replaced");
    pool.setUsername("shop");
    pool.setPassword("secret");
    assertReads(pool);
  }

  @Test
  void aTokenIsReadForEachLogin() {
    AtomicInteger tokens = new AtomicInteger();
    DataSource pool =
        new HikariDataSource() {
          @Override
          public String getJdbcUrl() {
            return URL;
          }

          @Override
          public Credentials getCredentials() {
            return Credentials.of("shop", "token " + tokens.incrementAndGet());
          }
        };
    ApplicationDatabase database = new ApplicationDatabase(new Wrapper(pool));
    assertEquals(0, tokens.get(), "The application can start while there is none.");
    assertEquals("token 1", database.login().options().getProperty("password"));
    assertEquals("token 2", database.login().options().getProperty("password"));

    HikariDataSource withProvider = pool(URL);
    withProvider.setCredentialsProvider(() -> Credentials.of("shop", "of provider"));
    assertEquals("of provider", PGProperty.PASSWORD.getOrDefault(read(withProvider)));
  }

  @Test
  void aTokenThatCannotBeReadIsReported() {
    HikariDataSource pool = pool(URL);
    pool.setCredentialsProvider(() -> {
      throw new IllegalStateException("the token service does not answer");
    });
    ApplicationDatabase database = new ApplicationDatabase(pool);
    String message = assertThrows(BackendException.class, database::login).getMessage();
    assertThat(message).endsWith("the token service does not answer");
  }

  /* The class that opens the socket of a cloud provider reads options that the driver ignores. */
  @Test
  void optionsThatTheDriverDoesNotKnowAreKept() {
    Properties read = read(pool("jdbc:postgresql:///app?cloudInstance=shop:eu:1&user=x"));
    assertEquals("shop:eu:1", read.getProperty("cloudInstance"));
    assertEquals("shop", read.getProperty("user"));
  }

  /** Starts its server itself, as that of Testcontainers does. */
  private static final class StartingDriver implements Driver {

    private final PostgresServer server;
    final AtomicInteger open = new AtomicInteger();

    StartingDriver(PostgresServer server) {
      this.server = server;
    }

    @Override
    public boolean acceptsURL(String url) {
      return url.startsWith("jdbc:tc:");
    }

    @Override
    public Connection connect(String url, Properties options) throws SQLException {
      if (!acceptsURL(url)) {
        return null;
      }
      assertEquals("jdbc:tc:postgresql:16:///app", url);
      Properties own = new Properties(options);
      own.setProperty("user", "primacy");
      Connection direct = new org.postgresql.Driver().connect(Nodes.url(server), own);
      open.incrementAndGet();
      return (Connection)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Connection.class},
              (self, method, arguments) -> {
                if (method.getName().equals("close")) {
                  open.decrementAndGet();
                }
                return method.invoke(direct, arguments);
              });
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties options) {
      return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
      return 1;
    }

    @Override
    public int getMinorVersion() {
      return 0;
    }

    @Override
    public boolean jdbcCompliant() {
      return false;
    }

    @Override
    public Logger getParentLogger() {
      return Logger.getGlobal();
    }
  }

  @Test
  @Tag("service")
  void aDriverCanFindTheServerItself() throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:tc:postgresql:16:///app");
    assertThrows(IllegalArgumentException.class, () -> new ApplicationDatabase(pool));
    try (PostgresServer server = PostgresServer.start()) {
      StartingDriver driver = new StartingDriver(server);
      DriverManager.registerDriver(driver);
      try {
        ApplicationDatabase database = new ApplicationDatabase(pool);
        ConnectionSource source = Nodes.source("n1", database::login);
        try (PostgresConnection connection = source.open("requests")) {
          assertEquals(1, connection.number("SELECT 1"));
          assertEquals(1, driver.open.get());
        }
        assertEquals(0, driver.open.get());
        assertFalse(pool.isRunning());
        assertNull(pool.getHikariPoolMXBean());
      } finally {
        DriverManager.deregisterDriver(driver);
      }
    }
  }
}
