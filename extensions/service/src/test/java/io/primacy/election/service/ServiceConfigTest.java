package io.primacy.election.service;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceConfigTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Map<String, Object> settings =
      new HashMap<>(
          Map.of(
              "primacy.election.node",
              "n1",
              "primacy.elections[0].name",
              "ledger",
              "app.port",
              80));

  @Test
  void theBigMachineLeadsAfterTheHoldOffAlthoughTheSmallOneStartedFirst() {
    settings.put("primacy.elections[0].failback.hold-off", "30s");
    LeaderElection small = campaign("small", 0);
    time.advance(Duration.ofSeconds(5));
    LeaderElection big = campaign("big", 10);

    time.advance(Duration.ofSeconds(29));
    assertThat(small.leadership()).isPresent();
    time.advance(Duration.ofSeconds(15));
    assertThat(big.leadership()).isPresent();
  }

  private LeaderElection campaign(String node, int priority) {
    settings.put("primacy.election.node", node);
    settings.put("primacy.elections[0].priority", priority);
    ServiceConfig config = parse();
    LeaderElection election =
        Elections.open(config.elections(), store.machine(node)).election("ledger");
    election.campaign(config.candidacy("ledger"));
    return election;
  }

  @Test
  void nestedMapsCanMixNamesAndObjects() {
    Map<String, Object> ledger =
        Map.of(
            "name",
            "ledger",
            "priority",
            -3,
            "eligible",
            false,
            "attributes",
            Map.of("rack", "r7"),
            "failback",
            Map.of("hold-off", "1m", "moves-per-hour", 4));

    assertThat(
            ServiceConfig.parseCandidacies(
                Map.of("primacy", Map.of("elections", List.of("reports", ledger)))))
        .containsExactly(
            entry("reports", Candidacy.plain()),
            entry(
                "ledger",
                new Candidacy(
                    -3, false, Map.of("rack", "r7"), new Failback(Duration.ofMinutes(1), 4))));
  }

  @Test
  void propertiesOverrideTheirDefaults() {
    Properties defaults = new Properties();
    defaults.setProperty("primacy.elections", "reports, ledger");
    defaults.setProperty("primacy.elections.1.priority", "1");
    Properties machine = new Properties(defaults);
    machine.setProperty("primacy.elections.1.priority", "10");

    assertThat(ServiceConfig.parseCandidacies(machine))
        .containsExactly(
            entry("reports", Candidacy.plain()),
            entry("ledger", Candidacy.plain().withPriority(10)));
  }

  @Test
  void moreThanTenElectionsKeepTheirOrder() {
    List<String> names = IntStream.range(0, 12).mapToObj(i -> "e" + i).toList();

    assertThat(ServiceConfig.parseCandidacies(Map.of("primacy.elections", names)).keySet())
        .containsExactlyElementsOf(names);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          elections[0].priority                | 1001   | from -1000 to 1000
          elections[0].priority                |        | priority is null
          elections[0].priorty                 | 1      | Closest: primacy.elections[0].priority.
          elections[0].eligible                | maybe  | write true or false
          elections[0].name                    | a b    | name = 'a b'
          elections[0].attributes.health       | good   | written by the node itself
          elections[0].failback                | true   | primacy.elections[0].failback.hold-off = 30s
          elections[0].failback.hold-off       | 30     | failback.hold-off = '30'
          elections[0].failback.hold-off       | 1ms    | failback.hold-off = 1ms
          elections[0].failback.moves-per-hour | 3      | failback.hold-off is missing
          elections[1].priority                | 1      | [1].name is missing
          elections[1]                         | ledger | is listed twice
          elections                            | other  | is set twice
          elections.ledger.priority            | 1      | is a list
          election.timing.leas                 | 3s     | Closest: primacy.election.timing.lease.
          http.port                            | 80     | not a setting of an application
          """)
  void aMistakeGetsOneErrorWithItsFullKey(String key, String value, String message) {
    settings.put("primacy." + key, value);

    assertThat(assertThrows(ConfigurationException.class, this::parse).problems())
        .singleElement()
        .asString()
        .startsWith("primacy.")
        .contains(message);
  }

  @Test
  void allProblemsAreReportedTogether() {
    settings.put("primacy.elections[0].priority", "high");

    assertThat(
            assertThrows(ConfigurationException.class, () -> ServiceConfig.parse(settings))
                .details())
        .extracting(Problem::key)
        .containsExactly("primacy.elections[0].priority", "primacy.election.provider");
  }

  @Test
  void anElectionThatIsNotListedHasNoCandidacy() {
    assertThatThrownBy(() -> parse().candidacy("leger"))
        .hasMessageContaining("lists [ledger], but not 'leger'");
  }

  @Test
  void aMapThatContainsItselfIsRefused() {
    settings.put("primacy", settings);

    assertThatThrownBy(this::parse).hasMessageContaining("nested more than 32 levels");
  }

  @Test
  void onlyTheSimulatedStoreAlsoReplacesTheOldStoreOfAMove() {
    settings.put("primacy.election.provider", "zookeeper");
    settings.put("primacy.election.zookeeper.connect", "127.0.0.1:1");
    settings.put("primacy.election.move-from.provider", "absent");

    assertThat(parse().elections().provider()).isSameAs(store);
    assertThat(parse().elections().moveFrom()).isEmpty();
    assertThatThrownBy(() -> ServiceConfig.parse(settings, new Vault()))
        .hasMessageContaining("absent");
  }

  @Test
  void aPasswordThatWasParsedAsANumberIsRefusedWithoutShowingIt() {
    settings.put("primacy.election.vault.password", 815);

    assertThatThrownBy(() -> ServiceConfig.parse(settings, new Vault()))
        .hasMessage("primacy.election.vault.password must be a string. Put it in quotes.");
  }

  @Test
  void anOptionForALibraryMayBeANumberOrAFlag() {
    settings.put("primacy.election.vault.client", Map.of("useSasl", false, "ratio", 0.5));

    assertThat(
            ServiceConfig.parse(settings, new Vault()).elections().settings().below(Vault.CLIENT))
        .isEqualTo(Map.of("useSasl", "false", "ratio", "0.5"));
  }

  private ServiceConfig parse() {
    return ServiceConfig.parse(settings, store);
  }

  private static final class Vault implements ElectionProvider {
    static final Setting<String> CLIENT = Setting.passThrough("client", "an option");

    @Override
    public String name() {
      return "vault";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of(Setting.text("password", "the password").optional().secret(), CLIENT);
    }

    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      throw new AssertionError("Parsing must not open the store");
    }
  }
}
