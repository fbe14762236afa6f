package io.primacy.spring.internal.tx;

import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ClassUtils;

/**
 * Detects whether a data source connects lazily, or routes connections to different databases.
 * {@link ManagedTransactions} needs this to decide how early in a transaction it can check the
 * fence.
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

  private DataSources() {}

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
    } catch (SQLException | RuntimeException e) {
      return null;
    }
  }
}
