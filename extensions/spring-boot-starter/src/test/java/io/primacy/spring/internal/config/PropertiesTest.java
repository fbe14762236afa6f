package io.primacy.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.Timing;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** The forms in which Spring accepts properties. */
final class PropertiesTest {

  private static final Setting<String> KEY_FILE = Setting.text("key-file", "for this test");

  private static final Setting<String> USER =
      Setting.text("user", "for this test").optional().verbatim();
  private static final Setting<String> PASSWORD =
      Setting.text("password", "for this test").optional().secret();
  private static final Setting<List<String>> SERVERS =
      Setting.list("servers", "for this test").optional();
  private static final Setting<String> CLIENT = Setting.passThrough("client", "for this test");

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
          .withPropertyValues("spring.application.name=payments");

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void environmentVariablesAndCamelCaseAreAccepted() {
    Map<String, Object> variables =
        Map.of(
            "PRIMACY_ELECTION_TIMING_RENEWEVERY", "2s",
            "PRIMACY_ELECTION_TIMING_CALLTIMEOUT", "1s",
            "PRIMACY_ELECTION_TIMING_CLOCKDRIFT", "0.02",
            "PRIMACY_ELECTION_SIMULATED_KEYFILE", "/etc/key");
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.election.timing.drainLimit=7s")
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables)))
        .run(context -> {
          assertNull(context.getStartupFailure());
          Elections elections = context.getBean(Elections.class);
          Timing timing = elections.config().timing();
          assertEquals(Duration.ofSeconds(2), timing.renewEvery());
          assertEquals(Duration.ofSeconds(1), timing.callTimeout());
          assertEquals(0.02, timing.clockDrift());
          assertEquals(Duration.ofSeconds(7), timing.drainLimit());
          assertEquals("/etc/key", elections.config().settings().get(KEY_FILE));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"&pin 0123", "!!int 0123", "&pin !!int 0123", "&pin # Shared.\n  0123"})
  void anAnchorOrTagIsNotTakenForTheValue(String value) throws IOException {
    String alias = value.startsWith("&") ? "*pin" : "0123";
    PropertySource<?> file =
        yaml(
            "primacy.election.simulated.user: %s\nprimacy.election.simulated.password: %s\n"
                .formatted(value, alias));
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.election.simulated.key-file=/etc/key")
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(file))
        .run(context -> {
          ElectionsConfig config = context.getBean(Elections.class).config();
          assertEquals("0123", config.settings().get(USER));
          assertEquals("0123", config.settings().get(PASSWORD));
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[a, b] | [c] | 1",
        "[a] | c | 1",
        "[a] | [] | 1",
        "[a] | [c, d] | 0",
        "a,b | [c] | 0",
        "a,b | c | 0"
      })
  void aListThatAnOverrideDoesNotReplaceIsRefused(String base, String override, int problems)
      throws IOException {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(yaml("primacy.election.simulated.servers: " + base));
    environment
        .getPropertySources()
        .addFirst(yaml("primacy.election.simulated.servers: " + override));

    assertThat(
            new ElectionProperties(environment, new StoreWithSetting())
                .copyTo(ElectionsConfig.builder(), true))
        .hasSize(problems)
        .allMatch(line -> line.startsWith("primacy.election.simulated.servers is a list"));
  }

  private static PropertySource<?> yaml(String text) throws IOException {
    return new YamlPropertySourceLoader()
        .load(text, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
        .get(0);
  }

  @Test
  void aYamlFileCanContainListsAndTextOfDigits() throws IOException {
    String yaml =
        """
        primacy:
          elections: [ledger, reports]
          election:
            namespace: "2024.10"
            simulated:
              key-file: /etc/key
              user: 0123 # Octal in YAML.
              password: 00123456
              servers:
                - a:1
                - b:2
              client: { mode: 0640 }
        """;
    PropertySource<?> file =
        new YamlPropertySourceLoader()
            .load("application.yml", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
            .get(0);
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(file))
        .run(context -> {
          assertNull(context.getStartupFailure());
          ElectionsConfig config = context.getBean(Elections.class).config();
          assertEquals("2024.10", config.namespace());
          assertEquals("0123", config.settings().get(USER));
          assertEquals("00123456", config.settings().get(PASSWORD));
          assertEquals(List.of("a:1", "b:2"), config.settings().get(SERVERS));
          assertEquals(Map.of("mode", "0640"), config.settings().below(CLIENT));
        });
  }

  /** Spring has read the file completely, but it can have become larger. */
  @Test
  void onlyTheLineOfANumberIsReadAgain() throws IOException {
    byte[] yaml = "primacy.election.simulated.user: 0123\n".getBytes(StandardCharsets.UTF_8);
    AtomicInteger reads = new AtomicInteger();
    Resource growing =
        new ByteArrayResource(yaml) {
          @Override
          public InputStream getInputStream() throws IOException {
            return reads.getAndIncrement() == 0
                ? super.getInputStream()
                : new SequenceInputStream(super.getInputStream(), new Lines());
          }
        };
    PropertySource<?> file = new YamlPropertySourceLoader().load("application.yml", growing).get(0);
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.election.simulated.key-file=/etc/key")
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(file))
        .run(context ->
            assertEquals("0123", context.getBean(Elections.class).config().settings().get(USER)));
    assertThat(reads.get()).isGreaterThan(1);
  }

  /** Many more lines than are needed. */
  private static final class Lines extends InputStream {

    private static final int MOST = 1_000_000;
    private int read;

    @Override
    public int read() {
      assertThat(read++).as("It reads on and on").isLessThan(MOST);
      return '\n';
    }

    @Override
    public int read(byte[] into, int from, int length) {
      for (int i = 0; i < length; i++) {
        into[from + i] = (byte) read();
      }
      return length;
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "primacy.election.simulated.password | secrÃ©t | ISO 8859-1",
        "primacy.election.simulated.password | `secret ` | belong to it",
        "primacy.election.simulated.password | \"secret\" | quotes"
      })
  void aDoubtfulPropertyIsNamedAndTheApplicationStarts(String key, String value, String doubt) {
    LogCapture log = LogCapture.of(Level.INFO, PrimacyAutoConfiguration.class);
    try (log) {
      application
          .withBean(ElectionProvider.class, StoreWithSetting::new)
          .withPropertyValues("primacy.election.simulated.key-file=/etc/key")
          .withInitializer(context ->
              context
                  .getEnvironment()
                  .getPropertySources()
                  .addFirst(new MapPropertySource("application", Map.of(key, value))))
          .run(context -> assertNull(context.getStartupFailure()));
    }
    assertThat(log.messages()).hasSize(1);
    String warning = String.valueOf(log.records().get(0).getParameters()[0]);
    assertThat(warning).startsWith(key).contains(doubt);
    assertThat(warning).doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uFEFF", "\u00EF\u00BB\u00BF"})
  void springReadsAKeyBehindAByteOrderMark(String mark) {
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues(
            "primacy.election.simulated.key-file=/etc/key",
            mark + "primacy.election.namespace=north")
        .run(context ->
            assertThat(context.getBean(Elections.class).config().namespace()).isEqualTo("north"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "primacy.election.lease | 3s | primacy.election.lease is not a setting",
        "primacy.election.timing.lease | 3 | primacy.election.timing.lease = '3': write a number",
        "primacy.election.node | \"n1\" | primacy.election.node: the quotes would be part",
        "primacy.elections | ledger;reports | Write a comma between two names",
        "primacy.elections[0].nam | ledger | Closest: primacy.elections[0].name",
        "primacy.election.timing | 3s | There are: node",
        "primacy.election.namespace | `` | begins with # needs quotes",
        "primacy.election.node | {{ host }} | write 1 to 120",
        "primacy.election.simulated.keyfile.path | a | is not a setting",
        "spring.application.name | \"payments\" | spring.application.name = '\"payments\"'",
        "spring.application.name | 订单 | spring.application.name = '订单'"
      })
  void aWrongPropertyIsNamedAsItIsWritten(String key, String value, String message) {
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.election.simulated.key-file=/etc/key")
        .withPropertyValues(key + "=" + value)
        .run(context -> {
          String report = analysis(context.getStartupFailure()).getDescription();
          assertThat(report).contains(message);
        });
  }

  @Test
  void anEmptyListOfElectionsCountsAsNotSet() {
    application
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.elections=", "primacy.election.simulated.key-file=/etc/key")
        .run(context -> {
          assertNull(context.getStartupFailure());
          assertEquals("payments", context.getBean(LeaderElection.class).name());
        });
  }

  @Test
  void anotherDatabaseIsRefusedWithTheNamesThatSpringUses() {
    application
        .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:payments"))
        .run(context -> {
          String message = String.valueOf(context.getStartupFailure());
          assertThat(message).contains("set primacy.election.postgres.url");
          assertThat(message).contains("add io.primacy:primacy-tck in test scope");
        });
  }

  @Test
  void aMissingApplicationNameIsReportedInOneSentence() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
        .withBean(ElectionProvider.class, StoreWithSetting::new)
        .withPropertyValues("primacy.election.simulated.key-file=/etc/key")
        .run(context -> {
          FailureAnalysis report = analysis(context.getStartupFailure());
          assertEquals(
              "Set spring.application.name. All instances with the same name elect one leader.",
              report.getDescription());
          assertNull(report.getAction());
        });
  }

  /* As Spring Boot finds it when an application does not start. */
  private static FailureAnalysis analysis(Throwable failure) {
    return SpringFactoriesLoader.forDefaultResourceLocation()
        .load(FailureAnalyzer.class, null, (type, name, problem) -> {})
        .stream()
        .map(analyzer -> analyzer.analyze(failure))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
  }

  /* As spring.datasource.connection-fetch=lazy and libraries that trace SQL do. */
  @Test
  void theDatabaseIsReadFromAWrappedDataSource() {
    DataSource direct = new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:1/payments");
    ProxyFactory traced = new ProxyFactory(DataSource.class, new SingletonTargetSource(direct));
    application
        .withBean(
            DataSource.class,
            () -> new LazyConnectionDataSourceProxy((DataSource) traced.getProxy()))
        .run(context -> {
          assertNull(context.getStartupFailure());
          assertEquals("payments", context.getBean(LeaderElection.class).name());
        });
  }

  private final class StoreWithSetting implements ElectionProvider {

    @Override
    public String name() {
      return "simulated";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of(KEY_FILE, USER, PASSWORD, SERVERS, CLIENT);
    }

    @Override
    public Set<Capability> capabilities() {
      return store.capabilities();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return store.open(context);
    }
  }
}
