package io.primacy.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.postgres.PostgresProvider;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.spring.internal.StartupException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.DescriptiveResource;
import org.springframework.mock.env.MockEnvironment;

/** Tests the choice of the store by what the application has, without a connection. */
class StoreChoiceTest {

  private static final String POSTGRES = "jdbc:postgresql://db1/payments";
  private static final String MYSQL = "jdbc:mysql://db1/payments";

  @ParameterizedTest
  @CsvSource({
    "jdbc:postgresql://db1/payments, postgres",
    "jdbc:mysql://db1/payments, mysql",
    "jdbc:mariadb://db1/payments, mysql",
    "'jdbc:mysql://db1,db2:3307/payments?useSSL=false', mysql",
    "jdbc:p6spy:mysql://db1/payments, mysql",
    "jdbc:otel:mariadb://db1/payments, mysql",
    "jdbc:aws-wrapper:mysql://db1/payments, mysql",
    "jdbc:aws-wrapper:postgresql://db1/payments, postgres",
  })
  void theDatabaseOfTheApplicationIsTheStore(String url, String store) {
    assertEquals(store, choice(url, Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "provider, postgres, postgres",
    "provider, PostgreSQL, postgres",
    "postgres.url, jdbc:postgresql://db2/elections, postgres",
    "mysql.url, jdbc:mysql://db2/elections, mysql",
    "provider, zookeeper, another",
  })
  void explicitSettingsOverrideTheDetectedStore(String setting, String value, String store) {
    String other = store.equals("mysql") ? POSTGRES : MYSQL;
    String database = setting.equals("provider") ? POSTGRES : other;
    assertEquals(store, choice(database, Map.of(setting, value)));
  }

  @Test
  void aStoreThatIsNotTheDatabaseOfTheApplicationIsRefused() {
    String message =
        assertThrows(StartupException.class, () -> choice(MYSQL, Map.of("provider", "postgres")))
            .getMessage();
    assertThat(message).contains("PostgreSQL");
  }

  @ParameterizedTest
  @CsvSource({
    // data source, in a pod, artifact, provider: store
    "true, true, true, '', postgres",
    "true, true, false, '', postgres",
    "true, false, true, '', postgres",
    "true, false, false, '', postgres",
    "true, true, true, kubernetes, another",
    "false, true, true, '', kubernetes",
    "false, true, true, kubernetes, another",
    "false, true, true, zookeeper, another",
    "false, false, true, kubernetes, another",
    "false, true, true, postgres, 'set primacy.election.provider=kubernetes'",
    "false, false, true, '', 'set primacy.election.provider=kubernetes'",
    "false, true, false, '', 'add io.primacy:primacy-election-kubernetes'",
    "false, false, false, '', 'add io.primacy:primacy-election-kubernetes'",
  })
  void kubernetesIsTheStoreOfAPodWithoutADataSource(
      boolean database, boolean inPod, boolean artifact, String provider, String expected) {
    Map<String, String> settings = provider.isEmpty() ? Map.of() : Map.of("provider", provider);
    Map<String, DataSource> sources = database ? Map.of("source", source(POSTGRES)) : Map.of();
    List<ElectionProvider> installed =
        artifact
            ? List.of(new KubernetesProvider(), new PostgresProvider())
            : List.of(new PostgresProvider());

    String found;
    try {
      found = choice(sources, settings, inPod, installed);
    } catch (StartupException e) {
      found = String.valueOf(e.getMessage());
      assertThat(found).contains("Add spring-boot-starter-jdbc");
      assertThat(found).contains(expected);
      return;
    }
    assertEquals(expected, found);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, true",
    "true, false, false",
    "false, true, false",
    "false, false, false"
  })
  void aPodIsDetectedByItsApiServerAndToken(boolean server, boolean token, boolean expected) {
    MockEnvironment variables = new MockEnvironment();
    if (server) {
      variables.setProperty("KUBERNETES_SERVICE_HOST", "10.0.0.1");
    }
    DefaultResourceLoader files = new DefaultResourceLoader();
    files.addProtocolResolver((file, others) ->
        token && file.equals(StoreChoice.TOKEN_FILE)
            ? new ByteArrayResource(new byte[] {'t'})
            : new DescriptiveResource("no file"));

    assertEquals(expected, StoreChoice.inPod(variables, files));
  }

  @Test
  void aPodWithSeveralDataSourcesMustChooseOneForTheElections() {
    Map<String, DataSource> sources = Map.of("a", source(POSTGRES), "b", source(MYSQL));
    String message =
        assertThrows(
                StartupException.class,
                () -> choice(sources, Map.of(), true, List.of(new KubernetesProvider())))
            .getMessage();
    assertThat(message).contains("@Primary");
  }

  @ParameterizedTest
  @CsvSource({"postgres, jdbc:postgresql://db2/elections", "mysql, jdbc:mysql://db2/elections"})
  void aPodUsesTheDatabaseThatItsSettingsName(String store, String url) {
    assertEquals(
        store,
        choice(Map.of(), Map.of(store + ".url", url), true, List.of(new KubernetesProvider())));
  }

  private static String choice(String url, Map<String, String> settings) {
    return choice(Map.of("source", source(url)), settings, false, List.of());
  }

  private static String choice(
      Map<String, DataSource> sources,
      Map<String, String> settings,
      boolean inPod,
      List<ElectionProvider> installed) {
    StaticListableBeanFactory beans = new StaticListableBeanFactory();
    sources.forEach(beans::addBean);
    return StoreChoice.choose(
            settings, beans.getBeanProvider(DataSource.class), inPod, () -> installed)
        .map(ElectionProvider::name)
        .orElse("another");
  }

  private static DataSource source(String url) {
    HikariDataSource source = new HikariDataSource();
    source.setJdbcUrl(url);
    source.setConnectionTimeout(250);
    return source;
  }
}
