package io.primacy.spring.internal.config;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Elections;
import io.primacy.election.Operations;
import io.primacy.election.service.ElectionService;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** Priorities, failback and the other settings of {@code primacy.elections}. */
final class CandidacyPropertiesTest {

  private static final Candidacy PLAIN = Candidacy.plain();
  private static final Failback FAILBACK = Failback.after(Duration.ofSeconds(30));

  private final MockEnvironment environment =
      new MockEnvironment().withProperty("spring.application.name", "payments");

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Application {}

  @Test
  void theBigMachineLeadsAlthoughTheSmallOneStartedFirst() throws Exception {
    String failback = "primacy.elections[0].failback.hold-off=50ms";
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Instance small =
            Instance.start(
                store, "small", Application.class, failback, "primacy.election.timing.lease=2s")) {
      small.awaitLeadership();
      try (Instance big =
          Instance.start(
              store,
              "big",
              Application.class,
              failback,
              "primacy.elections[0].priority=10",
              "primacy.election.timing.lease=2s")) {
        await("big leads").until(big::leads);
        assertThat(small.leads()).isFalse();
      }
    }
  }

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class SlowToStart {
    final CompletableFuture<Boolean> wasCutShort = new CompletableFuture<>();

    @EventListener
    void load(LeadershipEvent.Granted granted) {
      wasCutShort.complete(
          granted
              .leadership()
              .ending()
              .thenApply(reason -> true)
              .toCompletableFuture()
              .completeOnTimeout(false, 3, TimeUnit.SECONDS)
              .join());
    }
  }

  @Test
  @Tag("slow")
  void failbackLetsARequestedStartFinish() throws Exception {
    String failback = "primacy.elections[0].failback.hold-off=50ms";
    String lease = "primacy.election.timing.lease=4s";
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Instance big =
            Instance.start(
                    store, "big", SlowToStart.class, lease, "primacy.elections[0].priority=10")
                .onceLeading();
        Instance small = Instance.start(store, "small", SlowToStart.class, lease, failback)) {
      String election = big.awaitLeadership().election();
      Operations operations = big.bean(Elections.class).operations();
      Actor alice = new Actor("alice", "drill");
      await("small takes over")
          .until(() ->
              operations.handOver(election, "small", alice).toCompletableFuture().join().isDone());

      assertThat(small.bean(SlowToStart.class).wasCutShort.get(2, TimeUnit.MINUTES)).isFalse();
      await("big leads again").until(big::leads);
    }
  }

  @Test
  void yamlCanMixNamesAndObjects() throws IOException {
    yaml(
        """
        primacy:
          lock-registry: false
          elections:
            - reports
            - name: ledger
              priority: ${RANK:10}
              eligible: no
              attributes: {Rack: 007, site.name: north, host_name: a}
              failback: {holdOff: 30s, moves-per-hour: 4}
        """);

    Map<String, String> attributes = Map.of("Rack", "007", "site.name", "north", "host_name", "a");
    assertThat(candidacies())
        .containsExactly(
            entry("reports", PLAIN),
            entry(
                "ledger",
                new Candidacy(10, false, attributes, new Failback(Duration.ofSeconds(30), 4))));
    assertThat(
            new IneffectiveKeys(environment, new ElectionProperties(environment, null)).problems())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HOLDOFF", "HOLD_OFF"})
  void variablesAloneConfigureTheDefaultElection(String holdOff) {
    variables(
        Map.of(
            "PRIMACY_ELECTIONS_0_PRIORITY",
            "10",
            "PRIMACY_ELECTIONS_0_ATTRIBUTES_RACK",
            "r7",
            "PRIMACY_ELECTIONS_0_FAILBACK_" + holdOff,
            "30s"));

    assertThat(candidacies())
        .containsExactly(
            entry("payments", new Candidacy(10, true, Map.of("rack", "r7"), FAILBACK)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ledger, reports", "[ledger, reports]", "[{name: ledger, priority: 1}, reports]"})
  void aVariableWithAPriorityKeepsTheNamesInTheFile(String list) throws IOException {
    yaml("primacy.elections: " + list);
    variables(Map.of("PRIMACY_ELECTIONS_0_PRIORITY", "10"));

    assertThat(candidacies())
        .containsExactly(entry("ledger", PLAIN.withPriority(10)), entry("reports", PLAIN));
  }

  @Test
  void newNamesReplaceTheListAndEachElectionKeepsItsOwnSettings() throws IOException {
    yaml("primacy.elections: [{name: ledger, failback.hold-off: 30s}, {name: a, priority: 5}, b]");
    variables(Map.of("PRIMACY_ELECTIONS", "reports,ledger"));

    assertThat(candidacies())
        .containsExactly(entry("reports", PLAIN), entry("ledger", PLAIN.withFailback(FAILBACK)));
  }

  @ParameterizedTest
  @CsvSource({"ledger, ledger", "'', payments"})
  void settingsWithoutANameApplyToTheElectionThatAVariableChooses(String value, String election)
      throws IOException {
    yaml("primacy.elections: [{failback.hold-off: 30s}]");
    variables(Map.of("PRIMACY_ELECTIONS", value));

    assertThat(candidacies()).containsExactly(entry(election, PLAIN.withFailback(FAILBACK)));
  }

  @Test
  void aListOfNamesMayRepeatOne() throws IOException {
    yaml("primacy.elections: [ledger, ledger]");

    assertThat(candidacies()).containsExactly(entry("ledger", PLAIN));
  }

  @Test
  void aSourceThatCannotListItsKeysIsRead() {
    Map<String, String> values =
        Map.of("primacy.elections[0]", "ledger", "primacy.elections[0].priority", "10");
    environment
        .getPropertySources()
        .addFirst(
            new PropertySource<Object>("directory") {
              @Override
              public Object getProperty(String name) {
                return values.get(name);
              }
            });

    assertThat(candidacies()).containsExactly(entry("ledger", PLAIN.withPriority(10)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBeanMustNotDropTheConfiguredCandidacy(boolean isConfigured) {
    try (SimulatedStore store = SimulatedStore.in(Environment.system())) {
      Runnable start =
          () ->
              Instance.start(
                      store,
                      "n1",
                      WithOwnCandidacy.class,
                      "primacy.elections[0].eligible=" + !isConfigured)
                  .close();

      if (isConfigured) {
        assertThatThrownBy(start::run)
            .hasStackTraceContaining("primacy.elections")
            .hasStackTraceContaining("eligible");
      } else {
        assertThatCode(start::run).doesNotThrowAnyException();
      }
    }
  }

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithOwnCandidacy {

    @Bean
    Consumer<ElectionService.Builder> priority() {
      return builder -> builder.candidate("payments", PLAIN.withPriority(5));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PRIMACY_ELECTIONS_0_PRIORTY  | 10      | Closest: primacy.elections[0].priority.
          PRIMACY_ELECTIONS_0_PRIORITY | high    | primacy.elections[0].priority = 'high'
          PRIMACY_ELECTIONS_1_PRIORITY | 10      | primacy.elections[1].name is missing
          PRIMACY_ELECTIONS_1_NAME     | reports | primacy.elections[0] is missing
          PRIMACY_ELECTIONS_0_FAILBACK | true    | primacy.elections[0].failback.hold-off
          """)
  void aMistakeStopsTheStart(String variable, String value, String message) throws IOException {
    yaml("primacy.elections: [ledger]");
    variables(Map.of(variable, value));

    assertThat(Instance.refusal(this::candidacies)).contains(message);
  }

  private Map<String, Candidacy> candidacies() {
    return PrimacyProperties.candidacies(environment);
  }

  private void yaml(String text) throws IOException {
    new YamlPropertySourceLoader()
        .load("application.yaml", new ByteArrayResource(text.getBytes(UTF_8)))
        .forEach(environment.getPropertySources()::addFirst);
  }

  private void variables(Map<String, Object> variables) {
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
  }
}
