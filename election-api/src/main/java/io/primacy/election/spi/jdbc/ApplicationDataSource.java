package io.primacy.election.spi.jdbc;

import io.primacy.election.spi.BackendException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the data source of the application how it logs in to its database, and takes no
 * connection from it. Looks through data sources that only wrap another one.
 */
public final class ApplicationDataSource {

  private static final int MAX_LEVELS = 100; // Of data sources that wrap each other.

  private static final String[] URL = {"getJdbcUrl", "getUrl", "getURL", "jdbcUrl"};
  private static final String[] USER = {"getUsername", "getUserName", "getUser"};
  private static final String[] PASSWORD = {"getPassword"};
  private static final String[] OPTIONS = {
    "getDataSourceProperties",
    "getDbProperties",
    "getConnectionProperties",
    "getProperties",
    "jdbcProperties", // Of Agroal.
    "exposeAsProperties" // Of MySQL Connector/J.
  };

  /* Of a data source that chooses one for each thread: the threads of Primacy have no choice. */
  private static final String DEFAULT_OF_ROUTES = "getResolvedDefaultDataSource";

  private static final String[] WRAPPED = {
    "getTargetDataSource",
    "getDelegate",
    "getDataSource",
    "getWrappedDataSource",
    "getRealDataSource"
  };

  /*
   * What a wrapper without such a method can contain. Routes come first: they would answer for a pool
   * with the one that they choose for this thread.
   */
  private static final List<String> KNOWN =
      List.of(
          "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource",
          "com.zaxxer.hikari.HikariDataSource",
          "org.apache.tomcat.jdbc.pool.DataSourceProxy",
          "org.apache.commons.dbcp2.BasicDataSource",
          "com.mchange.v2.c3p0.AbstractComboPooledDataSource",
          "io.agroal.api.AgroalDataSource",
          "oracle.ucp.jdbc.PoolDataSource",
          "org.springframework.jdbc.datasource.AbstractDriverBasedDataSource");

  /** HikariCP then reads the credentials from the methods that it read before version 6. */
  private static final String HIKARI_WITHOUT_CREDENTIALS =
      "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

  /**
   * The databases that a store can use, and their drivers.
   *
   * @param title for messages: "a PostgreSQL database"
   * @param setting the setting that contains the URL instead of a data source
   * @param accepts whether a driver can open such a database with this URL
   * @param dataSources the names of the data sources of the drivers, or of their common classes
   * @param create returns a new data source of the driver for a pool that only names its class
   */
  public record Kind(
      String title,
      String setting,
      Predicate<String> accepts,
      List<String> dataSources,
      Function<String, Optional<DataSource>> create) {}

  /* The driver of a tool that observes the connections of the application, or chooses a server. */
  private static final Pattern WRAPPER = Pattern.compile("(?<=^jdbc:)(?:aws-wrapper|p6spy|otel):");

  private final DataSource source;
  private final Kind kind;

  /**
   * @throws IllegalArgumentException if the data source does not contain the URL of such a database
   */
  public ApplicationDataSource(DataSource source, Kind kind) {
    this.source = source;
    this.kind = kind;
    requireUrl(levels());
  }

  /** Reads everything again, because the application may change its password. */
  public JdbcLogin login() {
    List<DataSource> levels = levels();
    JdbcLogin login = new JdbcLogin(requireUrl(levels), options(levels.get(levels.size() - 1)));
    for (DataSource level : levels) {
      Properties credentials = credentials(settings(level));
      for (String name : credentials.stringPropertyNames()) {
        String value = credentials.getProperty(name);
        if (!value.isEmpty()) { // An empty password must not replace the one in the URL.
          login.with(name, value);
        }
      }
      if (!credentials.isEmpty()) {
        break;
      }
    }
    return login;
  }

  /*
   * The object that has the settings of a data source. Agroal keeps them in its configuration, and
   * Tomcat's pool itself returns a placeholder text instead of its password.
   */
  private static Object settings(Object source) {
    Object tomcat = property(Object.class, source, "getPoolProperties");
    if (tomcat != null && method(tomcat, "getDbProperties") != null) {
      return tomcat;
    }
    Object agroal =
        nested(
            source,
            "getConfiguration",
            "connectionPoolConfiguration",
            "connectionFactoryConfiguration");
    return agroal == null ? source : agroal;
  }

  private static Properties options(DataSource source) {
    Properties options = property(Properties.class, settings(source), OPTIONS);
    return options == null ? optionsOfDbcp(source) : options;
  }

  /* DBCP has no public getter, and without its options, a login could use no TLS. */
  private static Properties optionsOfDbcp(DataSource source) {
    for (Class<?> type = source.getClass(); type != null; type = type.getSuperclass()) {
      if (type.getName().endsWith(".dbcp2.BasicDataSource")) {
        try {
          Method getter = type.getDeclaredMethod("getConnectionProperties");
          if (getter.trySetAccessible() && invoke(getter, source) instanceof Properties found) {
            return found;
          }
        } catch (NoSuchMethodException e) {
          break; // Another version, for which the options must be in the URL.
        }
      }
    }
    return new Properties();
  }

  /** The user and the password, as options of the driver. */
  private static Properties credentials(Object settings) {
    Collection<?> providers = property(Collection.class, settings, "securityProviders");
    if (providers != null) {
      return credentialsOfAgroal(settings, providers);
    }
    Object owner = withCredentials(settings);
    Properties found = new Properties();
    Optional.ofNullable(property(String.class, owner, USER))
        .ifPresent(user -> found.setProperty("user", user));
    Optional.ofNullable(property(String.class, owner, PASSWORD))
        .ifPresent(password -> found.setProperty("password", password));
    return found;
  }

  /* The first provider that knows a credential converts it, for example by asking a vault. */
  private static Properties credentialsOfAgroal(Object settings, Collection<?> providers) {
    List<Object> credentials = new ArrayList<>();
    Optional.ofNullable(property(Object.class, settings, "principal")).ifPresent(credentials::add);
    Collection<?> others = property(Collection.class, settings, "credentials");
    credentials.addAll(others == null ? List.of() : others);
    Properties found = new Properties();
    for (Object credential : credentials) {
      for (Object provider : providers) {
        Method convert = method(provider, "getSecurityProperties", Object.class);
        if (convert != null && invoke(convert, provider, credential) instanceof Properties some) {
          found.putAll(some);
          break;
        }
      }
    }
    return found;
  }

  /* HikariCP asks for the credentials at each login, for example for a token that expires. */
  private static Object withCredentials(Object level) {
    Object provider = property(Object.class, level, "getCredentialsProvider");
    if (provider == null && Boolean.getBoolean(HIKARI_WITHOUT_CREDENTIALS)) {
      return level;
    }
    Object found = property(Object.class, provider == null ? level : provider, "getCredentials");
    return found == null ? level : found;
  }

  private String requireUrl(List<DataSource> levels) {
    String found = urlOf(levels.get(levels.size() - 1));
    String url = found == null ? null : WRAPPER.matcher(found).replaceFirst("");
    if (url == null || !kind.accepts.test(url)) {
      throw new IllegalArgumentException(
          "Cannot read the URL of "
              + kind.title
              + " from "
              + source.getClass().getName()
              + ". Set "
              + kind.setting
              + " instead of passing a data source.");
    }
    return url;
  }

  private static @Nullable String urlOf(DataSource source) {
    String url = property(String.class, settings(source), URL);
    return url == null || url.isEmpty() ? null : url;
  }

  /** The data source, what it wraps, and so on, up to the one that has a URL. */
  public List<DataSource> levels() {
    List<DataSource> levels = new ArrayList<>();
    DataSource level = source;
    while (level != null && levels.size() < MAX_LEVELS) {
      levels.add(level);
      level = urlOf(level) == null ? wrappedBy(level) : null;
    }
    return levels;
  }

  private @Nullable DataSource wrappedBy(DataSource outer) {
    if (method(outer, DEFAULT_OF_ROUTES) != null) {
      return property(DataSource.class, outer, DEFAULT_OF_ROUTES);
    }
    DataSource wrapped = property(DataSource.class, outer, WRAPPED);
    wrapped = wrapped == null ? configuredIn(outer) : wrapped;
    List<String> known = new ArrayList<>(KNOWN);
    known.addAll(kind.dataSources);
    for (int i = 0; wrapped == null && i < known.size(); i++) {
      wrapped = unwrap(outer, known.get(i));
    }
    if (wrapped == null
        && nested(outer, "getTargetSource", "getTarget") instanceof DataSource aop) {
      return aop; // Behind a proxy of Spring, whose pool may not support unwrap.
    }
    return wrapped == null ? onlyFieldOf(outer) : wrapped;
  }

  /*
   * The last resort, for a wrapper without a getter around Tomcat's pool (see PoolsTest.tomcat). That
   * pool answers every unwrap with null, so the wrapper's field is the only way to reach it.
   */
  private static @Nullable DataSource onlyFieldOf(DataSource outer) {
    Set<DataSource> found = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Class<?> type = outer.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (DataSource.class.isAssignableFrom(field.getType())
            && !Modifier.isStatic(field.getModifiers())
            && field.trySetAccessible()) {
          try {
            if (field.get(outer) instanceof DataSource value) {
              found.add(value);
            }
          } catch (IllegalAccessException e) {
            // As if it did not have the field.
          }
        }
      }
    }
    return found.size() == 1 ? found.iterator().next() : null; // One of several could be a copy.
  }

  /* HikariCP and Agroal create it from its class and its properties, and do not expose it. */
  private @Nullable DataSource configuredIn(DataSource pool) {
    String type = property(String.class, pool, "getDataSourceClassName");
    Class<?> ofAgroal = property(Class.class, settings(pool), "connectionProviderClass");
    type = ofAgroal == null ? type : ofAgroal.getName();
    if (type == null) {
      return null;
    }
    Properties properties = JdbcLogin.asText(options(pool));
    DataSource configured = kind.create.apply(type).orElse(null);
    if (configured == null) {
      return null;
    }
    for (Method method : configured.getClass().getMethods()) {
      String name = method.getName();
      if (name.startsWith("set") && method.getParameterCount() == 1) {
        String property = name.substring(3, 4).toLowerCase(Locale.ROOT) + name.substring(4);
        String text = properties.getProperty(property);
        Object value = text == null ? null : converted(text, method.getParameterTypes()[0]);
        if (value != null) {
          invoke(method, configured, value);
        }
      }
    }
    return configured;
  }

  private static @Nullable Object converted(String text, Class<?> type) {
    if (type == int.class) {
      return Integer.valueOf(text.strip());
    } else if (type == boolean.class) {
      return Boolean.valueOf(text.strip());
    } else if (type == String[].class) {
      return text.split(",");
    } else if (type == int[].class) {
      return Arrays.stream(text.split(","))
          .mapToInt(each -> Integer.parseInt(each.strip()))
          .toArray();
    }
    return type == String.class ? text : null;
  }

  private static @Nullable DataSource unwrap(DataSource outer, String type) {
    try {
      Class<?> known = Class.forName(type, false, ApplicationDataSource.class.getClassLoader());
      return !known.isInstance(outer) && outer.unwrap(known) instanceof DataSource found
          ? found
          : null;
    } catch (ClassNotFoundException | LinkageError | SQLException | RuntimeException e) {
      return null; // It wraps something else.
    }
  }

  /**
   * What the first of these methods returns that exists and has a value of this type. Connection
   * pools have such methods, but no common interface for them.
   */
  public static <T> Optional<T> find(Class<T> type, Object owner, String... getters) {
    return Optional.ofNullable(property(type, settings(owner), getters));
  }

  private static @Nullable Object nested(Object owner, String... path) {
    Object value = owner;
    for (int i = 0; value != null && i < path.length; i++) {
      value = property(Object.class, value, path[i]);
    }
    return value;
  }

  private static <T> @Nullable T property(Class<T> type, Object owner, String... getters) {
    for (String getter : getters) {
      Method method = method(owner, getter);
      Object value = method == null ? null : invoke(method, owner);
      if (type.isInstance(value)) {
        return type.cast(value);
      }
    }
    return null;
  }

  private static @Nullable Object invoke(Method method, Object owner, Object... arguments) {
    try {
      return method.invoke(owner, arguments);
    } catch (IllegalAccessException e) {
      return null; // As if it did not have the method.
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof UnsupportedOperationException) {
        return null;
      }
      throw new BackendException(
          method.getName() + " of " + owner.getClass().getName() + " failed: " + e.getCause(), e);
    }
  }

  private static @Nullable Method method(Object owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getClass().getMethod(name, parameters);
      // The class of the application can be private, and its method public.
      return method.trySetAccessible() ? method : null;
    } catch (NoSuchMethodException e) {
      return null; // Another pool, with another name for this.
    }
  }
}
