package io.primacy.election.service.health;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.stores.DriverLog;
import io.primacy.election.internal.text.Secrets;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Connects to a database with a JDBC driver on the class path. Each use opens a new connection: a
 * pooled one would only show that the pool works.
 *
 * @param url the JDBC URL
 * @param user empty if the driver needs none
 * @param password never printed
 * @param properties further properties of the driver
 */
public record JdbcAccess(
    String url, Optional<String> user, Optional<String> password, Map<String, String> properties) {

  private static final Setting<String> URL_SETTING =
      Setting.of(
              "url",
              "the database, as jdbc:postgresql://host:port/name",
              "write jdbc:<kind>:... for a driver on the class path, with the password only in"
                  + " 'password'",
              JdbcAccess::url)
          .secret(); // The URL can contain a password although it should not.
  private static final Setting<String> USER =
      Setting.text("user", "the database user").optional().verbatim();
  private static final Setting<String> PASSWORD =
      Setting.text("password", "the user's password").optional().secret();
  private static final Setting<String> PROPERTIES =
      Setting.passThrough("properties", "properties of the driver");

  /**
   * Extracts {@code a:5432,b} from {@code jdbc:postgresql://a:5432,b/ledger}. Messages show only
   * this part, because the others can contain a password.
   */
  private static final Pattern HOSTS_FOR_DISPLAY =
      Pattern.compile("^[a-z0-9:]+//([^/?;@]+)(?:[/?;][^@]*)?$");

  /** The settings that {@link #of} reads. */
  public static final List<Setting<?>> SETTINGS = List.of(URL_SETTING, USER, PASSWORD, PROPERTIES);

  /** The work to do on a connection, see {@link JdbcAccess#with}. */
  @FunctionalInterface
  public interface Work<T> {
    /** Executes statements and returns their result. */
    T on(Statement statement) throws SQLException;
  }

  /** Creates an instance from validated settings. */
  public static JdbcAccess of(Settings settings) {
    return new JdbcAccess(
        settings.get(URL_SETTING),
        settings.find(USER),
        settings.find(PASSWORD),
        settings.below(PROPERTIES));
  }

  /**
   * Opens a connection, uses it and closes it.
   *
   * @param limit the timeout for connecting and for the statement, in whole seconds rounded up; the
   *     drivers of PostgreSQL, MySQL and MariaDB apply it to every read, others as far as they
   *     implement the JDBC timeouts
   * @throws SQLException without the password in its message
   */
  public <T> T with(Duration limit, Work<T> work) throws SQLException {
    // Drivers convert the seconds to an int of milliseconds.
    int seconds = Math.max(1, Durations.intMillis(Durations.capped(limit).plusMillis(999)) / 1000);
    try (Connection connection =
            DriverLog.muted(() -> DriverManager.getConnection(url, properties(seconds)));
        Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(seconds);
      return work.on(statement);
    } catch (SQLException e) {
      throw new SQLException(redacted(String.valueOf(e.getMessage())), e.getSQLState());
    }
  }

  /** Returns the servers in the URL, without its secrets. */
  public Optional<String> hostsForDisplay() {
    return HOSTS_FOR_DISPLAY.matcher(url).results().map(found -> found.group(1)).findFirst();
  }

  private Properties properties(int seconds) {
    Properties all = new Properties();
    if (url.startsWith("jdbc:postgresql:")) {
      // Avoid loginTimeout, for which the driver starts a thread that can hang.
      all.setProperty("connectTimeout", Integer.toString(seconds));
      all.setProperty("socketTimeout", Integer.toString(seconds));
      all.setProperty("ApplicationName", "primacy");
    } else if (url.startsWith("jdbc:mysql:") || url.startsWith("jdbc:mariadb:")) {
      all.setProperty("connectTimeout", seconds + "000"); // In milliseconds.
      all.setProperty("socketTimeout", seconds + "000");
    }
    properties.forEach(all::setProperty);
    user.ifPresent(name -> all.setProperty("user", name));
    password.ifPresent(secret -> all.setProperty("password", secret));
    return all;
  }

  private String redacted(String message) {
    return Secrets.redact(password.map(secret -> message.replace(secret, "***")).orElse(message));
  }

  /**
   * Validates a URL: a driver must accept it, and it must not contain a password. The exceptions
   * need no message, because the setting supplies its own.
   */
  private static String url(String text) {
    try {
      DriverLog.muted(() -> DriverManager.getDriver(text));
    } catch (SQLException e) {
      throw new IllegalArgumentException(e);
    }
    if (text.toLowerCase(java.util.Locale.ROOT).contains("password=")) {
      throw new IllegalArgumentException();
    }
    return text;
  }

  /** Omits the URL and the password, which may be secret. */
  @Override
  public String toString() {
    return "JdbcAccess[user=" + user.orElse("") + "]";
  }
}
