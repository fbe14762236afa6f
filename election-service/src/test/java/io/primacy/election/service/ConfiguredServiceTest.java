package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.internal.UnappliedSettings;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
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
  @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, ServiceConfig.class);

  @AutoClose
  private final LogCapture unapplied = LogCapture.of(Level.WARNING, UnappliedSettings.class);

  @Test
  void checksInCodeAddToThoseInTheFile() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + SECTIONS);
    ElectionService service = builder(config).healthCheck(check("broker")).build();
    service.status().elections().election("ledger").campaign(config.candidacy("ledger"));
    time.advance(Duration.ofSeconds(1));

    assertThat(service.status().checks())
        .extracting(HealthCheck.Status::name)
        .containsExactlyInAnyOrder("disk", "broker", "database");
    assertThat(unapplied.messages()).isEmpty();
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
  void aCampaignWithoutItsConfiguredCandidacyGetsOneWarning(String line, String setting)
      throws IOException {
    Elections elections = open(parse(NODE + LEDGER + "primacy.elections[0]." + line));
    elections.election("ledger").campaign(Candidacy.plain());
    elections.election("ledger").campaign(Candidacy.plain());
    time.advance(Duration.ofSeconds(1));

    assertThat(unapplied.messages())
        .singleElement()
        .asString()
        .contains("primacy.elections (" + setting + ")");
  }

  @Test
  void aCandidacyInCodeDoesNotHideADroppedSetting() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + "primacy.elections[0].failback.hold-off = 30s");
    open(config).election("ledger").campaign(Candidacy.plain().withPriority(3));
    time.advance(Duration.ofSeconds(1));

    assertThat(unapplied.messages()).singleElement().asString().contains("(failback)");
  }

  @Test
  void theConfiguredCandidacyMayBePassedDirectlyAndChanged() throws IOException {
    ServiceConfig config = parse(NODE + LEDGER + "primacy.elections[0].priority = 10");
    Elections elections = open(config);
    elections.election("ledger").campaign(config.candidacy("ledger").withPriority(11));
    elections.election("reports").campaign(Candidacy.plain());
    time.advance(Duration.ofSeconds(1));

    assertThat(unapplied.messages()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"every = 19s, 0", "every = 20s, 1", "window = 10s, 1", "fall = 12, 1"})
  void aClockCheckThatCannotSeeAJumpGetsAWarning(String line, int warnings) throws IOException {
    parse(NODE + "primacy.health.checks.time.type = clock\nprimacy.health.checks.time." + line);

    assertThat(log.messages())
        .hasSize(warnings)
        .allMatch(text -> text.contains("primacy.health.checks.time.window"));
  }

  @ParameterizedTest
  @CsvSource({
    "primacy.opts, PRIMACY_OPTS, 0",
    "primacy.keystore.password, PRIMACY_KEYSTORE_PASSWORD, 0",
    "primacy.port.8080.tcp, PRIMACY_PORT_8080_TCP, 0",
    "primacy.database.password, PRIMACY_DATABASE_PASSWORD, 0",
    "primacy.election, PRIMACY_ELECTION, 0",
    "primacy.lifecycel.when.stuck, PRIMACY_LIFECYCEL_WHEN_STUCK, 1",
    "primacy.life-cycle.when-stuck, PRIMACY_LIFE_CYCLE_WHEN_STUCK, 1"
  })
  void aVariableOfTheHostDoesNotStopAStart(String key, String variable, int warnings) {
    Map<String, String> settings = Map.of("primacy.election.node", "n1", key, "secret");

    assertThat(new ServiceConfig(settings, store, Set.of(variable)).elections().node())
        .isEqualTo("n1");

    assertThat(log.messages())
        .hasSize(warnings)
        .allMatch(text -> text.contains("primacy.lifecycle") && !text.contains("secret"));
    assertThatThrownBy(() -> new ServiceConfig(settings, store, Set.of()), "in a file")
        .isInstanceOf(ConfigurationException.class);
  }

  @Test
  void aVariableOfTheHostDoesNotHideANestedSection() {
    Map<String, ?> settings = Map.of("primacy.election", Map.of("node", "n1"));

    assertThat(new ServiceConfig(settings, store, Set.of("PRIMACY_ELECTION")).elections().node())
        .isEqualTo("n1");
  }

  @Test
  void aCampaignWithoutTheSectionsGetsOneWarning() throws IOException {
    Elections elections = open(parse(NODE + LEDGER + SECTIONS));
    elections.election("ledger").campaign(Candidacy.plain());
    elections.election("reports").campaign(Candidacy.plain());
    time.advance(Duration.ofSeconds(1));

    assertThat(unapplied.messages())
        .singleElement()
        .asString()
        .contains("primacy.health and primacy.database and primacy.lifecycle");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "\uFEFF", "\uFEFFprimacy.", "\uFEFF  primacy.", "\u00EF\u00BB\u00BFprimacy."})
  void aNamespaceThatOlderNodesIgnoreOnlyGetsAWarning(String prefix) throws IOException {
    assertThat(parse(prefix + "election.namespace = pay\n" + NODE).elections().namespace())
        .isEqualTo("default");
    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("primacy.election.namespace", "stop all nodes");
  }

  @Test
  void theApplicationsOwnKeysGetNoWarning() throws IOException {
    parse("\uFEFFelection.day = 1\ndatabase.url = a\nhealth.port = 1\nelection.node = n1\n" + NODE);

    assertThat(log.messages()).isEmpty();
  }

  @Test
  void aHiddenKeyIsReadIfTheStartNeedsIt() throws IOException {
    assertThat(parse("\uFEFF" + NODE).elections().node()).isEqualTo("n1");
    assertThat(parse("\uFEFF" + LEDGER + NODE + "primacy.elections[0].priority = 1").candidacies())
        .containsOnlyKeys("ledger");

    ServiceConfig config = parse("\uFEFF" + LEDGER + NODE);
    assertThat(config.candidacies()).isEmpty();
    assertThat(config.candidacy("ledger")).isEqualTo(Candidacy.plain());
    builder(config).components("ledger", new Idle("a")).validate();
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
  void spacesAfterAUserGetAWarning() throws IOException {
    parse(NODE + SECTIONS + "primacy.database.servers.a.user = app ");

    assertThat(log.messages()).singleElement().asString().contains("a.user: the spaces at the end");
  }

  @Test
  void aCommentAfterAPasswordGetsAWarningWithoutIt() throws IOException {
    parse(NODE + SECTIONS + "primacy.database.servers.a.password = hidden # old");

    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("a.password", "comment")
        .doesNotContain("hidden");
  }

  @Test
  void numbersGetAWarningOnlyAsArguments() {
    Map<String, ?> checks =
        Map.of(
            "a", Map.of("type", "script", "command", List.of("echo", 755)),
            "b", Map.of("type", "http", "url", "http://127.0.0.1:1", "status", List.of(200, 204)));

    ServiceConfig.parse(
        Map.of("primacy.election.node", "n1", "primacy.health.checks", checks), store);

    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("a.command: put each value in quotes");
  }

  @Test
  void aValueBesideAListGetsAWarning() throws IOException {
    parse(
        NODE
            + """
            primacy.health.checks.a.type = script
            primacy.health.checks.a.command = false
            primacy.health.checks.a.command[0] = true
            """);

    assertThat(log.messages()).singleElement().asString().contains("a.command is set both");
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
