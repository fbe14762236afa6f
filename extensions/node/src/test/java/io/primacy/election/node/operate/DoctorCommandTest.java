package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Application;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.service.ElectionService;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {

  private static final Instant NOW = StatusReportTest.NOW;

  @Test
  void tooFewVotersAreAProblem() {
    assertEquals(Verdict.BAD, voters("zk1:2181", "zk2:2181"));
    assertEquals(Verdict.BAD, voters("10.0.0.1:2181"));
    assertEquals(Verdict.BAD, voters("::1:2181"));
    assertEquals(Verdict.BAD, voters("[::1]:2379"));
    assertEquals(Verdict.GOOD, voters("zk1:2181", "zk2:2181", "zk3:2181"));
  }

  @ParameterizedTest
  @CsvSource({
    "a+ b+ c+, GOOD",
    "a+ b+ c-, BAD",
    "a+ b+ c~, BAD",
    "a+ b+ c?, NOTE",
    "'', NOTE",
    "a+ b+, BAD"
  })
  void votersAreGoodOnlyIfAllAreKnownToBeUpToDate(String voters, Verdict expected) {
    VoterGroup group = MajorityCheckTest.group(voters);
    Set<String> servers = Set.of("a:1", "b:1", "c:1");

    assertEquals(expected, VoterDiagnosis.checkEmbedded("voters", group, true, false).verdict());
    assertEquals(
        expected, VoterDiagnosis.checkServers("voters", servers, group, true, false).verdict());
  }

  @ParameterizedTest
  @CsvSource({
    "a+ b- c-, BAD",
    "a- b- c-, BAD",
    "a+ b+ c-, BAD",
    "a+ b+ c+, GOOD",
    "a~ b~ c~, BAD",
    "a~ b- c-, BAD",
    "a+ b~ c-, BAD"
  })
  void aStoreThatHasJustAnsweredAWriteHasAMajority(String voters, Verdict expected) {
    VoterGroup group = MajorityCheckTest.group(voters);
    for (Finding found :
        List.of(
            VoterDiagnosis.checkEmbedded("voters", group, true, true),
            VoterDiagnosis.checkServers(
                "voters", Set.of("a:1", "b:1", "c:1"), group, true, true))) {
      assertEquals(expected, found.verdict());
      assertThat(found.message()).doesNotContain("no majority");
      assertEquals(
          expected == Verdict.GOOD,
          DoctorCommand.summary(List.of(found)).equals("Nothing is wrong."));
    }
  }

  @ParameterizedTest
  @CsvSource({"a+ b+ c-", "a+ b- c-"})
  void noLeaderDependsOnTheDestinationOfAMoveYet(String voters) {
    VoterGroup unused = new VoterGroup("raft", false, MajorityCheckTest.group(voters).voters());
    assertThat(VoterDiagnosis.checkEmbedded("voters", unused, true, true).message())
        .contains("start all its voters before the move")
        .doesNotContain("stop all leaders", "majority");
  }

  @Test
  void serversThatTheStoreDoesNotReportGetNoAllClear() {
    Finding found =
        VoterDiagnosis.checkServers(
            "voters", Set.of("a:1", "b:1", "c:1"), MajorityCheckTest.group(""), true, true);

    assertThat(DoctorCommand.summary(List.of(found))).startsWith("Not all voters could be checked");
  }

  @Test
  void oneNameCanStandForAllServers() {
    assertEquals(Verdict.NOTE, voters("zookeeper.example.com:2181"));
  }

  @Test
  void anElectionWithoutALivingLeaderIsAProblem() {
    Finding healthy = redundancy(1_000, Directives.NONE);
    assertEquals(Verdict.GOOD, healthy.verdict(), healthy.message());
    Finding lost = redundancy(30_000, Directives.NONE);
    assertEquals(Verdict.BAD, lost.verdict(), lost.message());
    assertEquals(
        "has no leader: n1 does not renew its session. See 'primacy explain ledger'",
        lost.message());
  }

  @Test
  void aPauseIsNotedBecauseNoNodeFollowsTheLeader() {
    Actor anna = new Actor("anna", "maintenance");
    Finding paused =
        redundancy(
            1_000,
            Directives.NONE.with(
                Directive.pause(
                    Optional.empty(), Duration.ofMinutes(5), anna, NOW.toEpochMilli())));
    assertEquals(Verdict.NOTE, paused.verdict(), paused.message());
    assertThat(paused.message()).endsWith("no other node takes over");
  }

  @ParameterizedTest
  @CsvSource({
    "run, '', '', payments, BAD",
    "run, payments, '', payments, BAD",
    "run, '', exec, '', BAD",
    "run, '', '', '', NOTE",
    "'', '', '', payments, GOOD",
    "'', payments, run, '', NOTE",
    "run, payments, run, payments, GOOD",
    "exec, '', '', payments, GOOD",
    "'', payments, '', payments, GOOD"
  })
  void aLeaderWithoutWorkIsAProblemWhileAnApplicationStandsBy(
      String command1, String application1, String command2, String application2, Verdict verdict) {
    SuccessionPreview preview = preview(command1, application1, command2, application2);
    assertEquals(
        verdict,
        ElectionDiagnosis.checkIdleLeader(preview).map(Finding::verdict).orElse(Verdict.GOOD));
  }

  @Test
  void aLeaderThatListsItsWorkIsAnApplication() {
    Map<String, String> work = Map.of("primacy.work", "1:a4cd7817");
    SuccessionPreview preview =
        new SuccessionPreview(
            view(Directives.NONE, work, work), preview("", "", "", "").sessions(), NOW);

    assertThat(ElectionDiagnosis.checkIdleLeader(preview)).isEmpty();
  }

  /* Guice lists no work for a contender. */
  @Test
  void aServiceThatListsNoWorkIsNotDoubtedBesideOneThatDoes() {
    VirtualTime time = VirtualTime.seeded(3);
    try (SimulatedStore store = SimulatedStore.in(time)) {
      ElectionService.builder(store.elections("big"))
          .environment(time)
          .candidate("ledger", Candidacy.plain())
          .build()
          .start();
      time.advance(Duration.ofSeconds(30));
      ElectionService.builder(store.elections("small"))
          .environment(time)
          .candidate("ledger", Candidacy.plain())
          .work("ledger", Set.of("bookkeeper"))
          .build()
          .start();
      time.advance(Duration.ofSeconds(30));

      var ledger = SimulatedPair.snapshot(store.elections("operator"), time).elections().get(0);

      assertThat(ledger.view().leader().map(Holder::node)).contains("big");
      assertThat(ElectionDiagnosis.findings(ledger))
          .extracting(Finding::verdict)
          .containsOnly(Verdict.GOOD);
    }
  }

  @Test
  void anUnsafeStoreIsBadAndNoWarningGetsAnAllClear() {
    Finding ours =
        Finding.storeWarning(
            "store settings", StoreWarning.parse(StoreWarning.unsafe("Two primaries.")));
    Finding vendors =
        Finding.storeWarning("store settings", StoreWarning.parse("Unsafe: Everyone can write."));
    Finding other =
        Finding.storeWarning("store settings", StoreWarning.parse("A certificate expires soon."));

    assertThat(List.of(ours, vendors, other))
        .extracting(Finding::verdict)
        .containsExactly(Verdict.BAD, Verdict.BAD, Verdict.NOTE);
    assertThat(DoctorCommand.summary(List.of(other, ours)))
        .isEqualTo("Something is wrong, see above.");
    assertThat(DoctorCommand.summary(List.of(other)))
        .isEqualTo("The store has a warning, see the notes above.");
  }

  @ParameterizedTest
  @CsvSource({
    "'', payments, run, '', false",
    "'', payments, run, payments, false",
    "exec, '', run, '', false",
    "run, payments, run, payments, true",
    "'', '', run, '', true",
    "run, '', '', payments, true"
  })
  void aLeaderThatWorksMayNotBeStoppedForOneThatDoesNot(
      String command1, String application1, String command2, String application2, boolean may) {
    SuccessionPreview preview = preview(command1, application1, command2, application2);
    assertEquals(may, StopCheckCommand.check(preview, "n1").harmless());
  }

  /** n1 leads and n2 stands by. An empty text means that the node has no command or application. */
  private static SuccessionPreview preview(
      String command1, String application1, String command2, String application2) {
    return new SuccessionPreview(
        view(Directives.NONE, attributes(command1), attributes(command2)),
        Map.of("n1", session("n1", application1), "n2", session("n2", application2)),
        NOW);
  }

  private static Map<String, String> attributes(String command) {
    return command.isEmpty() ? Map.of() : Map.of(NodeCommand.ATTRIBUTE, command);
  }

  private static NodeView session(String node, String application) {
    return new NodeView(
        node,
        true,
        1,
        1,
        true,
        Duration.ofSeconds(10),
        OptionalLong.of(NOW.toEpochMilli()),
        application.isEmpty()
            ? Optional.empty()
            : Optional.of(new Application(application, Set.of())),
        Optional.empty(),
        Map.of(),
        Interruptions.NONE);
  }

  private static ElectionView view(
      Directives directives, Map<String, String> ofN1, Map<String, String> ofN2) {
    return new ElectionView(
        "ledger",
        true,
        9,
        Optional.of(new Holder("n1", 1)),
        true,
        Optional.of(new FencingToken(7)),
        List.of(new Candidate("n1", 1, 0, true, 1, ofN1), new Candidate("n2", 1, 0, true, 2, ofN2)),
        directives,
        Optional.empty(),
        List.of(),
        List.of(),
        0);
  }

  /** n1 leads and has renewed its session before this time, n2 just now. */
  private static Finding redundancy(long ageMillis, Directives directives) {
    ElectionView view = view(directives, Map.of(), Map.of());
    return ElectionDiagnosis.checkRedundancy(
        new SuccessionPreview(
            view,
            Map.of(
                "n1", StatusReportTest.session("n1", 1, ageMillis),
                "n2", StatusReportTest.session("n2", 1, 0)),
            NOW));
  }

  private static Verdict voters(String... servers) {
    List<VoterStatus> all =
        Stream.of(servers).map(name -> new VoterStatus(name, State.UP_TO_DATE, "")).toList();
    Finding found =
        VoterDiagnosis.checkServers(
            "voters", Set.of(servers), new VoterGroup("zk", true, all), true, false);
    assertThat(found.message()).doesNotContain("witness");
    return found.verdict();
  }

  @Test
  void namesThatPileUpInAnyNamespaceAreANote() {
    assertThat(PiledUpNames.check(Map.of())).isEmpty();
    assertThat(PiledUpNames.check(Map.of("shop", 400, "bank", 400))).isEmpty();
    Finding finding = PiledUpNames.check(Map.of("shop", 2, "bank", 11_000)).orElseThrow();
    assertThat(finding.verdict()).isEqualTo(Verdict.NOTE);
    assertThat(finding.message()).contains("11002 names, 11000 of them in namespace bank");
  }
}
