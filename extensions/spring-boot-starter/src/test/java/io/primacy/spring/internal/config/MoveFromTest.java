package io.primacy.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.core.move.StoreDescription;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.spring.internal.testing.SpringTest;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The properties below {@code primacy.election.move-from}. No test connects to a database. */
final class MoveFromTest {

  private static final String OTHER = "jdbc:postgresql://127.0.0.1/elections";

  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
  private final Map<String, Object> properties =
      new HashMap<>(Map.of("spring.application.name", "payments"));
  private final Map<String, Object> variables = new HashMap<>();

  @Test
  void theElectionsMoveIntoTheDatabaseOfTheApplication() {
    addDataSource();
    variables.put("PRIMACY_ELECTION_MOVEFROM_PROVIDER", "postgres");
    properties.put("primacy.election.moveFrom.postgres.url", OTHER);

    ElectionsConfig config = create();

    ElectionsConfig old = config.moveFrom().orElseThrow();
    assertThat(old.settings().toString()).contains(OTHER);
    assertThat(old.namespace()).isEqualTo("payments");
    assertThat(config.settings().toString()).doesNotContain(OTHER);
    assertThat(config.backendContext(Environment.system()).inTest()).isFalse();
  }

  @Test
  void anOldDatabaseWithoutAUrlIsThatOfTheApplication() {
    properties.put("primacy.election.postgres.url", OTHER);
    properties.put("primacy.election.move-from.provider", "postgres");
    assertThatThrownBy(this::create).hasMessageContaining("move-from.postgres.url, user and");

    addDataSource();

    ElectionsConfig old = create().moveFrom().orElseThrow();
    assertThat(old.provider().name()).isEqualTo("postgres");
    assertThat(old.settings().toString()).doesNotContain(OTHER);
  }

  @Test
  void theLineAtTheStartNamesBothStoresAndNoSecret() {
    addDataSource();
    properties.put("primacy.election.move-from.provider", "postgres");
    properties.put("primacy.election.move-from.postgres.url", OTHER + "?options=secret");
    properties.put("primacy.election.timing.lease", "auto");

    assertThat(StoreDescription.ofNode(create()))
        .isEqualTo(
            "Store postgres (namespace payments), moving from postgres (127.0.0.1/elections,"
                + " namespace payments), node payments-N (the first free number), lease 1s to 10s");
  }

  @Test
  void aTestStaysOutOfTheOldStore() {
    addDataSource();
    beans.registerSingleton(SpringTest.BEAN, new Object());
    properties.put("primacy.election.move-from.provider", "postgres");
    properties.put("primacy.election.move-from.postgres.url", OTHER);

    assertThat(create().moveFrom()).isEmpty();
    assertThat(create().backendContext(Environment.system()).inTest()).isTrue();
  }

  private void addDataSource() {
    beans.registerSingleton(
        "source", new DriverManagerDataSource("jdbc:postgresql://127.0.0.1/payments"));
  }

  private ElectionsConfig create() {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
    return new ElectionsConfigFactory(
            environment,
            beans.getBeanProvider(ElectionProvider.class),
            beans.getBeanProvider(DataSource.class),
            new DefaultResourceLoader(),
            beans)
        .create();
  }
}
