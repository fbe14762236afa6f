package io.primacy.election.spi.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL, the credentials and the options with which a connection is opened. It has no {@code
 * toString}, because it contains the password.
 */
public final class JdbcLogin {

  /** The SQL state of an error if no server can be reached, or none that accepts writes. */
  public static final String NO_PRIMARY = "08001";

  private static final Pattern SERVERS =
      Pattern.compile("(?<=^jdbc:(postgresql|mysql|mariadb)://)[^/?]+");

  /* A comma in parentheses belongs to the description of one server. */
  private static final Pattern BETWEEN_SERVERS = Pattern.compile(",(?![^(]*\\))");

  private final Properties options;
  private String url;

  /**
   * @param options the options for the driver, for example those for TLS
   */
  public JdbcLogin(String url, Properties options) {
    this.url = url;
    this.options = asText(options);
  }

  /**
   * Returns a copy in which all values are strings, including those such as {@code ssl =
   * Boolean.TRUE}.
   */
  static Properties asText(Properties options) {
    Properties copy = new Properties();
    options.stringPropertyNames().forEach(key -> copy.setProperty(key, options.getProperty(key)));
    options.forEach((key, value) -> copy.setProperty(key.toString(), value.toString()));
    return copy;
  }

  /** Sets an option, overriding any value in the URL. */
  public JdbcLogin with(String option, String value) {
    // MariaDB Connector/J ignores the case of a name, and takes a name without a value for true.
    String parameter = "(?i)(?<=[?&])" + Pattern.quote(option) + "(=[^&]*)?(&|$)";
    url = url.replaceAll(parameter, "");
    options.setProperty(option, value);
    return this;
  }

  /** Returns the URL without the parameters that {@link #with} has replaced. */
  public String url() {
    return url;
  }

  /** Returns the options that are passed to the driver along with the URL. */
  public Properties options() {
    return options;
  }

  /**
   * Returns one login for each server that the URL names, in random order. Given the whole list, a
   * driver would report only why the last server is unsuitable, and could silently fail over to
   * another one. Empty if the URL does not contain the names of servers.
   */
  public List<JdbcLogin> servers() {
    Matcher names = SERVERS.matcher(url);
    if (!names.find()) {
      return List.of();
    }
    List<JdbcLogin> servers = new ArrayList<>();
    for (String name : BETWEEN_SERVERS.split(names.group(), -1)) {
      servers.add(new JdbcLogin(names.replaceFirst(Matcher.quoteReplacement(name)), options));
    }
    Collections.shuffle(servers);
    return List.copyOf(servers);
  }

  /** Connects to one server. */
  @FunctionalInterface
  public interface Opener<T> {

    /**
     * Opens the connection.
     *
     * @throws SQLException if the server is unsuitable; with {@link #NO_PRIMARY} and without a
     *     cause if it answers and is not the primary
     */
    T open(JdbcLogin server) throws SQLException;
  }

  /** Prefers an error that a server returned to a server that is unreachable or not the primary. */
  static SQLException mostInformative(List<SQLException> refusals) {
    return Collections.max(refusals, Comparator.comparingInt(JdbcLogin::importance));
  }

  /*
   * Ranks a replica lowest, then a connection failure (SQL state class 08), then any other error.
   */
  private static int importance(SQLException refusal) {
    String state = String.valueOf(refusal.getSQLState());
    boolean isReplica = state.equals(NO_PRIMARY) && refusal.getCause() == null;
    return isReplica ? 0 : state.startsWith("08") ? 1 : 2;
  }
}
