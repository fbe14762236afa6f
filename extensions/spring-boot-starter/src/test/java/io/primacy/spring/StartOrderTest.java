package io.primacy.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Elections;
import io.primacy.election.Leadership;
import io.primacy.election.jdbc.internal.SqlProvider;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.spring.internal.config.MemoryStore;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** When Primacy first uses the database of an application. */
class StartOrderTest {

  private final List<String> order = new ArrayList<>();

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
          .withPropertyValues("spring.application.name=payments");

  /** Spring creates it before the migrations, like each bean of the application. */
  record Payments(Leadership leadership) {}

  @Configuration
  @Import(DatabaseInitializationDependencyConfigurer.class)
  static class Ordering {}

  /** Spring Boot orders Flyway and Liquibase in the same way as this. */
  static class Migration extends DataSourceScriptDatabaseInitializer {
    private final Store store;

    Migration(Store store) {
      super(new DriverManagerDataSource(), new DatabaseInitializationSettings());
      this.store = store;
    }

    @Override
    public boolean initializeDatabase() {
      return store.order.add("migration");
    }
  }

  static class MigrationWithPrimacy extends Migration {
    MigrationWithPrimacy(Store store, Payments payments) {
      super(store);
    }
  }

  record Store(List<String> order) implements SqlProvider {
    @Override
    public Set<Capability> capabilities() {
      return CAPABILITIES;
    }

    @Override
    public String title() {
      return "MySQL";
    }

    @Override
    public ElectionProvider inDatabaseOf(DataSource source) {
      return this;
    }

    @Override
    public String name() {
      return "mysql";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      order.add("store");
      return new MemoryStore().open(context);
    }
  }

  @Test
  void theStoreOpensAfterTheMigrations() {
    startWith(Migration.class);
    assertEquals(List.of("migration", "store"), order);
  }

  @Test
  void migrationsThatNeedPrimacyStillRun() {
    startWith(MigrationWithPrimacy.class);
    assertEquals(List.of("store", "migration"), order);
  }

  private void startWith(Class<?> migration) {
    application
        .withUserConfiguration(Ordering.class)
        .withBean(Store.class, () -> new Store(order))
        .withBean(Payments.class)
        .withBean(migration)
        .run(context -> assertNull(context.getStartupFailure()));
  }

  @Test
  void anApplicationWithR2dbcIsToldWhatWorks() throws Exception {
    ApplicationContextRunner reactive =
        application.withPropertyValues("spring.r2dbc.url=r2dbc:postgresql://127.0.0.1/app");
    reactive.run(context -> {
      String message = context.getStartupFailure().getMessage();
      assertThat(message).contains("Set primacy.election.postgres.url=jdbc:");
    });
    reactive
        .withPropertyValues(
            "primacy.election.postgres.url=jdbc:postgresql://127.0.0.1:" + FreePorts.one() + "/app")
        .run(context -> assertNull(context.getStartupFailure()));
  }

  @Test
  void aTrainingRunOpensNoStore() throws Exception {
    DataSource down =
        new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:" + FreePorts.one() + "/app");
    // Spring reads the property once, so it does not end this process after a first start.
    startWith(Migration.class);
    SpringProperties.setProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, "onRefresh");
    try {
      ApplicationContextRunner fenced = application.withBean(MockedBeanTest.Payments.class);
      for (ApplicationContextRunner each :
          List.of(
              fenced,
              fenced.withPropertyValues(
                  "primacy.election.provider=raft",
                  "primacy.election.node=${NOT_SET}",
                  "primacy.elections[0].priority=${NOT_SET}"),
              fenced
                  .withBean(DataSource.class, () -> down)
                  .withBean(JdbcTransactionManager.class, down))) {
        each.run(context -> {
          assertNull(context.getStartupFailure());
          assertEquals(List.of(), context.getBean(PrimacyLifecycle.class).status().names());
          assertEquals("training", context.getBean(Elections.class).config().provider().name());
        });
      }
    } finally {
      SpringProperties.setProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, null);
    }
  }
}
