package io.primacy.spring.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.testing.SpringTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/**
 * Files and variables as people write them. Each gives the same election as its clean form, or is
 * refused. In the tables, a semicolon ends a line. No test connects to a store.
 */
final class WrittenPropertiesTest {

  private final MockEnvironment environment = new MockEnvironment();
  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
  private final DefaultResourceLoader files = new DefaultResourceLoader();

  @BeforeEach
  void anApplicationWithADatabase() {
    environment.setProperty("spring.application.name", "payments");
    beans.registerSingleton(
        "source", new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:1/payments"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFFprimacy.election.namespace=North;primacy.elections=Ledger",
        "\uFEFF# A comment;primacy.election.namespace=North\r;primacy.elections=Ledger\r;",
        "primacy.election.namespace=North \t;primacy.elections[0]=Ledger ;primacy.election.provider=postgres ",
        "Primacy.Election.NameSpace=North;PRIMACY.ELECTIONS[0].Name=Ledger;primacy.election.Provider=postgres",
        "\uFEFFSpring.Application.Name=North ;primacy.elections[0].name=Ledger;primacy.elections[0].Attributes.Rack=a"
      })
  void anOrdinaryFileReadsLikeACleanOne(String text) throws IOException {
    file("properties", text);

    assertThat(place()).isEqualTo("postgres North [Ledger]");
  }

  @Test
  void soDoYamlAndConfigTrees(@TempDir Path tree) throws IOException {
    file("yaml", "\uFEFFPrimacy:\r;  Elections: ['Ledger ']\r;  election.shared: yes\r;");
    Files.writeString(tree.resolve("primacy.election.namespace"), "North\r\n");
    Files.writeString(tree.resolve("primacy.p12"), "A key store");
    environment.getPropertySources().addFirst(new ConfigTreePropertySource("tree", tree));

    assertThat(place()).isEqualTo("postgres North [Ledger]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          properties | primacy.namespace=north                   | Write primacy.election.namespace.
          properties | primacy.lease=3s                          | Write primacy.election.timing.lease.
          properties | primacy.electon.node=n1                   | Write primacy.election.node.
          properties | primacy.candidat=false                    | Write primacy.candidate.
          properties | primacy.anything=1                        | primacy.anything has no effect
          properties | primacy.elections.name=ledger             | primacy.elections is a list
          properties | primacy.lifecycle.when-stuck=halt         | Consumer<ElectionService.Builder>
          properties | spring.primacy.election.namespace=north   | Write primacy.election.namespace.
          properties | spring.primacy.candidate=false            | Write primacy.candidate.
          properties | server.primacy.candidate=false            | Write primacy.candidate.
          properties | \uFEFFElection.Namespace=north            | Write primacy.election.namespace.
          properties | election.timing.drainLimit=3s             | Write primacy.election.timing.drain-limit.
          properties | elections[0].priority=3                   | Write primacy.elections[0].priority.
          properties | PRIMACY_ELECTION_NAMESPACE=north          | Write primacy.election.namespace.
          properties | \uFEFF#primacy.election.namespace=old     | hides the comment sign
          properties | primacy.election.node=a;primacy.election.Node=b | is also set as
          properties | primacy.election.namespace=north\u00a0    | invisible character U+00A0
          properties | primacy.election.postgres.schema=z\u00fcrich | was read as ISO 8859-1
          properties | primacy.election.namespace=${NOT_SET}     | was not replaced
          properties | primacy.election.postgres.schema=a # old  | comment
          properties | primacy.elections=ledger\u200b            | invisible character U+200B
          properties | primacy.elections[0].name=${NOT_SET}      | was not replaced
          properties | primacy.elections[0].priority=high        | priority
          properties | spring.application.name=payments\u00a0    | U+00A0. If instances already run with this name, stop them first, or write payments-.
          properties | spring.application.name=payments # old    | comment
          properties | spring.application.name=pay-${NOT_SET}    | was not replaced
          properties | primacy.election.MySQL.url=jdbc:mysql://127.0.0.1:1/a | uses postgres instead of mysql
          properties | primacy.election.Provider=kubernetes      | uses postgres instead of kubernetes
          yaml       | spring.application.name: 1.10             | YAML reads 1.10 without quotes as 1.1.
          yaml       | primacy.election.Namespace: 010           | Write "8" to keep this value
          yaml       | primacy.election.node: no                 | as false
          yaml       | primacy.elections: 1.10                   | YAML reads 1.10
          yaml       | primacy.elections: [{name: 1.10}]         | primacy.elections[0].name: YAML reads 1.10
          yaml       | v: 1.10;primacy.election.namespace: a${v} | YAML reads 1.10
          yaml       | primacy:;election:;  namespace: north     | Write primacy.election.namespace.
          """)
  void anAmbiguousFileIsRefusedWithThePlaceAndTheCure(String type, String text, String cure)
      throws IOException {
    file(type, text);

    assertThat(refusal()).contains(cure).containsPattern("Origin: .*\\[application] - \\d+:\\d+");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          properties | primacy.namespace=a;primacy.election.namespace=payments
          properties | elections[0].name=mayor;primacy.elections=payments
          properties | primacy.wait=3s;primacy.election.timing.lease=${primacy.wait}
          properties | election.date=today;candidate=Ann;database.type=h2;app.namespace=a;ELECTION_NODE=a
          properties | logging.level.io.primacy.election.node=debug;management.metrics.enable.primacy.candidate=true
          properties | primacy.election.postgres.password=a${b} # c
          properties | primacy.election.mysql.durability=managed
          properties | primacy.election.move-from.provider=mysql;primacy.election.move-from.mysql.url=jdbc:mysql://127.0.0.1:1/a
          properties | primacy.election.provider=postgres;primacy.election.kubernetes.namespace=shop
          properties | primacy.candidate=false;primacy.elections[0].priority=3;primacy.lockRegistry=false
          properties | spring.application.name=Team #2;primacy.elections=payments;primacy.election.namespace=payments;primacy.election.node=n1
          yaml       | primacy:
          yaml       | primacy.election:
          yaml       | primacy.election: {node: 7, shared: on, timing.clock-drift: 0.010}
          """)
  void aValidFileIsAccepted(String type, String text) throws IOException {
    file(type, text);

    assertThat(place()).isEqualTo("postgres payments [payments]");
  }

  /* In UTF-8, the second byte of this letter is a non-breaking space of ISO 8859-1. */
  @Test
  void anAccentIsNotAnInvisibleCharacter() throws IOException {
    file("properties", "spring.application.name=voil\u00e0");

    assertThat(place()).isEqualTo("postgres voil- [voil-]");
  }

  @Test
  void inheritedVariablesAndSystemPropertiesDoNotCount() {
    Map<String, Object> variables = new HashMap<>();
    for (String name :
        """
        ELECTION_NAMESPACE ELECTIONS PRIMACY PRIMACY_ELECTION PRIMACY_NODE PRIMACY_TOKEN PRIMACY_PID
        PRIMACY_GROUP PRIMACY_URL PRIMACY_USER PRIMACY_PASSWORD PRIMACY_CONFIG PRIMACY_OPTS
        PRIMACY_SUPERVISOR_OPTS PRIMACY_DATABASE_PASSWORD PRIMACY_KEYSTORE_PASSWORD PRIMACY_BACKENDS
        PRIMACY_ZOOKEEPER_AUTH PRIMACY_FROM_PASSWORD PRIMACY_LEASE
        """
            .strip()
            .split("\\s+", -1)) {
      variables.put(name, "a");
    }
    for (String service :
        new String[] {"PRIMACY", "PRIMACY_ELECTION", "PRIMACY_ELECTIONS", "PRIMACY_ELECTIONS_0"}) {
      variables.put(service + "_PORT", "tcp://127.0.0.1:80");
      for (String link :
          "SERVICE_HOST SERVICE_PORT SERVICE_PORT_HTTP PORT_80_TCP PORT_80_TCP_ADDR"
              .split(" ", -1)) {
        variables.put(service + "_" + link, "80");
      }
    }
    variables(variables);
    environment.setProperty("loan.term", "${PRIMACY_LEASE}");
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "systemProperties", Map.of("primacy.log", "INFO", "primacy.backends", "lib")));

    assertThat(place()).isEqualTo("postgres payments [payments]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PRIMACY_NAMESPACE",
        "SPRING_PRIMACY_ELECTION_NODE",
        "PRIMACY_CANDIDAT",
        "PRIMACY_TIMING_DRAIN_LIMIT",
        "PRIMACY_ELECTIONS_PRIORITY",
        "PRIMACY_LIFECYCLE_WHEN_STUCK"
      })
  void aVariableThatResemblesASettingIsRefused(String name) {
    variables(Map.of(name, "a"));

    assertThat(refusal()).startsWith(name + " has no effect.");
  }

  @Test
  void aNameMayBeRandom() throws IOException {
    environment.getPropertySources().addLast(new RandomValuePropertySource());
    file(
        "properties",
        "primacy.election.node=n-${random.uuid};primacy.election.namespace=t${random.int(9)}");

    assertThat(place()).matches("postgres t\\d \\[payments]");
  }

  @Test
  void aListMayOverrideAText() throws IOException {
    file(
        "properties",
        "primacy.election.provider=kubernetes;primacy.election.kubernetes.pod-ip=10.0.0.1");
    variables(
        Map.of(
            "PRIMACY_ELECTION_KUBERNETES_PODIP_0",
            "10.0.0.2",
            "PRIMACY_ELECTION_KUBERNETES_PODIP_1",
            "10.0.0.3"));

    assertThat(config().settings().toString()).contains("pod-ip = [10.0.0.2, 10.0.0.3]");
  }

  @Test
  void anOverrideThatMissesTheSpellingInTheFileIsRefused() throws IOException {
    variables(Map.of("PRIMACY_ELECTION_TIMING_DRAIN_LIMIT", "5s"));
    file("properties", "primacy.election.timing.drainLimit=3s");
    environment.getPropertySources().addLast(environment.getPropertySources().remove("file"));
    assertThat(refusal()).contains("not overridden", "Write primacy.election.timing.drain-limit");

    file("properties", "primacy.election.timing.drain-limit=3s");
    environment.getPropertySources().addLast(environment.getPropertySources().remove("file"));
    assertThat(config().timing().drainLimit()).hasSeconds(5);
  }

  @Test
  void allProblemsAreReportedAtOnce() throws IOException {
    file(
        "properties",
        "primacy.namespace=a;spring.application.name=a #b;primacy.elections[0].priority=high;"
            + "primacy.election.timing.lease=3;primacy.election.kubernetes.namespace=shop");

    assertThat(refusal().lines().filter(line -> !line.contains("Origin: ")))
        .map(line -> line.split(" ", -1)[0])
        .containsExactly(
            "primacy.namespace",
            "spring.application.name",
            "primacy.elections[0].priority",
            "Set",
            "primacy.election.timing.lease");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "primacy.election.kubernetes.namespace=shop",
        "primacy.election.mysql.user=ann",
        "primacy.election.mysql.url=jdbc:mysql://127.0.0.1:1/a;primacy.election.postgres.url=jdbc:postgresql://127.0.0.1:1/a"
      })
  void theSettingsOfASecondStoreDemandTheProvider(String text) throws IOException {
    file("properties", text);

    assertThat(refusal())
        .startsWith("Set primacy.election.provider to ")
        .contains(" or postgres (");
  }

  @Test
  void soDoesAPodWithADatabaseExceptInATest() {
    environment.setProperty("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    files.addProtocolResolver((file, others) ->
        file.equals(StoreChoice.TOKEN_FILE) ? new ByteArrayResource(new byte[] {'t'}) : null);
    assertThat(refusal()).contains("kubernetes (the application runs in a pod) or postgres (");

    beans.registerSingleton(SpringTest.BEAN, new Object());

    assertThat(place()).startsWith("postgres ");
  }

  private void file(String type, String text) throws IOException {
    PropertySourceLoader loader =
        type.equals("yaml") ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader();
    loader
        .load("file", new ByteArrayResource(text.replace(';', '\n').getBytes(UTF_8), "application"))
        .forEach(environment.getPropertySources()::addFirst);
  }

  private void variables(Map<String, Object> variables) {
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
  }

  private String refusal() {
    return assertThrows(StartupException.class, this::place).getMessage();
  }

  private ElectionsConfig config() {
    return new ElectionsConfigFactory(
            environment,
            beans.getBeanProvider(ElectionProvider.class),
            beans.getBeanProvider(DataSource.class),
            files,
            beans)
        .create();
  }

  private String place() {
    ElectionsConfig config = config();
    return config.provider().name()
        + " "
        + config.namespace()
        + " "
        + PrimacyProperties.elections(environment);
  }
}
