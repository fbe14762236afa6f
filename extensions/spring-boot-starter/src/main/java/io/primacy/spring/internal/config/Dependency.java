package io.primacy.spring.internal.config;

import io.primacy.spring.internal.StartupException;
import org.springframework.util.ClassUtils;

/** The dependencies that an application can exclude or omit if it does not need them. */
public enum Dependency {
  POSTGRES("io.primacy:primacy-election-postgres", "io.primacy.election.postgres.PostgresProvider"),
  POSTGRES_DRIVER("org.postgresql:postgresql", "org.postgresql.Driver"),
  MYSQL("io.primacy:primacy-election-mysql", "io.primacy.election.mysql.MysqlProvider"),
  FENCE("io.primacy:primacy-fence-jdbc", "io.primacy.fence.jdbc.JdbcFence"),
  TRANSACTIONS(
      "org.springframework.boot:spring-boot-starter-jdbc",
      "org.springframework.jdbc.datasource.ConnectionHolder");

  private final String artifact;
  private final String markerClass;

  Dependency(String artifact, String markerClass) {
    this.artifact = artifact;
    this.markerClass = markerClass;
  }

  /** Returns whether the dependency is on the class path. */
  boolean isPresent() {
    return ClassUtils.isPresent(markerClass, Dependency.class.getClassLoader());
  }

  /**
   * Fails the startup if the dependency is missing.
   *
   * @param feature the feature that needs the dependency, for the message
   */
  public void require(String feature) {
    if (!isPresent()) {
      throw new StartupException(
          "Add " + artifact + " to the dependencies of the application: " + feature + " needs it.");
    }
  }
}
