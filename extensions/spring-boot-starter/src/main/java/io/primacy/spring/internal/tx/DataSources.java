package io.primacy.spring.internal.tx;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.util.ClassUtils;

/**
 * Detects, without connecting, where a data source leads, and whether it connects lazily or routes
 * connections to different databases.
 */
final class DataSources {

  /* Pools and drivers, whose connections do not depend on what the application's thread is doing. */
  private static final List<String> NON_ROUTING_PREFIXES =
      List.of(
          "com.zaxxer.hikari.",
          "org.apache.tomcat.",
          "org.apache.commons.dbcp2.",
          "com.mchange.",
          "io.agroal.",
          "oracle.ucp.",
          "org.postgresql.",
          "org.mariadb.",
          "com.mysql.",
          "org.springframework.jdbc.datasource.AbstractDriverBasedDataSource");

  /* Only well-known names, because an unknown driver may lead to one of the fence's databases. */
  private static final Pattern OTHER_DATABASE =
      Pattern.compile(
          "(?i)jdbc:([\\w-]+:)?(h2|hsqldb|derby|sqlite|duckdb|oracle|sqlserver|jtds|db2|as400|sap"
              + "|firebird|firebirdsql|informix-sqli|clickhouse|snowflake):");

  private DataSources() {}

  /** Returns whether the data source certainly leads to a database without a fence. */
  static boolean isOtherDatabase(DataSource source) {
    return source instanceof EmbeddedDatabase
        || urlOf(source).filter(url -> OTHER_DATABASE.matcher(url).lookingAt()).isPresent();
  }

  /** Returns the URL without its options, which can contain a password; empty if it is unknown. */
  static Optional<String> urlOf(DataSource source) {
    if (source instanceof DelegatingDataSource delegating) {
      return Optional.ofNullable(delegating.getTargetDataSource()).flatMap(DataSources::urlOf);
    }
    for (String name : List.of("getJdbcUrl", "getUrl", "getURL")) {
      Method getter = ClassUtils.getMethodIfAvailable(source.getClass(), name, new Class<?>[0]);
      try {
        if (getter != null && getter.invoke(source) instanceof String url) {
          return Optional.of(withoutOptions(url));
        }
      } catch (ReflectiveOperationException | RuntimeException _) {
        // The getter is not accessible, or the data source is not configured yet.
      }
    }
    return Optional.empty();
  }

  static String withoutOptions(String url) {
    return url.replaceFirst("[?;].*", "");
  }

  static boolean isLazy(DataSource source) {
    return unwrap(source, LazyConnectionDataSourceProxy.class) != null;
  }

  /** Returns whether a data source might choose a database or a schema for each connection. */
  static boolean mayRoute(DataSource source) {
    if (source instanceof LazyConnectionDataSourceProxy lazy) {
      DataSource target = lazy.getTargetDataSource();
      return target == null || mayRoute(target);
    }
    Class<?> type = ClassUtils.getUserClass(source);
    String owner =
        ClassUtils.getMethod(type, "getConnection", new Class<?>[0]).getDeclaringClass().getName();
    return NON_ROUTING_PREFIXES.stream().noneMatch(owner::startsWith);
  }

  /**
   * Unwraps a JDBC object. Returns null if it wraps no such type, or does not support unwrapping.
   */
  static <T> @Nullable T unwrap(Wrapper wrapper, Class<T> type) {
    if (type.isInstance(wrapper)) {
      return type.cast(wrapper);
    }
    try {
      return wrapper.isWrapperFor(type) ? wrapper.unwrap(type) : null;
    } catch (SQLException | RuntimeException _) {
      return null;
    }
  }
}
