package io.primacy.spring.internal.config;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;

/**
 * A marker bean that Spring creates after Flyway, Liquibase or the application's SQL scripts have
 * run. Primacy waits for it before creating its tables: in a non-empty database, Flyway either
 * fails, or treats the tables as a baseline and skips the first migration.
 */
public final class DatabaseMigrations {

  private static final Logger LOG = System.getLogger("io.primacy.spring.DatabaseMigrations");

  /**
   * Runs the migrations now, unless they depend on the bean that is being created. A declared
   * dependency would make such an application fail with a circular reference.
   */
  public static void runIn(BeanFactory beans) {
    try {
      beans.getBean(DatabaseMigrations.class);
    } catch (BeanCreationException e) {
      if (!e.contains(BeanCurrentlyInCreationException.class)) {
        throw e;
      }
      LOG.log(
          Level.INFO,
          "Primacy may create its tables before the database migrations run, because they depend on"
              + " one of its beans.");
    }
  }
}
