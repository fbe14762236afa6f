package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From an application's properties to its service. */
final class ConfiguredServiceTest {

  private static final String NODE = "primacy.election.node = n1\n";
  private static final String LEDGER = "primacy.elections[0].name = ledger\n";
  private static final String SECTIONS =
      """
      primacy.health.checks.disk.type = disk
      primacy.health.checks.disk.directory = .
      primacy.database.boost = 0
      primacy.database.servers.a.url = jdbc:postgresql://127.0.0.1:1/a
      primacy.lifecycle.stop-limit = 9s
      primacy.election.timing.drain-limit = 10s
      """;

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);

  @Test
  void checksInCodeAddToThoseInTheFile() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + SECTIONS);
    ElectionService service = builder(config).healthCheck(check("broker")).build();
    service.status().elections().election("ledger").campaign(config.candidacy("ledger"));
    time.advance(Duration.ofSeconds(1));

    assertThat(service.status().checks())
        .extracting(HealthCheck.Status::name)
        .containsExactlyInAnyOrder("disk", "broker", "database");
  }

  @Test
  void theConfiguredStopLimitApplies() throws IOException {
    assertThatThrownBy(
            builder(parse(NODE + LEDGER + SECTIONS))
                    .components("ledger", new Idle("a"), new Idle("b"))
                ::build)
        .hasMessageContaining("stop-limit = 9000ms for each of the 2 components");
  }

  @Test
  void aSettingInBothCodeAndTheFileIsAConflict() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + SECTIONS);
    ElectionService.Builder builder =
        builder(config)
            .healthCheck(check("disk"))
            .candidate("ledger", Candidacy.plain().withPriority(1))
            .database(config.database().orElseThrow())
            .lifecycle(LifecycleSettings.defaults(Duration.ofSeconds(1)));

    assertThatThrownBy(builder::build)
        .hasMessageContainingAll(
            "primacy.health.checks.disk is set in the configuration and in code",
            "'ledger' is set",
            "primacy.database is set",
            "primacy.lifecycle is set");
  }

  @Test
  void theSectionsDoNotAppearAmongTheStoresSettings() throws IOException {
    assertThat(parse(NODE + LEDGER + SECTIONS).elections())
        .hasToString(parse(NODE + LEDGER).elections().toString());
  }

  @ParameterizedTest
  @CsvSource({
    "priority = 10, priority",
    "eligible = false, eligible",
    "attributes.site = a, attributes",
    "failback.hold-off = 30s, failback"
  })
  void aCampaignWithoutItsConfiguredCandidacyIsRefused(String line, String setting)
      throws IOException {
    LeaderElection ledger =
        open(parse(NODE + LEDGER + "primacy.elections[0]." + line)).election("ledger");

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> ledger.campaign(Candidacy.plain()))
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContaining("primacy.elections (" + setting + ")");
    }
    time.advance(Duration.ofSeconds(30));
    assertThat(ledger.leadership()).isEmpty();
  }

  @Test
  void aCandidacyInCodeDoesNotHideADroppedSetting() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + "primacy.elections[0].failback.hold-off = 30s");

    assertThatThrownBy(
            () -> open(config).election("ledger").campaign(Candidacy.plain().withPriority(3)))
        .hasMessageContaining("(failback)");
  }

  @Test
  void theConfiguredCandidacyMayBePassedDirectlyAndChanged() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + "primacy.elections[0].priority = 10");
    Elections elections = open(config);
    elections.election("ledger").campaign(config.candidacy("ledger").withPriority(11));
    elections.election("ledger").campaign(Candidacy.plain());
    elections.election("reports").campaign(Candidacy.plain());
    time.advance(Duration.ofSeconds(5));

    assertThat(elections.election("ledger").leadership()).isPresent();
    assertThat(elections.election("reports").leadership()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"every = 20s", "window = 10s", "fall = 12"})
  void aClockCheckThatCannotSeeAJumpIsRefused(String line) throws IOException {
    String check = NODE + "primacy.health.checks.time.type = clock\nprimacy.health.checks.time.";

    assertThat(parse(check + "every = 19s").checks()).hasSize(1);
    assertThatThrownBy(() -> parse(check + line))
        .hasMessageContaining("primacy.health.checks.time.window");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PRIMACY_OPTS",
        "PRIMACY_KEYSTORE_PASSWORD",
        "PRIMACY_PORT_8080_TCP",
        "PRIMACY_DATABASES_SERVICE_HOST",
        "PRIMACY_DATABASE_PASSWORD",
        "PRIMACY_ELECTION"
      })
  void aVariableOfTheHostDoesNotStopAStart(String variable) {
    String key = variable.toLowerCase(Locale.ROOT).replace('_', '.');
    Map<String, String> settings = Map.of("primacy.election.node", "n1", key, "a", variable, "a");

    assertThat(new ServiceConfig(settings, store, Set.of(variable)).elections().node())
        .isEqualTo("n1");
    assertThatThrownBy(() -> new ServiceConfig(settings, store, Set.of()), "in a file")
        .isInstanceOf(ConfigurationException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "primacy.lifecycel.when.stuck, PRIMACY_LIFECYCEL_WHEN_STUCK",
    "primacy.life-cycle.when-stuck, PRIMACY_LIFE_CYCLE_WHEN_STUCK"
  })
  void aMisspeltVariableIsRefused(String key, String variable) {
    Map<String, String> settings = Map.of("primacy.election.node", "n1", key, "secret");

    assertThatThrownBy(() -> new ServiceConfig(settings, store, Set.of(variable)))
        .hasMessageContainingAll(variable, "primacy.lifecycle")
        .hasMessageNotContaining("secret");
  }

  @Test
  void aVariableOfTheHostDoesNotHideANestedSection() {
    Map<String, ?> settings = Map.of("primacy.election", Map.of("node", "n1"));

    assertThat(new ServiceConfig(settings, store, Set.of("PRIMACY_ELECTION")).elections().node())
        .isEqualTo("n1");
  }

  @Test
  void aCampaignWithoutTheSectionsIsRefused() throws IOException {
    Elections elections = open(parse(NODE + LEDGER + SECTIONS));

    for (String election : List.of("ledger", "reports")) {
      assertThatThrownBy(() -> elections.election(election).campaign(Candidacy.plain()))
          .hasMessageContaining("primacy.health and primacy.database and primacy.lifecycle");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFFprimacy.election.namespace = pay",
        "\uFEFF  primacy.election.namespace = pay",
        "\u00EF\u00BB\u00BFprimacy.election.namespace = pay",
        "\uFEFF#primacy.election.shared = true\nprimacy.election.namespace = pay",
        "Primacy.election.namespace = pay",
        "primacy.Election.NAMESPACE = pay \t\r",
        "PRIMACY.ELECTION.NAMESPACE = pay\nprimacy.election.namespace = pay",
        "election.namespace = other\nprimacy.election.namespace = pay"
      })
  void anOrdinaryFileReadsLikeACleanOne(String lines) throws IOException {
    assertThat(parse(lines + "\n" + NODE).elections().namespace()).isEqualTo("pay");
  }

  @Test
  void allKeysMayBeInCapitals() throws IOException {
    ServiceConfig config = parse((NODE + LEDGER).toUpperCase(Locale.ROOT));

    assertThat(config.elections().node()).isEqualTo("N1");
    assertThat(config.candidacies()).containsOnlyKeys("LEDGER");
  }

  @ParameterizedTest
  @CsvSource({
    "election.namespace = pay, Write primacy.election.namespace",
    "\uFEFFelection.namespace = pay, Write primacy.election.namespace",
    "\u00A0\u00A0\u00A0primacy.election.namespace = pay, <U+00A0>primacy.election.namespace",
    "primcy.election.namespace = pay, Write primacy.election.namespace",
    "PRIMACY.ELECTION.NAMESPACE = pay, differs in case",
    "Primacy.Elections[1].Name = a, differs in case",
    "elections[0].eligible = false, Write primacy.elections[0].eligible",
    "health.checks.disk.type = disk, Write primacy.health.checks.disk.type",
    "\uFEFFprimacy.election.node = n2, is set twice",
    "Primacy.election.node = n2, is set twice",
    "primacy.election.namespace = ${SITE}, was not replaced",
    "primacy.election.namespace = pay # old, comment"
  })
  void anAmbiguousLineIsRefused(String line, String message) {
    assertThat(
            assertThrows(ConfigurationException.class, () -> parse(line + "\n" + NODE + LEDGER))
                .problems())
        .singleElement()
        .asString()
        .contains(message);
  }

  @Test
  void theApplicationsOwnKeysAreIgnored() throws IOException {
    String own =
        """
        \uFEFFelection.day = 1
        elections = 3
        database.servers.a.url = a
        health.checks.a.type = ping
        privacy.policy = a
        ELECTION_NAMESPACE = a
        election.node = other
        """;

    assertThat(parse(own + NODE).elections().node()).isEqualTo("n1");
  }

  @Test
  void anAttributeCanBeginWithTheNameOfAnother() throws IOException {
    assertThat(
            parse(
                    NODE
                        + LEDGER
                        + "primacy.elections[0].attributes.a = 1\nprimacy.elections.0.attributes.a.b = 2")
                .candidacy("ledger")
                .attributes())
        .isEqualTo(Map.of("a", "1", "a.b", "2"));
  }

  @Test
  void emptySectionsAreIgnored() {
    Map<String, ?> primacy =
        Map.of(
            "election.node",
            "n1",
            "health",
            Map.of("checks", Map.of()),
            "elections",
            List.of(Map.of("name", "a", "failback", Map.of())));

    assertThat(ServiceConfig.parse(Map.of("primacy", primacy), store).candidacies())
        .isEqualTo(Map.of("a", Candidacy.plain()));
  }

  @Test
  void aNameThatTheApplicationsParserMayHaveChangedIsRefused() {
    assertThat(ServiceConfig.parse(Map.of("primacy.election.node", 7), store).elections().node())
        .isEqualTo("7");
    for (Object parsed : List.of(1.10, false)) {
      assertThatThrownBy(() -> ServiceConfig.parse(Map.of("primacy.election.node", parsed), store))
          .hasMessageContainingAll("primacy.election.node has been read as " + parsed, "quotes");
    }
  }

  @Test
  void numbersAndFlagsNeedNoQuotesWhereTheyAreExpected() {
    Map<String, ?> settings =
        Map.of(
            "primacy.election",
            Map.of("node", "n1", "shared", true, "timing.clock-drift", 0.02),
            "primacy.health.checks",
            Map.of(
                "a", Map.of("type", "script", "command", List.of("sleep", 1)),
                "b.Local",
                    Map.of(
                        "type", "http", "url", "http://127.0.0.1:1", "status", List.of(200, 204))));

    assertThat(ServiceConfig.parse(settings, store).checks())
        .extracting(CheckConfig::name)
        .containsExactlyInAnyOrder("a", "b.Local");
  }

  @Test
  void aValueBesideAListIsRefused() {
    String check =
        """
        primacy.health.checks.a.type = script
        primacy.health.checks.a.command = false
        primacy.health.checks.a.command[0] = true
        """;

    assertThatThrownBy(() -> parse(NODE + check)).hasMessageContaining("a.command is set both");
  }

  @Test
  void aDurationNeedsAWholeNumber() {
    assertThatThrownBy(() -> parse(NODE + "primacy.lifecycle.start-limit = 1.5 minutes"))
        .hasMessageContaining("whole number");
  }

  private ServiceConfig parse(String text) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    return ServiceConfig.parse(properties, store);
  }

  private Elections open(ServiceConfig config) {
    return Elections.open(config.elections().closedByApplication(), store.machine("n1"));
  }

  private ElectionService.Builder builder(ServiceConfig config) {
    return ElectionService.builder(open(config)).environment(store.machine("n1")).configure(config);
  }

  private static NamedCheck check(String name) {
    return new NamedCheck(
        name, Set.of(), Schedule.DEFAULT, limit -> HealthCheck.Result.healthy("fine"));
  }

  private record Idle(String name) implements Component {
    @Override
    public void start(Activation activation) {}

    @Override
    public void stop(Activation activation, EndReason reason) {}
  }
}
