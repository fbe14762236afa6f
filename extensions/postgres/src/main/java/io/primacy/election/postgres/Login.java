package io.primacy.election.postgres;

import io.primacy.election.internal.stores.Loopback;
import io.primacy.election.internal.stores.ShortFile;
import io.primacy.election.spi.embedded.TlsFiles;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.SslMode;

/** Logs in with the PostgreSQL driver, or with a driver that wraps it. */
final class Login {

  /*
   * Matches the URLs of drivers that find or start the server themselves, such as
   * jdbc:tc:postgresql:16:///app.
   */
  private static final Pattern WRAPPER_DRIVER_URL =
      Pattern.compile("jdbc[a-z0-9:-]*:(postgresql|postgis|timescaledb|pgvector):.*");

  private static final Pattern HOSTS = Pattern.compile("^([^/?]*//)([^/?]+)");

  private static final List<PGProperty> KEY_FILES =
      List.of(PGProperty.SSL_KEY, PGProperty.SSL_CERT, PGProperty.SSL_ROOT_CERT);

  private Login() {}

  /** Returns whether a driver can open a PostgreSQL database with this URL. */
  static boolean isSupportedUrl(String url) {
    if (url.startsWith("jdbc:postgresql:")) {
      return Driver.parseURL(url, new Properties()) != null;
    }
    try {
      return WRAPPER_DRIVER_URL.matcher(url).matches() && DriverManager.getDriver(url) != null;
    } catch (SQLException _) {
      return false; // There is no such driver.
    }
  }

  /**
   * Returns one login for each server in the URL. A URL that names no servers is left unchanged.
   */
  static List<JdbcLogin> servers(JdbcLogin login) {
    String type = PGProperty.TARGET_SERVER_TYPE.getName();
    List<String> urls = splitByAuthority(login.url());
    if (urls.isEmpty() || parseHosts(new JdbcLogin(urls.getFirst(), login.options())).size() > 1) {
      urls = splitByParameters(login);
    }
    // With one URL per server, Primacy finds the primary itself, so the driver must accept any
    // server.
    return urls.isEmpty()
        ? List.of(login.with(type, "primary"))
        : urls.stream().map(url -> new JdbcLogin(url, login.options()).with(type, "any")).toList();
  }

  /*
   * Returns one URL for each host in the authority. Another driver's URL with a single host is left
   * alone, because that driver may give the name its own meaning, such as a container's name.
   */
  private static List<String> splitByAuthority(String url) {
    Matcher hosts = HOSTS.matcher(url);
    if (!hosts.find() || !(url.startsWith("jdbc:postgresql:") || hosts.group(2).contains(","))) {
      return List.of();
    }
    return Arrays.stream(hosts.group(2).split(",", -1))
        .map(host -> hosts.group(1) + host + url.substring(hosts.end()))
        .toList();
  }

  /*
   * Returns one URL for each host that is listed outside the authority. The driver also accepts a
   * host list in the host and port parameters, in its properties, and in a service file. The last
   * parameter in the URL overrides all of these.
   */
  private static List<String> splitByParameters(JdbcLogin login) {
    List<Host> hosts = parseHosts(login);
    String start = login.url() + (login.url().contains("?") ? "&" : "?");
    return hosts.size() < 2
        ? List.of()
        : hosts.stream()
            .map(host -> start + "PGHOST=" + encoded(host.name) + "&PGPORT=" + encoded(host.port))
            .toList();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private record Host(String name, String port) {}

  /* Returns the hosts as the driver parses them, or none for the URL of another driver. */
  private static List<Host> parseHosts(JdbcLogin login) {
    Properties properties = Driver.parseURL(login.url(), login.options());
    List<Host> hosts = new ArrayList<>();
    if (properties != null) {
      String[] names = properties.getProperty(PGProperty.PG_HOST.getName(), "").split(",", -1);
      String[] ports = properties.getProperty(PGProperty.PG_PORT.getName(), "").split(",", -1);
      for (int i = 0; i < names.length; i++) {
        hosts.add(new Host(names[i], ports[Math.min(i, ports.length - 1)]));
      }
    }
    return hosts;
  }

  /** Returns the host and port of one of the {@link #servers}, without credentials. */
  static String address(JdbcLogin server) {
    List<Host> hosts = parseHosts(server);
    if (!hosts.isEmpty()) {
      return hosts.getFirst().name + ":" + hosts.getFirst().port;
    }
    Matcher host = HOSTS.matcher(server.url());
    return host.find() ? host.group(2).replaceFirst(".*@", "") : "";
  }

  /**
   * How a connection reaches its server.
   *
   * @param address the server's host and port in the URL
   * @param isVerified whether the driver has verified the server's certificate
   */
  record Route(String address, boolean isLoopback, boolean isVerified) {}

  /** Returns the route of a connection that was opened with this login. */
  static Route route(JdbcLogin login, Connection connection) throws SQLException {
    // Another driver, such as that of Testcontainers, passes on a URL of its own making.
    String url = unwrapDriverConnection(connection).getMetaData().getURL();
    JdbcLogin actual = new JdbcLogin(String.valueOf(url), login.options());
    return new Route(address(login), Loopback.isAddress(address(actual)), isVerified(actual));
  }

  static boolean isVerified(JdbcLogin login) throws SQLException {
    Properties properties = Driver.parseURL(login.url(), login.options());
    return properties != null
        && SslMode.of(properties).verifyCertificate()
        && !String.valueOf(PGProperty.SSL_FACTORY.getOrDefault(properties))
            .endsWith("NonValidatingFactory");
  }

  /** Opens a connection, possibly a wrapped one. {@link #unwrapDriverConnection} unwraps it. */
  static Connection open(JdbcLogin login) throws SQLException {
    rejectOversizedKeyFiles(login);
    String url = login.url();
    java.sql.Driver driver =
        url.startsWith("jdbc:postgresql:") ? new Driver() : DriverManager.getDriver(url);
    Connection connection = driver.connect(url, login.options());
    if (connection == null) {
      throw new SQLException("The driver does not accept the database URL.");
    }
    return connection;
  }

  /*
   * Rejects oversized key and certificate files, which the driver would read in full. The driver
   * also has default locations for such files; those are not checked here.
   */
  private static void rejectOversizedKeyFiles(JdbcLogin login) throws SQLException {
    Properties properties = Driver.parseURL(login.url(), login.options());
    for (PGProperty file : properties == null ? List.<PGProperty>of() : KEY_FILES) {
      String name = file.getOrDefault(properties);
      try {
        ShortFile.require(Path.of(name == null ? "" : name), TlsFiles.LARGEST);
      } catch (IOException e) {
        throw new SQLException(
            e.getMessage() + " with " + file.getName() + " in the database URL.", e);
      } catch (InvalidPathException _) {
        // The driver reports the invalid path when it connects.
      }
    }
  }

  /**
   * Unwraps the PostgreSQL driver's own connection. A wrapping driver could trace every statement,
   * or silently fail over to another server.
   */
  static Connection unwrapDriverConnection(Connection connection) {
    try {
      return connection.unwrap(PGConnection.class) instanceof Connection found ? found : connection;
    } catch (SQLException _) {
      return connection; // Not a PostgreSQL connection; its first use will report that.
    }
  }
}
