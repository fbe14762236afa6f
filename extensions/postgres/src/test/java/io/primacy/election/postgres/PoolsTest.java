package io.primacy.election.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalConnectionFactoryConfigurationSupplier;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Primacy can connect with the password and options of each kind of application data source. */
@Tag("service")
final class PoolsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private static final String PASSWORD = "orange kettle&50%=;";
  private static final String SCHEMA = "north"; // Stands for all options of the driver.

  @BeforeAll
  static void requirePassword() throws Exception {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE ROLE shop LOGIN PASSWORD '" + PASSWORD + "'");
      Path access = Path.of(text(connection, "SHOW hba_file"));
      Files.writeString(access, "host all shop all scram-sha-256\n" + Files.readString(access));
      statement.execute("SELECT pg_reload_conf()");
    }
  }

  private static String url() {
    return "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres";
  }

  private static HikariDataSource hikari(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername("shop");
    pool.setPassword(PASSWORD);
    pool.addDataSourceProperty("currentSchema", CharBuffer.wrap(SCHEMA)); // Not only strings.
    return pool;
  }

  @Test
  void aHikariLoginWorksOnlyWithTheRightPassword() throws Exception {
    try (HikariDataSource pool = hikari(url())) {
      assertConnects(pool);
      pool.setPassword("wrong");
      assertThrows(SQLException.class, () -> assertConnects(pool));
    }
  }

  @Test
  void anEmptyPasswordDoesNotReplaceTheOneInTheUrl() throws Exception {
    String password = URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8);
    try (HikariDataSource pool = hikari(url() + "?password=" + password)) {
      pool.setPassword("");
      assertConnects(pool);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql:///postgres?socketFactory=FACTORY&socketFactoryArg=PORT",
        "jdbc:postgresql:postgres?host=127.0.0.1&port=PORT",
        "jdbc:postgresql://127.0.0.1:PORT,127.0.0.1:PORT/postgres",
        "jdbc:p6spy:postgresql://127.0.0.1:PORT/postgres",
        "jdbc:otel:postgresql://127.0.0.1:PORT/postgres",
        "jdbc:aws-wrapper:postgresql://127.0.0.1:PORT/postgres"
      })
  void eachFormOfUrlConnects(String form) throws Exception {
    String url =
        form.replace("PORT", "" + server.port()).replace("FACTORY", Tunnel.class.getName());
    try (HikariDataSource pool = hikari(url)) {
      assertConnects(pool);
    }
  }

  @Test
  void theLoginOfATomcatPoolWorks() throws Exception {
    var pool = new org.apache.tomcat.jdbc.pool.DataSource();
    pool.setUrl(url());
    pool.setUsername("shop");
    pool.setPassword(PASSWORD);
    pool.setConnectionProperties("currentSchema=" + SCHEMA);
    assertConnects(pool);
    // This pool does not support unwrap, so only the field of the wrapper leads to it.
    assertConnects(new ApplicationDatabaseTest.Wrapper(pool));
  }

  @Test
  void theDriversDataSourceWorksAloneAndInsideTomcat() throws Exception {
    PGSimpleDataSource driver = new PGSimpleDataSource();
    driver.setUrl(url());
    driver.setUser("shop");
    driver.setPassword(PASSWORD);
    driver.setCurrentSchema(SCHEMA);
    assertConnects(driver);
    var pool = new org.apache.tomcat.jdbc.pool.DataSource();
    pool.setDataSource(driver);
    assertConnects(pool);
  }

  @Test
  void theLoginOfADbcpPoolWorks() throws Exception {
    try (BasicDataSource pool = new BasicDataSource()) {
      pool.setUrl(url());
      pool.setUsername("shop");
      pool.setPassword(PASSWORD);
      pool.addConnectionProperty("currentSchema", SCHEMA);
      assertConnects(pool);
    }
  }

  @Test
  void theLoginOfAC3p0PoolWorks() throws Exception {
    ComboPooledDataSource pool = new ComboPooledDataSource();
    try {
      Properties options = new Properties();
      options.setProperty("currentSchema", SCHEMA);
      pool.setProperties(options);
      pool.setJdbcUrl(url());
      pool.setUser("shop");
      pool.setPassword(PASSWORD);
      assertConnects(pool);
    } finally {
      pool.close();
    }
  }

  @Test
  void anAgroalLoginWorksWithAUrlOrADataSourceClass() throws Exception {
    try (AgroalDataSource pool = agroal(login -> login.jdbcUrl(url()))) {
      assertConnects(pool);
      assertConnects(new ApplicationDatabaseTest.Wrapper(pool));
    }
    try (AgroalDataSource pool =
        agroal(login ->
            login
                .connectionProviderClass(PGSimpleDataSource.class)
                .jdbcProperty("serverName", "127.0.0.1")
                .jdbcProperty("portNumber", "" + server.port())
                .jdbcProperty("databaseName", "postgres"))) {
      assertConnects(pool);
    }
  }

  private static AgroalDataSource agroal(
      UnaryOperator<AgroalConnectionFactoryConfigurationSupplier> address) throws SQLException {
    var configuration = new AgroalDataSourceConfigurationSupplier();
    address
        .apply(
            configuration.connectionPoolConfiguration().maxSize(1).connectionFactoryConfiguration())
        .principal(new NamePrincipal("shop"))
        .credential(new SimplePassword(PASSWORD))
        .jdbcProperty("currentSchema", SCHEMA);
    return AgroalDataSource.from(configuration);
  }

  private static void assertConnects(DataSource source) throws SQLException {
    for (JdbcLogin login : Login.servers(new ApplicationDatabase(source).login())) {
      try (Connection connection = Login.open(login)) {
        assertEquals("shop", text(connection, "SELECT current_user"));
        assertEquals(SCHEMA, text(connection, "SHOW search_path"));
      }
    }
  }

  private static String text(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }

  /** Finds the server without a host in the URL, as the socket factory of Cloud SQL does. */
  public static final class Tunnel extends SocketFactory {

    private final int port;

    public Tunnel(String port) {
      this.port = Integer.parseInt(port);
    }

    @Override
    public Socket createSocket() throws IOException {
      return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public Socket createSocket(String host, int ignored) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int ignored) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(String host, int ignored, InetAddress local, int localPort)
        throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int ignored, InetAddress local, int localPort)
        throws IOException {
      return createSocket();
    }
  }
}
