package io.primacy.spring.internal.tx;

import io.primacy.election.Elections;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.config.DatabaseMigrations;
import io.primacy.spring.internal.config.MemoryStore;
import io.primacy.spring.internal.config.StoreChoice;
import io.primacy.spring.internal.testing.SpringTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The database of the application's default transaction manager, with the table in which the fence
 * keeps its tokens, for {@code LockGuard}. Fenced methods find it in the same way, but leave the
 * preparation to {@link FenceSetup}.
 *
 * @param hasFence false if the database does not support fencing, like H2. That is allowed only
 *     with an in-memory store, in development or tests
 */
public record FencedDatabase(
    PlatformTransactionManager manager,
    DataSource source,
    MysqlDurability durability,
    boolean hasFence) {

  static final String SCOPED_SOURCE =
      "the transaction manager uses a scoped data source, such as one with @RefreshScope. After a"
          + " refresh, the rest of an open transaction would commit statement by statement. Declare"
          + " a @Primary DelegatingDataSource bean around it";

  /**
   * Describes a feature that needs the fence, for error messages.
   *
   * @param removable what to remove from the application to do without the feature
   */
  public record Feature(String name, String removable) {}

  /**
   * Finds the database, and creates the fence's table in it.
   *
   * @throws StartupException if the manager's transactions cannot be fenced
   */
  public static FencedDatabase prepare(
      Feature feature, Elections elections, ListableBeanFactory beans) {
    DatabaseMigrations.runIn(beans);
    PlatformTransactionManager manager = beans.getBean(PlatformTransactionManager.class);
    DataSource source = sourceOf(manager).orElseThrow(() -> unsupportedManager(feature, manager));
    MysqlDurability durability = durability(elections, beans.getBean(Environment.class));
    boolean hasFence =
        !hasTestStore(elections, beans)
            || StoreChoice.DATABASES.contains(StoreChoice.product(source));
    if (hasFence) {
      if (declaredSourceOf(manager).orElse(source) instanceof ScopedObject) {
        throw new StartupException(
            "Cannot use " + feature.name() + ", because " + SCOPED_SOURCE + ".");
      }
      try (Connection connection = source.getConnection()) {
        JdbcFence.migrate(connection, durability);
      } catch (SQLException e) {
        throw new StartupException(
            "Cannot prepare the database for " + feature.name() + ": " + e.getMessage(), e);
      }
    }
    return new FencedDatabase(manager, source, durability, hasFence);
  }

  static boolean hasTestStore(Elections elections, ListableBeanFactory beans) {
    ElectionProvider store = elections.config().provider();
    return store instanceof MemoryStore
        || (beans.containsBean(SpringTest.BEAN) && store.name().equals("simulated"));
  }

  /*
   * The durability setting also applies when only the fence is in MySQL, and the elections are in
   * another store.
   */
  static MysqlDurability durability(Elections elections, Environment environment) {
    if (elections.config().provider().name().equals("mysql")) {
      return elections.config().settings().get(MysqlDurability.SETTING);
    }
    String key = "primacy.election.mysql.durability";
    String value = Binder.get(environment).bind(key, String.class).orElse("auto");
    try {
      return MysqlDurability.SETTING.parse(value);
    } catch (IllegalArgumentException e) {
      throw new StartupException(key + " = '" + value + "': " + e.getMessage() + ".", e);
    }
  }

  /**
   * Returns the manager's data source without connecting. Uses reflection, because the managers for
   * JDBC, JPA and Hibernate have no common type that declares this property.
   */
  static Optional<DataSource> declaredSourceOf(PlatformTransactionManager manager) {
    BeanWrapper bean = new BeanWrapperImpl(manager);
    return bean.isReadableProperty("dataSource")
            && bean.getPropertyValue("dataSource") instanceof DataSource source
        ? Optional.of(source)
        : Optional.empty();
  }

  /**
   * Finds the data source by running an empty transaction, in which the manager binds a connection
   * to the thread with the data source as the key.
   */
  static Optional<DataSource> sourceOf(PlatformTransactionManager manager) {
    return new TransactionTemplate(manager)
        .execute(status ->
            TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(DataSource.class::isInstance)
                .map(DataSource.class::cast)
                .findFirst());
  }

  static StartupException unsupportedManager(Feature feature, PlatformTransactionManager manager) {
    return new StartupException(
        feature.name()
            + " cannot guard the transactions of "
            + manager.getClass().getName()
            + ". Use a JdbcTransactionManager or a JpaTransactionManager for one database with"
            + " PostgreSQL, MySQL or MariaDB, or remove "
            + feature.removable()
            + ".");
  }
}
