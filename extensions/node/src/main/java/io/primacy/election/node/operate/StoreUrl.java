package io.primacy.election.node.operate;

import io.primacy.election.node.console.CommandException;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that a store URL stands for. No message quotes the URL, because it may contain a
 * password.
 *
 * @param provider the name of the store
 * @param settings the values below {@code election.<provider>.}
 */
record StoreUrl(String provider, Map<String, String> settings) {

  private static final Pattern DATABASE =
      Pattern.compile(
          "jdbc:(postgresql|mysql|mariadb):.+|(postgres|postgresql|mysql|mariadb)://.*");

  /** Drivers that pass the rest of the URL on to the database's own driver. */
  private static final Pattern WRAPPER =
      Pattern.compile("^jdbc:(p6spy|otel|tracing|log4jdbc|aws-wrapper):");

  private static final Pattern URL =
      Pattern.compile("(?<scheme>[a-z][a-z0-9-]*)://(?<address>[^?@]*)(?:\\?(?<query>.*))?");

  private static final String POSTGRES = "postgres";
  private static final String MYSQL = "mysql";
  private static final String ZOOKEEPER = "zookeeper";
  private static final String USER = "user";
  private static final String PASSWORD = "password";

  StoreUrl {
    settings = Map.copyOf(settings);
  }

  /**
   * Reads a JDBC URL, or {@code STORE://ADDRESS?SETTING=VALUE}.
   *
   * @throws CommandException if it has another form
   */
  static StoreUrl parse(String text) {
    UrlLogin login = UrlLogin.split(WRAPPER.matcher(text).replaceFirst("jdbc:"));
    boolean isDatabase = DATABASE.matcher(login.url()).matches();
    if (isDatabase) {
      login = login.extractLoginParameters();
    }
    StoreUrl store = isDatabase ? parseDatabaseUrl(login.url()) : parseOtherUrl(login.url());
    return store.with(USER, login.user()).with(PASSWORD, login.password());
  }

  private static StoreUrl parseDatabaseUrl(String text) {
    String url =
        text.startsWith("jdbc:") ? text : "jdbc:" + text.replaceFirst("^postgres:", "postgresql:");
    return url.startsWith("jdbc:postgresql:")
        ? new StoreUrl(POSTGRES, Map.of("url", url))
        : new StoreUrl(MYSQL, Map.of("url", url));
  }

  private static StoreUrl parseOtherUrl(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw CommandException.refused(
          "The URL does not name a store. Write jdbc:postgresql://HOST/DATABASE,"
              + " jdbc:mysql://HOST/DATABASE, zookeeper://HOST:PORT, kubernetes://NAMESPACE or"
              + " raft://HOST:PORT.");
    }
    String provider = url.group("scheme");
    String query = Objects.requireNonNullElse(url.group("query"), "");
    Map<String, String> settings = new TreeMap<>();
    String address = url.group("address").replaceFirst("/$", "");
    if (!address.isEmpty()) {
      // A list of NAME=HOST:PORT entries names voters. Anything else is an address to connect to.
      String addressSetting = address.contains("=") ? "members" : "connect";
      settings.put(provider.equals("kubernetes") ? "namespace" : addressSetting, address);
    }
    for (String parameter : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      int equals = parameter.indexOf('=');
      if (equals < 1) {
        throw CommandException.refused("Write each parameter of the URL as SETTING=VALUE.");
      }
      settings.put(
          parameter.substring(0, equals), UrlLogin.percentDecode(parameter.substring(equals + 1)));
    }
    return new StoreUrl(provider, settings);
  }

  /** Sets or replaces a setting, if there is a value. */
  StoreUrl with(String setting, Optional<String> value) {
    Map<String, String> changed = new TreeMap<>(settings);
    value.filter(text -> !text.isEmpty()).ifPresent(text -> changed.put(setting, text));
    return new StoreUrl(provider, changed);
  }

  StoreUrl withUser(Optional<String> user) {
    return with(USER, user);
  }

  StoreUrl withPassword(String password) {
    return with(PASSWORD, Optional.of(password));
  }

  /**
   * Fills in a missing user and secrets from the environment. The variables are shared by all
   * stores on a machine, so each is applied only where it makes sense.
   */
  StoreUrl withEnvironment(Map<String, String> environment) {
    StoreUrl url = this;
    if (isDatabase() || provider.equals(ZOOKEEPER)) {
      url = url.withDefaultFrom(environment, USER, "PRIMACY_USER");
    }
    if (isDatabase()) {
      String clientVariable = provider.equals(POSTGRES) ? "PGPASSWORD" : "MYSQL_PWD";
      return url.withDefaultFrom(
          environment, PASSWORD, "PRIMACY_PASSWORD", "PRIMACY_DATABASE_PASSWORD", clientVariable);
    }
    if (url.settings.containsKey(USER)) {
      url = url.withDefaultFrom(environment, PASSWORD, "PRIMACY_PASSWORD");
    } else if (provider.equals(ZOOKEEPER)) {
      url = url.withDefaultFrom(environment, "auth", "PRIMACY_ZOOKEEPER_AUTH");
    }
    for (String file : List.of("tls-keystore", "tls-truststore")) {
      if (settings.containsKey(file)) {
        url = url.withDefaultFrom(environment, file + "-password", "PRIMACY_KEYSTORE_PASSWORD");
      }
    }
    return url;
  }

  private StoreUrl withDefaultFrom(
      Map<String, String> environment, String setting, String... variables) {
    return settings.containsKey(setting)
        ? this
        : with(
            setting,
            Stream.of(variables)
                .map(variable -> environment.getOrDefault(variable, ""))
                .filter(value -> !value.isEmpty())
                .findFirst());
  }

  /**
   * Returns whether the store is a database. Only its server then knows whether a user needs a
   * password.
   */
  boolean isDatabase() {
    return provider.equals(POSTGRES) || provider.equals(MYSQL);
  }

  /** Returns whether a login is needed but no password is known. */
  boolean lacksPassword() {
    return (isDatabase() || settings.containsKey(USER)) && !settings.containsKey(PASSWORD);
  }

  /** Returns the settings under their full configuration keys. */
  Map<String, String> keys() {
    Map<String, String> effective = new TreeMap<>(settings);
    if (provider.equals(ZOOKEEPER)
        && effective.containsKey(USER)
        && effective.containsKey(PASSWORD)) {
      effective.put("auth", effective.remove(USER) + ":" + effective.remove(PASSWORD));
    } else if (provider.equals(ZOOKEEPER) && effective.containsKey(USER)) {
      throw CommandException.refused("A ZooKeeper user needs a password. Set PRIMACY_PASSWORD.");
    }
    if (provider.equals(MYSQL)) {
      effective.computeIfPresent("url", (_, url) -> MysqlTlsMode.makeExplicit(url));
    }
    Map<String, String> keys = new TreeMap<>(Map.of("election.provider", provider));
    effective.forEach((setting, value) -> keys.put("election." + provider + "." + setting, value));
    return keys;
  }

  /** Omits the values, which may be secret. */
  @Override
  public String toString() {
    return provider + " with " + new TreeSet<>(settings.keySet());
  }
}
