package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionsConfigTest extends LakeConfigurations {

  @Test
  void missingSettingsHaveDefaults() {
    ElectionsConfig config = parse(GOOD);
    assertEquals("n1", config.node());
    assertEquals("default", config.namespace());
    assertEquals(Timing.ofLease(Duration.ofSeconds(10)), config.timing());
    assertEquals("lake", config.provider().name());
    assertEquals("db1:2181", config.settings().get(LakeProvider.CONNECT));
  }

  @Test
  void timingDefaultsAreDerivedFromTheLease() {
    assertEquals(
        Timing.ofLease(Duration.ofSeconds(2)), parse(with("election.timing.lease", "2s")).timing());
  }

  @Test
  void everyTimingSettingCanBeConfigured() {
    assertEquals(
        new Timing(
            Duration.ofSeconds(9),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            0.05,
            Duration.ofMillis(30),
            Duration.ofMillis(40),
            Duration.ofMinutes(5)),
        parse(
                with(
                    "election.timing.lease", "9s",
                    "election.timing.renew-every", "1s",
                    "election.timing.call-timeout", "2s",
                    "election.timing.clock-drift", "0.05",
                    "election.timing.margin", "30ms",
                    "election.timing.stagger", "40ms",
                    "election.timing.drain-limit", "5m"))
            .timing());
  }

  @Test
  void aLeaseCanAdaptItself() {
    assertEquals(Optional.empty(), parse(GOOD).shortestLease());
    ElectionsConfig usual = parse(with("election.timing.lease", "auto"));
    assertEquals(Optional.of(Duration.ofSeconds(1)), usual.shortestLease());
    assertEquals(Timing.ofLease(Duration.ofSeconds(10)), usual.timing());
    ElectionsConfig other =
        parse(
            with(
                "election.timing.lease", "auto",
                "election.timing.shortest-lease", "500ms",
                "election.timing.longest-lease", "4s"));
    assertEquals(Optional.of(Duration.ofMillis(500)), other.shortestLease());
    assertEquals(Timing.ofLease(Duration.ofSeconds(4)), other.timing());
    assertEquals(other.shortestLease(), other.withDrainLimit(Duration.ofHours(1)).shortestLease());
    ElectionsConfig built =
        ElectionsConfig.builder()
            .node("n1")
            .provider(new LakeProvider())
            .set("election.lake.connect", "x")
            .adaptiveLease(Duration.ofMillis(500), Duration.ofSeconds(4))
            .build();
    assertEquals(other.shortestLease(), built.shortestLease());
    assertEquals(other.timing(), built.timing());
  }

  @Test
  void anErrorOfAnAdaptiveLeaseNamesWhatWasWritten() {
    assertEquals(
        List.of(
            "primacy.election.timing.lease = 'automatic': write a number followed by ms, s, m or h, for"
                + " example 500ms, or auto."),
        problems(with("election.timing.lease", "automatic")));
    assertEquals(
        List.of(
            "primacy.election.timing.longest-lease = 500ms is below the shortest lease, which is 1s: write a"
                + " longer one, or set primacy.election.timing.shortest-lease."),
        problems(with("election.timing.lease", "auto", "election.timing.longest-lease", "500ms")));
    assertEquals(
        List.of("primacy.election.timing.longest-lease = 3600s: write 100ms to 600s."),
        assertThrows(
                ConfigurationException.class,
                () ->
                    ElectionsConfig.builder()
                        .adaptiveLease(Duration.ofSeconds(1), Duration.ofHours(1)))
            .problems());
  }

  @Test
  void theBoundsOfAnAdaptiveLeaseMustFit() {
    assertEquals(
        List.of(
            "primacy.election.timing.shortest-lease = 5s: write whole milliseconds from 100ms to the longest"
                + " lease, which is 4s."),
        problems(
            with(
                "election.timing.lease", "auto",
                "election.timing.shortest-lease", "5s",
                "election.timing.longest-lease", "4s")));
    assertEquals(
        List.of("primacy.election.timing.longest-lease = 660s: write 100ms to 600s."),
        problems(with("election.timing.lease", "auto", "election.timing.longest-lease", "11m")));
    assertEquals(
        List.of(
            "primacy.election.timing.shortest-lease has no effect on a fixed lease: remove it, or set"
                + " primacy.election.timing.lease = auto."),
        problems(with("election.timing.shortest-lease", "2s")));
    assertEquals(
        1,
        problems(with("election.timing.lease", "x", "election.timing.longest-lease", "4s")).size());
    Duration second = Duration.ofSeconds(1);
    assertThrows(
        ConfigurationException.class,
        () -> ElectionsConfig.builder().adaptiveLease(second.plusMillis(1), second));
  }

  @Test
  void settingsOfOtherProvidersAreAllowed() {
    assertEquals(
        "lake",
        parse(with("election.atomix.members", "a,b", "election.zookeeper.connect", "x"))
            .provider()
            .name());
  }

  @Test
  void spacesAroundATextAndTheCaseOfAKeyAreIgnored() {
    ElectionsConfig config =
        parse(with("PRIMACY.Election.Namespace", " Demo\t", "election.LAKE.Connect", "db1:2181"));

    assertEquals("Demo", config.namespace());
    assertEquals("db1:2181", config.settings().get(LakeProvider.CONNECT));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lake.connect  | hunter2\u00A0   | invisible character U+00A0
          lake.connect  | hunter2/${SITE}  | was not replaced
          lake.connect  | hunter2 # old    | comment
          lake.password | ${hunter2}       | was not replaced
          """)
  void aValueThatIsNotWhatItSeemsIsRefusedWithoutShowingIt(String key, String value, String cure) {
    ElectionsConfig.Builder builder = ElectionsConfig.builder().provider(new LakeProvider());
    with("election." + key, value).forEach(builder::set);

    assertThat(assertThrows(ConfigurationException.class, builder::build).problems())
        .singleElement()
        .asString()
        .contains("primacy.election." + key, cure)
        .doesNotContain("hunter2");
  }

  @Test
  void aPasswordMayContainAnything() {
    String password = " a${b} # c\u00A0 ";
    ElectionsConfig.Builder builder = ElectionsConfig.builder().provider(new LakeProvider());
    with("election.lake.password", password).forEach(builder::set);

    assertEquals(password, builder.build().settings().get(LakeProvider.PASSWORD));
  }

  @Test
  void aSecretIsShownNowhere() {
    ElectionsConfig config =
        parse(
            with("election.lake.password", "hunter2hunter2", "election.lake.client.token", "t0p"));
    assertEquals("hunter2hunter2", config.settings().get(LakeProvider.PASSWORD));
    assertEquals(
        """
        node n1, namespace default, provider lake, lease 10s, renew-every 2500ms,\
         call-timeout 2500ms, clock-drift 0.01, margin 100ms, stagger 250ms, drain-limit 10s
        connect = db1:2181
        password = ***
        session-timeout = PT4S
        client.token = ***\
        """,
        config.toString());
    assertEquals(
        List.of("primacy.election.lake.password = ***: write a text that is not empty."),
        problems(with("election.lake.password", "hunter2")));
  }

  @Test
  void theSameProviderObjectComesBackFromTheBuilder() {
    LakeProvider provider = new LakeProvider();
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("n1")
            .namespace("prod")
            .provider(provider)
            .lease(Duration.ofSeconds(4))
            .set("election.lake.connect", "x")
            .build();
    assertSame(provider, config.provider());
    assertEquals("prod", config.namespace());
    assertEquals(Duration.ofSeconds(1), config.timing().renewEvery());
  }

  @ParameterizedTest
  @ValueSource(strings = {"atomix", "kubernetes", "mysql", "postgres", "raft", "zookeeper"})
  void theErrorNamesTheArtifactOfAMissingStore(String provider) {
    String message =
        assertThrows(
                ConfigurationException.class,
                () -> ElectionsConfig.builder().node("n1").provider(provider).build())
            .getMessage();
    assertThat(message).contains("Add primacy-election-" + provider + " to the class path.");
  }

  @Test
  void theLastProviderGivenToTheBuilderCounts() {
    ConfigurationException failure =
        assertThrows(
            ConfigurationException.class,
            () ->
                ElectionsConfig.builder()
                    .node("n1")
                    .provider(new LakeProvider())
                    .provider("raft")
                    .build());
    assertEquals(
        "No election provider named 'raft'. Found: none. Add primacy-election-raft to the class path."
            + " A fat JAR must merge the service files in META-INF/services.",
        failure.getMessage());
  }

  @Test
  void timingCanBeSetByKeysOrInCodeButNotBoth() {
    ConfigurationException failure =
        assertThrows(
            ConfigurationException.class,
            () ->
                ElectionsConfig.builder()
                    .node("n1")
                    .provider(new LakeProvider())
                    .set("election.lake.connect", "x")
                    .lease(Duration.ofSeconds(4))
                    .set("election.timing.margin", "1s")
                    .build());
    assertEquals(
        "primacy.election.timing.margin is set, but the program already sets the timing: remove one of the"
            + " two.",
        failure.getMessage());
  }
}
