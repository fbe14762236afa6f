package io.primacy.spring;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;

/**
 * A bean that exists when Flyway, Liquibase or the SQL scripts of the application have run. Primacy
 * creates its tables only after that: in a database that is not empty, Flyway fails, or takes the
 * tables for a baseline and skips the first migration.
 */
final class DatabaseMigrations {

  private static final Logger LOG = System.getLogger(DatabaseMigrations.class.getName());

  /**
   * Runs the migrations now, unless they need the bean that is being created. A declared dependency
   * would stop such an application with a circular reference.
   */
  static void runIn(BeanFactory beans) {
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
