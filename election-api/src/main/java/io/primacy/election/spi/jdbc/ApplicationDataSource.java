package io.primacy.election.spi.jdbc;

import io.primacy.election.spi.BackendException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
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
 * Reads the URL, credentials and driver options from the application's data source, so that a store
 * can open its own connections to the same database.
 *
 * <p>Borrowing a connection would be simpler, but an exhausted pool would then delay the renewals
 * of the lease. {@link DataSource} has no getters for the URL or the credentials, and pools share
 * no interface for them. So this class calls the getters of the known pools by reflection.
 *
 * <p>The application's data source often only wraps another one. Each data source in that chain is
 * a <em>level</em>. Suppose that Spring's {@code LazyConnectionDataSourceProxy} wraps a HikariCP
 * pool:
 *
 * <ul>
 *   <li>The proxy has no URL, so {@link #levels} follows its {@code getTargetDataSource}.
 *   <li>The pool's {@code getJdbcUrl} returns {@code jdbc:p6spy:postgresql://db1/ledger}, so the
 *       pool is the last level. Without the prefix of the tracing driver, the store's URL is {@code
 *       jdbc:postgresql://db1/ledger}.
 *   <li>The driver options come from the last level too.
 *   <li>The user and the password come from the first level that has credentials, here the pool.
 * </ul>
 */
public final class ApplicationDataSource {

  private static final int MAX_LEVELS = 100; // The maximum depth of nested wrappers.

  private static final String[] URL_GETTERS = {"getJdbcUrl", "getUrl", "getURL", "jdbcUrl"};
  private static final String[] USER_GETTERS = {"getUsername", "getUserName", "getUser"};
  private static final String[] PASSWORD_GETTERS = {"getPassword"};
  private static final String[] OPTIONS_GETTERS = {
    "getDataSourceProperties",
    "getDbProperties",
    "getConnectionProperties",
    "getProperties",
    "jdbcProperties", // Agroal.
    "exposeAsProperties" // MySQL Connector/J.
  };

  /*
   * A routing data source picks a target for each thread. Primacy's threads always use the default.
   */
  private static final String DEFAULT_ROUTE_GETTER = "getResolvedDefaultDataSource";

  private static final String[] DELEGATE_GETTERS = {
    "getTargetDataSource",
    "getDelegate",
    "getDataSource",
    "getWrappedDataSource",
    "getRealDataSource"
  };

  /*
   * The types to try with unwrap if a wrapper has none of the DELEGATE_GETTERS. The routing data
   * source must come first. If it were unwrapped to a pool, it would return the pool that it picks
   * for the current thread, which need not be the default.
   */
  private static final List<String> KNOWN_TYPES =
      List.of(
          "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource",
          "com.zaxxer.hikari.HikariDataSource",
          "org.apache.tomcat.jdbc.pool.DataSourceProxy",
          "org.apache.commons.dbcp2.BasicDataSource",
          "com.mchange.v2.c3p0.AbstractComboPooledDataSource",
          "io.agroal.api.AgroalDataSource",
          "oracle.ucp.jdbc.PoolDataSource",
          "org.springframework.jdbc.datasource.AbstractDriverBasedDataSource");

  /**
   * If this system property is set, HikariCP reads the credentials from the getters that it used
   * before version 6.
   */
  private static final String HIKARI_LEGACY_GETTERS =
      "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

  /**
   * The databases that a store can use, and their drivers.
   *
   * @param title the kind of database, for messages: "a PostgreSQL database"
   * @param setting the setting that contains the URL instead of a data source
   * @param accepts whether a driver can open such a database with this URL
   * @param dataSources the class names of the drivers' data sources, or of their common
   *     superclasses
   * @param create returns a new data source of the driver for a pool that only names its class
   */
  public record Kind(
      String title,
      String setting,
      Predicate<String> accepts,
      List<String> dataSources,
      Function<String, Optional<DataSource>> create) {}

  /* URL prefixes of wrapper drivers, which trace connections or choose a server. */
  private static final Pattern WRAPPER_DRIVER =
      Pattern.compile("(?<=^jdbc:)(?:aws-wrapper|p6spy|otel):");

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

  /**
   * Returns the current URL, credentials and options. Each call reads them again, because the
   * application may change its password.
   */
  public JdbcLogin login() {
    List<DataSource> levels = levels();
    JdbcLogin login = new JdbcLogin(requireUrl(levels), options(levels.getLast()));
    // The outermost data source that has credentials takes precedence.
    for (DataSource level : levels) {
      Properties credentials = credentials(settingsHolder(level));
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
   * Returns the object that holds the settings of a data source. For most pools, that is the data
   * source itself. Agroal keeps the settings in its configuration. Tomcat's pool has its own
   * getters, but returns a placeholder instead of the password, so its pool properties are used.
   */
  private static Object settingsHolder(Object source) {
    Object tomcatSettings = property(Object.class, source, "getPoolProperties");
    if (tomcatSettings != null && findMethod(tomcatSettings, "getDbProperties") != null) {
      return tomcatSettings;
    }
    Object agroalSettings =
        nestedProperty(
            source,
            "getConfiguration",
            "connectionPoolConfiguration",
            "connectionFactoryConfiguration");
    return agroalSettings == null ? source : agroalSettings;
  }

  private static Properties options(DataSource source) {
    Properties options = property(Properties.class, settingsHolder(source), OPTIONS_GETTERS);
    return options == null ? optionsOfDbcp(source) : options;
  }

  /*
   * Calls DBCP's non-public getter for its options, because without them a connection might
   * silently skip TLS.
   */
  private static Properties optionsOfDbcp(DataSource source) {
    for (Class<?> type = source.getClass(); type != null; type = type.getSuperclass()) {
      if (type.getName().endsWith(".dbcp2.BasicDataSource")) {
        try {
          Method getter = type.getDeclaredMethod("getConnectionProperties");
          if (getter.trySetAccessible() && invoke(getter, source) instanceof Properties found) {
            return found;
          }
        } catch (NoSuchMethodException _) {
          break; // In this version of DBCP, the options must be in the URL.
        }
      }
    }
    return new Properties();
  }

  /** Returns the user and the password, as options of the driver. */
  private static Properties credentials(Object settings) {
    Collection<?> providers = property(Collection.class, settings, "securityProviders");
    if (providers != null) {
      return credentialsOfAgroal(settings, providers);
    }
    Object owner = credentialsHolder(settings);
    Properties found = new Properties();
    Optional.ofNullable(property(String.class, owner, USER_GETTERS))
        .ifPresent(user -> found.setProperty("user", user));
    Optional.ofNullable(property(String.class, owner, PASSWORD_GETTERS))
        .ifPresent(password -> found.setProperty("password", password));
    return found;
  }

  /*
   * Converts each of Agroal's credentials to driver options, with the first security provider that
   * supports it. A provider may query a vault, for example.
   */
  private static Properties credentialsOfAgroal(Object settings, Collection<?> providers) {
    List<Object> credentials = new ArrayList<>();
    Optional.ofNullable(property(Object.class, settings, "principal")).ifPresent(credentials::add);
    Collection<?> others = property(Collection.class, settings, "credentials");
    credentials.addAll(others == null ? List.of() : others);
    Properties found = new Properties();
    for (Object credential : credentials) {
      for (Object provider : providers) {
        Method convert = findMethod(provider, "getSecurityProperties", Object.class);
        if (convert != null
            && invoke(convert, provider, credential) instanceof Properties securityProperties) {
          found.putAll(securityProperties);
          break;
        }
      }
    }
    return found;
  }

  /*
   * Returns the object that holds the user and the password. HikariCP can get them from a provider
   * at each login, for example because the password is a token that expires.
   */
  private static Object credentialsHolder(Object level) {
    Object provider = property(Object.class, level, "getCredentialsProvider");
    if (provider == null && Boolean.getBoolean(HIKARI_LEGACY_GETTERS)) {
      return level;
    }
    Object found = property(Object.class, provider == null ? level : provider, "getCredentials");
    return found == null ? level : found;
  }

  private String requireUrl(List<DataSource> levels) {
    String found = urlOf(levels.getLast());
    String url = found == null ? null : WRAPPER_DRIVER.matcher(found).replaceFirst("");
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
    String url = property(String.class, settingsHolder(source), URL_GETTERS);
    return url == null || url.isEmpty() ? null : url;
  }

  /**
   * Returns the chain of wrapped data sources, from the application's data source down to the one
   * that has a URL.
   */
  public List<DataSource> levels() {
    List<DataSource> levels = new ArrayList<>();
    DataSource level = source;
    while (level != null && levels.size() < MAX_LEVELS) {
      levels.add(level);
      level = urlOf(level) == null ? wrappedBy(level) : null;
    }
    return levels;
  }

  /*
   * Returns the next level, or null if none is found. Tries a getter, the class name of a driver's
   * data source, unwrap, the target of a Spring proxy and a field, in that order.
   */
  private @Nullable DataSource wrappedBy(DataSource outer) {
    if (findMethod(outer, DEFAULT_ROUTE_GETTER) != null) {
      return property(DataSource.class, outer, DEFAULT_ROUTE_GETTER);
    }
    DataSource wrapped = property(DataSource.class, outer, DELEGATE_GETTERS);
    wrapped = wrapped == null ? recreateDriverDataSource(outer) : wrapped;
    List<String> known = new ArrayList<>(KNOWN_TYPES);
    known.addAll(kind.dataSources);
    for (int i = 0; wrapped == null && i < known.size(); i++) {
      wrapped = unwrap(outer, known.get(i));
    }
    if (wrapped == null
        && nestedProperty(outer, "getTargetSource", "getTarget") instanceof DataSource target) {
      return target; // The target of a Spring proxy, which may not support unwrap.
    }
    return wrapped == null ? onlyFieldOf(outer) : wrapped;
  }

  /*
   * Returns the wrapper's only DataSource field. This is the last resort, for a wrapper that has no
   * getter and wraps Tomcat's pool (see PoolsTest.theLoginOfATomcatPoolWorks). That pool returns
   * null from every unwrap, so only the wrapper's field leads to the pool.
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
          } catch (IllegalAccessException _) {
            // Treated as if the field did not exist.
          }
        }
      }
    }
    // With several fields, the wrong one could be a replica.
    return found.size() == 1 ? found.iterator().next() : null;
  }

  /*
   * Returns a copy of the driver's data source that a pool uses, or null if the pool names no known
   * class. HikariCP and Agroal can create that data source from a class name and properties, and do
   * not expose it. The copy gets each property through its setter: serverName through
   * setServerName, for example.
   */
  private @Nullable DataSource recreateDriverDataSource(DataSource pool) {
    String type = property(String.class, pool, "getDataSourceClassName");
    Class<?> agroalProviderClass =
        property(Class.class, settingsHolder(pool), "connectionProviderClass");
    type = agroalProviderClass == null ? type : agroalProviderClass.getName();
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
        Object value = text == null ? null : parseAs(text, method.getParameterTypes()[0]);
        if (value != null) {
          invoke(method, configured, value);
        }
      }
    }
    return configured;
  }

  private static @Nullable Object parseAs(String text, Class<?> type) {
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
      Class<?> known =
          Class.forName(
              type, /* initialize= */ false, ApplicationDataSource.class.getClassLoader());
      return !known.isInstance(outer) && outer.unwrap(known) instanceof DataSource found
          ? found
          : null;
    } catch (ClassNotFoundException | LinkageError | SQLException | RuntimeException _) {
      return null; // The data source wraps something else.
    }
  }

  /**
   * Calls the getters in order, and returns the first value of the given type. Connection pools
   * have such methods, but no common interface for them.
   */
  public static <T> Optional<T> find(Class<T> type, Object owner, String... getters) {
    return Optional.ofNullable(property(type, settingsHolder(owner), getters));
  }

  private static @Nullable Object nestedProperty(Object owner, String... path) {
    Object value = owner;
    for (int i = 0; value != null && i < path.length; i++) {
      value = property(Object.class, value, path[i]);
    }
    return value;
  }

  private static <T> @Nullable T property(Class<T> type, Object owner, String... getters) {
    for (String getter : getters) {
      Method method = findMethod(owner, getter);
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
    } catch (IllegalAccessException _) {
      return null; // Treated as if the method did not exist.
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof UnsupportedOperationException) {
        return null;
      }
      throw new BackendException(
          method.getName() + " of " + owner.getClass().getName() + " failed: " + e.getCause(), e);
    }
  }

  private static @Nullable Method findMethod(Object owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getClass().getMethod(name, parameters);
      // The method can be public although the application's class is not.
      return method.trySetAccessible() ? method : null;
    } catch (NoSuchMethodException _) {
      return null; // This pool has no getter with that name.
    }
  }
}
