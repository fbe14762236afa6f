package io.primacy.election.mysql;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Logs in with the MySQL or the MariaDB driver, whichever the application has. */
final class Drivers {

  /*
   * Matches the URLs of both drivers. The mode between the scheme and the hosts selects the
   * driver's failover behaviour. It is dropped, because Primacy handles failover itself. The host
   * is empty if a socket factory finds the server.
   */
  private static final Pattern URL =
      Pattern.compile(
          "jdbc:(?:mysql|mariadb)(?::(?<mode>sequential|failover|replication|loadbalance|"
              + "load-balance|load-balance-read|aurora))?:"
              + "//(?<hosts>[^/?]*)(?<database>/[^/?]+(?:\\?.*)?)");

  /*
   * Matches the URLs of drivers that find or start the server themselves, such as
   * jdbc:tc:mysql:8.4:///app. Host lists are excluded, because Primacy could not choose among the
   * hosts.
   */
  private static final Pattern WRAPPING_DRIVER_URL =
      Pattern.compile("jdbc[a-z0-9:-]+:(?:mysql|mariadb):[^/,]*//[^/?,]*/.*");

  private static final Pattern PREFERS_TLS = Pattern.compile("(?i)(?<=[?&]sslMode=)preferred");

  /** The URL schemes: MariaDB's at index 0, and MySQL's at index 1. */
  private static final List<String> SCHEMES = List.of("jdbc:mariadb:", "jdbc:mysql:");

  /** The driver classes, in the same order as the schemes. */
  private static final List<String> DRIVER_CLASSES =
      List.of("org.mariadb.jdbc.Driver", "com.mysql.cj.jdbc.Driver");

  private static final List<String> DRIVER_PACKAGE_PREFIXES =
      List.of("com.mysql.cj.jdbc.", "org.mariadb.jdbc.");

  /** Describes the data sources for MySQL and MariaDB. */
  static final ApplicationDataSource.Kind KIND =
      new ApplicationDataSource.Kind(
          "a MySQL or MariaDB database",
          "primacy.election.mysql.url",
          url -> accepts(url) || wrappingDriver(url).isPresent(),
          List.of("com.mysql.cj.jdbc.MysqlDataSource", "org.mariadb.jdbc.MariaDbDataSource"),
          Drivers::newDataSource);

  private Drivers() {}

  /** Instantiates the data source class that a connection pool names, if either driver has it. */
  private static Optional<DataSource> newDataSource(String className) {
    if (DRIVER_PACKAGE_PREFIXES.stream().noneMatch(className::startsWith)) {
      return Optional.empty();
    }
    try {
      Object created =
          Class.forName(className, /* initialize= */ true, Drivers.class.getClassLoader())
              .getDeclaredConstructor()
              .newInstance();
      return created instanceof DataSource source ? Optional.of(source) : Optional.empty();
    } catch (ReflectiveOperationException | LinkageError _) {
      // Treat the class as unknown. The caller's error then tells the user what to configure.
      return Optional.empty();
    }
  }

  /** Returns whether this is a MySQL or MariaDB URL that includes a database name. */
  static boolean accepts(String url) {
    return URL.matcher(url).matches();
  }

  /** Connects with a driver that accepts the URL, or the same URL with the other scheme. */
  static Connection open(JdbcLogin login) throws SQLException {
    Matcher url = URL.matcher(login.url());
    if (!url.matches()) {
      Driver wrapper = wrappingDriver(login.url()).orElse(null);
      Connection connection =
          wrapper == null ? null : wrapper.connect(login.url(), login.options());
      if (connection == null) {
        throw new SQLException("The database URL is not a MySQL or MariaDB URL.");
      }
      return connection;
    }
    boolean isMysql = login.url().startsWith("jdbc:mysql:");
    // Try the driver for the URL's scheme first.
    for (int driverIndex : isMysql ? new int[] {1, 0} : new int[] {0, 1}) {
      Optional<Driver> driver = loadDriver(DRIVER_CLASSES.get(driverIndex));
      if (driver.isPresent()) {
        String host = driverIndex == 0 ? Hosts.forMariadb(url.group("hosts")) : url.group("hosts");
        Connection connection =
            connect(
                driver.get(),
                SCHEMES.get(driverIndex) + "//" + host + url.group("database"),
                login);
        if (connection != null) {
          return connection;
        }
      }
    }
    throw BackendException.refused(
        "There is no driver for the database. Add com.mysql:mysql-connector-j or"
            + " org.mariadb.jdbc:mariadb-java-client to the class path.");
  }

  private static Optional<Driver> wrappingDriver(String url) {
    try {
      return WRAPPING_DRIVER_URL.matcher(url).matches()
          ? Optional.of(DriverManager.getDriver(url))
          : Optional.empty();
    } catch (SQLException _) {
      return Optional.empty(); // There is no such driver.
    }
  }

  /*
   * Connects, and emulates MySQL's sslMode=PREFERRED for MariaDB Connector/J, which lacks it.
   * Verified TLS is tried first, because that driver refuses some ways of logging in without it.
   * The fallback is unverified TLS, or none if the server has no TLS.
   */
  private static @Nullable Connection connect(Driver driver, String url, JdbcLogin login)
      throws SQLException {
    Matcher mode = PREFERS_TLS.matcher(url);
    String effectiveUrl = url;
    if (url.startsWith("jdbc:mariadb:") && mode.find()) {
      try {
        return driver.connect(mode.replaceAll("verify-full"), login.options());
      } catch (SQLException e) {
        if (!MysqlErrors.lacksTls(e) && !MysqlErrors.isUntrusted(e)) {
          throw e;
        }
        effectiveUrl = mode.replaceAll(MysqlErrors.lacksTls(e) ? "disable" : "trust");
      }
    }
    return driver.connect(effectiveUrl, login.options());
  }

  /**
   * Returns one URL for each host that can be the primary, which excludes hosts marked as replicas.
   */
  static List<String> primaryUrls(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      return WRAPPING_DRIVER_URL.matcher(text).matches() ? List.of(text) : List.of();
    }
    boolean isMysql = text.startsWith("jdbc:mysql:");
    boolean isReplication = "replication".equals(url.group("mode"));
    return Hosts.primaries(url.group("hosts"), isReplication, isMysql).stream()
        .map(host -> SCHEMES.get(isMysql ? 1 : 0) + "//" + host + url.group("database"))
        .toList();
  }

  /** Returns one URL for each host, including replicas. */
  static List<String> allUrls(String text) {
    Matcher url = URL.matcher(text);
    String scheme = SCHEMES.get(text.startsWith("jdbc:mysql:") ? 1 : 0);
    return url.matches()
        ? Hosts.all(url.group("hosts")).stream()
            .map(host -> scheme + "//" + host + url.group("database"))
            .toList()
        : primaryUrls(text);
  }

  /** Returns the name and port of the only host in the URL. */
  static String address(JdbcLogin login) {
    Matcher url = URL.matcher(login.url());
    return url.matches() ? Hosts.address(url.group("hosts")) : "";
  }

  /*
   * Loads a driver without DriverManager, which discovers drivers only once per process, using the
   * current thread's class loader. That loader may see Primacy's jar but not the driver's.
   */
  private static Optional<Driver> loadDriver(String name) {
    for (ClassLoader loader :
        new ClassLoader[] {
          Drivers.class.getClassLoader(), Thread.currentThread().getContextClassLoader()
        }) {
      try {
        Object created =
            Class.forName(name, /* initialize= */ true, loader)
                .getDeclaredConstructor()
                .newInstance();
        if (created instanceof Driver driver) {
          return Optional.of(driver);
        }
      } catch (ReflectiveOperationException | LinkageError _) {
        // The application has the other driver, or none.
      }
    }
    return Optional.empty();
  }
}
