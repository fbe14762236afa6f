package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Application;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.ShardGroupView.Kind;
import io.primacy.election.ShardGroupView.Problem;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.operate.HistoryCommand.TransitionHistory;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Help.Ansi;

class StatusReportTest {

  static final Instant NOW = Instant.parse("2025-03-01T12:00:00Z");
  private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);

  private static final String UNWELL =
      "disk: 1.2 GiB free, needs 5.0 GiB; queues: ended with 1: nothing moved for 5 min";

  private final ElectionsConfig config =
      ElectionsConfig.builder()
          .node("n1")
          .namespace("demo")
          .provider(InstalledBackends.providers().get("zookeeper"))
          .set("election.zookeeper.connect", "127.0.0.1:1")
          .build();

  private final ElectionView led =
      new ElectionView(
          "ledger",
          true,
          9,
          Optional.of(new Holder("n2", 4)),
          true,
          Optional.of(new FencingToken(17)),
          List.of(
              new Candidate("n2", 4, 10, true, 1, Map.of("rack", "r7")),
              new Candidate("n1", 3, 0, false, 2, Map.of("health", UNWELL))),
          Directives.NONE
              .with(
                  Directive.pause(
                      Optional.empty(),
                      Duration.ofMinutes(5),
                      new Actor("alice", "patch day"),
                      NOW.minusSeconds(60).toEpochMilli()))
              .with(Directive.drain("n1", new Actor("bob", "disk"), 0))
              .with(Directive.priority("n1", -7, new Actor("bob", "disk"), 0)),
          Optional.of(
              new ElectionView.Request(
                  "r", "handover", Optional.of("n1"), new Actor("bob", "test"), 0)),
          List.of(
              new Transition(
                  new FencingToken(16),
                  Optional.empty(),
                  Optional.of("n1"),
                  "release",
                  Optional.empty(),
                  OptionalLong.empty(),
                  NOW.minusSeconds(80).toEpochMilli()),
              new Transition(
                  new FencingToken(17),
                  Optional.of("n2"),
                  Optional.of("n1"),
                  "claim",
                  Optional.empty(),
                  OptionalLong.of(5_000),
                  NOW.minusSeconds(75).toEpochMilli())),
          List.of(
              new Cleared(
                  Directive.Kind.DRAIN,
                  Optional.of("n2"),
                  new Actor("bob", "new disk is in"),
                  NOW.minusSeconds(90).toEpochMilli())),
          0);

  private final ElectionView empty =
      new ElectionView(
          "reports",
          false,
          0,
          Optional.empty(),
          false,
          Optional.empty(),
          List.of(),
          Directives.NONE,
          Optional.empty(),
          List.of(),
          List.of(),
          0);

  private static final TimeZone OF_THE_MACHINE = TimeZone.getDefault();

  @BeforeAll
  static void useOneTimeZone() {
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
  }

  @AfterAll
  static void restoreTheTimeZone() {
    TimeZone.setDefault(OF_THE_MACHINE);
  }

  @Test
  void showsTimesInTheTimeZoneOfTheMachine() {
    assertEquals("2025-03-30 01:59:59 +01:00", Texts.timestamp(atUtc("2025-03-30T00:59:59.999Z")));
    assertEquals("2025-03-30 03:00:00 +02:00", Texts.timestamp(atUtc("2025-03-30T01:00:00Z")));
    assertEquals("1969-12-31 23:59:59 +01:00", Texts.timestamp(atUtc("1969-12-31T22:59:59.500Z")));
  }

  @Test
  void theLastLivingCandidateOfADeadLeaderMustNotBeStopped() {
    Map<String, NodeView> both = Map.of("n2", session("n2", 4, 0), "n1", session("n1", 3, 0));
    Map<String, NodeView> onlyN1 = Map.of("n1", session("n1", 3, 0));
    assertTrue(StopCheckCommand.check(new SuccessionPreview(led, both, NOW), "n1").harmless());
    assertFalse(StopCheckCommand.check(new SuccessionPreview(led, onlyN1, NOW), "n1").harmless());
  }

  private static long atUtc(String time) {
    return Instant.parse(time).toEpochMilli();
  }

  @Test
  void theTextShowsTheLeaderCandidatesAndChanges() {
    assertEquals(
        """
        namespace demo on zookeeper, read at 2025-03-01 13:00:00 +01:00

        ledger  led by n2 (47@host-n2), token 17, for 1 min 15 s
          work: not published by this leader
          n2 tried to write after another node had taken over: 3 writes were refused by
            the fence
          paused, 4 min 0 s left (until 2025-03-01 13:04:00 +01:00): patch day (alice)
          n1 is drained: disk (bob)
          n1 has priority -7: disk (bob)
          requested: handover to n1: test (bob)

          candidate   priority  may lead  session            process     attributes
          n2 (leads)        10  yes       alive, 8.5 s left  47@host-n2  rack=r7
          n1                -7  drained   silent 20 s
          n1: health check failed: disk: 1.2 GiB free, needs 5.0 GiB; queues: ended with
            1: nothing moved for 5 min

          when                        token  from  to    cause    no leader
          2025-03-01 12:58:40 +01:00     16  n1    none  release
          2025-03-01 12:58:45 +01:00     17  n1    n2    claim    5000 ms

        reports  no record: no node has campaigned yet
        """,
        report().text(Ansi.OFF));
  }

  @Test
  void theJsonContainsTheSameFactsAsTheText() {
    var elections = Json.parse(Json.toLine(report().json())).orElseThrow().path("elections");

    var ledger = elections.path(0);
    assertEquals("n2", ledger.path("leader").path("node").asString());
    assertEquals(17, ledger.path("token").asLong());
    assertEquals("2025-03-01T11:58:45Z", ledger.path("since").asString());
    assertEquals(
        "r7", ledger.path("candidates").path(0).path("attributes").path("rack").asString());
    assertEquals(
        8_500, ledger.path("candidates").path(0).path("session").path("headroom_ms").asLong());
    assertEquals(-7, ledger.path("candidates").path(1).path("effective_priority").asInt());
    assertEquals("pause", ledger.path("directives").path(0).path("kind").asString());
    assertEquals("n1", ledger.path("request").path("target").asString());
    assertEquals(5_000, ledger.path("transitions").path(1).path("without_leader_ms").asLong());
    assertEquals("claim", ledger.path("transitions").path(1).path("cause").asString());
    assertEquals("drain", ledger.path("cleared").path(0).path("kind").asString());
    assertEquals("bob", ledger.path("cleared").path(0).path("by").asString());
    assertEquals("new disk is in", ledger.path("cleared").path(0).path("reason").asString());
    assertEquals(false, elections.path(1).path("exists").asBoolean());
    assertEquals(true, elections.path(1).path("leader").isNull());
  }

  @Test
  void theLeaseThatSuitsTheInterruptionsOfAllNodesIsOnlyInTheJson() {
    Map<String, NodeView> sessions =
        Map.of("n2", interrupted("n2", 40, 7), "n1", interrupted("n1", 700, 0));
    StatusReport report =
        new StatusReport(config, snapshot(List.of(led), sessions, List.of(), List.of(), NOW));

    String text = report.text(Ansi.OFF);
    assertThat(text).doesNotContain("auto");
    var found = Json.parse(Json.toLine(report.json())).orElseThrow().path("interruptions");
    assertEquals(
        "{\"longest_ms\":700,\"observed_ms\":604800000,\"suitable_lease_ms\":2100,"
            + "\"failover_ms\":2221}",
        found.toString());
  }

  @Test
  void anAdaptiveLeaseIsShownWithItsReason() {
    ElectionsConfig adaptive =
        ElectionsConfig.builder()
            .node("n1")
            .provider(config.provider())
            .set("election.zookeeper.connect", "db1:2181")
            .adaptiveLease(Duration.ofSeconds(1), Duration.ofSeconds(10))
            .build();
    assertEquals(
        "renewals were interrupted for at most 700 ms, so a leader gets a lease of 2100 ms (n2's lease"
            + " is 2500 ms), and failover takes about 2.2 s",
        Texts.interruptions(
            new Interruptions(Duration.ofMillis(700), Duration.ofDays(7)),
            Map.of("n2", Duration.ofMillis(2_500)),
            adaptive));
  }

  @Test
  void aLeaseThatIsLongForLackOfObservationIsShownWithItsLaterLength() {
    assertEquals(
        "renewals were interrupted for at most 175 ms; failover takes about 10 s. primacy.election.timing.lease = auto"
            + " would choose 10000 ms. That is based on only 10 min 0 s of observation; after a week like"
            + " this, the lease would be 1000 ms",
        Texts.interruptions(
            new Interruptions(Duration.ofMillis(175), Duration.ofMinutes(10)), Map.of(), config));
  }

  @Test
  void aFewSecondsOfObservationLeadToNoAdvice() {
    assertEquals(
        "renewals were interrupted for at most 75 ms, in only 7 s of observation",
        Texts.interruptions(
            new Interruptions(Duration.ofMillis(75), Duration.ofSeconds(7)), Map.of(), config));
  }

  @Test
  void thePresentLeaseIsThatOfTheLeaderAndNotThatOfTheFile() {
    assertEquals(
        "renewals were interrupted for at most 700 ms; failover takes about 4.1 s (n2's lease is"
            + " 4000 ms). primacy.election.timing.lease = auto would choose 2100 ms, for a failover in about 2.2 s",
        Texts.interruptions(
            new Interruptions(Duration.ofMillis(700), Duration.ofDays(7)),
            Map.of("n2", Duration.ofSeconds(4)),
            config));
  }

  private static NodeView interrupted(String node, long millis, long days) {
    NodeView session = session(node, 3, 0);
    return new NodeView(
        node,
        true,
        1,
        3,
        true,
        session.lease(),
        session.renewedAt(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        new Interruptions(Duration.ofMillis(millis), Duration.ofDays(days)));
  }

  @Test
  void theAuthorIsShownAsStatedOrFromTheCertificate() {
    Transition asked =
        new Transition(
            new FencingToken(18),
            Optional.of("n1"),
            Optional.of("n2"),
            "handover",
            Optional.of(new Actor("alice", "new disk")),
            OptionalLong.of(12),
            NOW.toEpochMilli());
    ElectionView view =
        ledger(
            List.of(),
            Directives.NONE,
            Optional.empty(),
            List.of(led.transitions().get(0), asked),
            led.cleared());
    TransitionHistory history = new TransitionHistory(ElectionDetails.of(view), Map.of(), CLOCK);

    assertEquals(
        """
        when                        token  from  to    cause     no leader
        2025-03-01 12:58:40 +01:00     16  n1    none  release
        2025-03-01 13:00:00 +01:00     18  n2    n1    handover  12 ms
          requested by (self-reported): alice: new disk
        """,
        history.table(10).render(Ansi.OFF, 0));
    assertEquals(
        """
        when                        cleared      requested by (self-reported)
        2025-03-01 12:58:30 +01:00  drain of n2  bob: new disk is in
        """,
        history.cleared().render(Ansi.OFF, 0));
    assertEquals(
        "alice",
        StatusDocument.transitions(ElectionDetails.of(view), Map.of())
            .path(1)
            .path("by")
            .asString());
    assertEquals(
        "null",
        StatusDocument.transitions(ElectionDetails.of(view), Map.of())
            .path(0)
            .path("by")
            .toString());
    assertTrue(
        StatusDocument.transitions(ElectionDetails.of(view), Map.of())
            .path(1)
            .path("certificate")
            .isMissingNode());

    TransitionHistory verified =
        new TransitionHistory(
            ElectionDetails.of(view), Map.of(new Actor("alice", "new disk"), "CN=alice"), CLOCK);
    assertThat(verified.table(10).render(Ansi.OFF, 0)).contains(" alice (CN=alice): new disk\n");
    assertThat(verified.cleared().render(Ansi.OFF, 0))
        .contains("  bob (self-reported): new disk is in\n");
    assertEquals(
        "CN=alice",
        StatusDocument.transitions(ElectionDetails.of(view), verified.certificates())
            .path(1)
            .path("certificate")
            .asString());
    assertTrue(
        StatusDocument.cleared(view, verified.certificates())
            .path(0)
            .path("certificate")
            .isMissingNode());
  }

  @Test
  void aPauseOfTheLeaderPreventsSuccessors() {
    Candidate n2 = new Candidate("n2", 4, 10, true, 1, Map.of());
    Candidate n3 = new Candidate("n3", 2, 0, true, 2, Map.of());
    Transition released =
        new Transition(
            new FencingToken(17),
            Optional.empty(),
            Optional.of("n1"),
            "release",
            Optional.empty(),
            OptionalLong.empty(),
            NOW.toEpochMilli());
    Map<String, NodeView> sessions = Map.of("n2", session("n2", 4, 0), "n3", session("n3", 2, 0));

    ElectionView afterN1 = withoutLeader(List.of(n2, n3), released, "n1");
    SuccessionPreview preview = new SuccessionPreview(afterN1, sessions, NOW);
    String why = new ExplainCommand.Explanation(preview, config.timing()).sentences().get(0);
    assertThat(why).startsWith("ledger has no leader: paused for n1, 5 min 0 s left");

    ElectionView pausedN2 = withoutLeader(List.of(n2, n3), released, "n2");
    preview = new SuccessionPreview(pausedN2, sessions, NOW);
    assertEquals(Optional.of(n3), preview.reliableSuccessorOf("n1"));
    why = new ExplainCommand.Explanation(preview, config.timing()).sentences().get(0);
    assertThat(why).startsWith("ledger has no leader now: n3 takes over within");
  }

  /** The same leader with other details. */
  private ElectionView ledger(
      List<Candidate> candidates,
      Directives directives,
      Optional<ElectionView.Request> request,
      List<Transition> transitions,
      List<Cleared> cleared) {
    return new ElectionView(
        "ledger",
        true,
        9,
        led.leader(),
        true,
        led.token(),
        candidates,
        directives,
        request,
        transitions,
        cleared,
        0);
  }

  private static ElectionView withoutLeader(
      List<Candidate> candidates, Transition last, String paused) {
    Directive pause =
        Directive.pause(
            Optional.of(paused),
            Duration.ofMinutes(5),
            new Actor("alice", "patch day"),
            NOW.toEpochMilli());
    return new ElectionView(
        "ledger",
        true,
        9,
        Optional.empty(),
        false,
        Optional.of(last.token()),
        candidates,
        Directives.NONE.with(pause),
        Optional.empty(),
        List.of(last),
        List.of(),
        0);
  }

  @Test
  void storedTextDoesNotControlTheTerminal() {
    String rack = "r7\u001b[2J\u009b8m\u202e\r\nreports  led by n9 @|bold x|@ @|wrong x|@";
    String cause = "claim\u001b]0;title\u0007\u007f";
    ElectionView hostile =
        ledger(
            List.of(new Candidate("n2", 4, 10, true, 1, Map.of("rack", rack, "health", rack))),
            Directives.NONE,
            Optional.empty(),
            List.of(
                new Transition(
                    new FencingToken(17),
                    Optional.of("n2"),
                    Optional.empty(),
                    cause,
                    Optional.empty(),
                    OptionalLong.empty(),
                    0)),
            List.of());
    StatusReport report = report(List.of(hostile), List.of());

    String text = report.text(Ansi.OFF);
    assertEquals("", text.replaceAll("[^\\p{Cc}\\p{Cf}]|\n", ""), text);
    assertThat(text.lines()).noneMatch(line -> line.startsWith("reports"));
    assertThat(text).contains("@|bold x|@");
    String colourless = report.text(Ansi.ON).replaceAll("\u001b\\[[0-9;]*m", "");
    assertEquals(text, colourless.replaceAll(" +\n", "\n")); // A colour may end behind blanks.

    String json = Json.toLine(report.json());
    assertEquals("", json.replaceAll("[^\\p{Cc}\\p{Cf}]", ""), json);
    var ledger = Json.parse(json).orElseThrow().path("elections").path(0);
    assertEquals(
        rack, ledger.path("candidates").path(0).path("attributes").path("rack").asString());
    assertEquals(cause, ledger.path("transitions").path(0).path("cause").asString());
  }

  /* People also write records, and programs that read ISO 8601 know years of four digits only. */
  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -8_000_000_000_000_000L, Long.MAX_VALUE})
  void everyStoredTimeCanBeShown(long time) {
    Actor alice = new Actor("alice", "patch day");
    long begin = time < 0 ? time : time - 1_000;
    Directive pause =
        new Directive(
            Directive.Kind.PAUSE,
            Optional.of("n1"),
            0,
            alice,
            begin,
            OptionalLong.of(begin + 1_000));
    ElectionView extreme =
        ledger(
            led.candidates(),
            Directives.NONE.with(pause),
            Optional.of(new ElectionView.Request("r", "step-down", Optional.empty(), alice, time)),
            List.of(
                new Transition(
                    new FencingToken(17),
                    Optional.of("n2"),
                    Optional.of("n1"),
                    "claim",
                    Optional.empty(),
                    OptionalLong.of(Long.MAX_VALUE),
                    time)),
            List.of(new Cleared(Directive.Kind.DRAIN, Optional.of("n2"), alice, time)));
    StatusReport report = report(List.of(extreme), List.of());
    String year = time < 0 ? "0001-" : "9999-";
    assertThat(report.text(Ansi.OFF)).contains(year);
    String json = Json.toLine(report.json());
    assertEquals(6, json.split("\"" + year, -1).length - 1, json);

    String history =
        new TransitionHistory(ElectionDetails.of(extreme), Map.of(), CLOCK)
            .table(10)
            .render(Ansi.OFF, 0);
    assertThat(history).contains(year);
    String why =
        new ExplainCommand.Explanation(
                new SuccessionPreview(extreme, Map.of(), NOW), config.timing())
            .sentences()
            .toString();
    assertThat(why).contains(time < 0 ? " d " : "0 s ago");
    assertThat(why).contains(time < 0 ? ", over" : " left");
  }

  @Test
  void anUnhealthyNodeReportsItsReason() {
    Candidate unwell = led.candidate("n1").orElseThrow();
    SuccessionPreview preview =
        new SuccessionPreview(
            ledger(
                List.of(unwell, new Candidate("n3", 1, 0, false, 3, Map.of())),
                Directives.NONE,
                Optional.empty(),
                List.of(),
                List.of()),
            Map.of(),
            NOW);

    assertEquals(
        Optional.of("n1 is not eligible: health check failed: " + UNWELL + "."),
        preview.whyNotLeading(unwell));
    assertEquals(
        Optional.of(
            "n3 is not eligible. Either it has declared that itself, or its work is still stopping, or it is cooling down after 'step-down' or a failure."),
        preview.whyNotLeading(preview.view().candidate("n3").orElseThrow()));
  }

  @Test
  void aRecordThatCannotBeReadIsNamedWithItsRemedy() {
    DamagedRecordException damaged =
        new DamagedRecordException(
            new RecordKey("elections", "books"),
            new StoredRecord(7, new byte[0]),
            "it is not UTF-8 text");
    StatusReport report = report(List.of(damaged));
    String sentence =
        "The record elections/books cannot be used: it is not UTF-8 text. Replace it with 'primacy"
            + " repair books --reason damaged-record'.";
    String text = report.text(Ansi.OFF).replaceAll("\\s+", " ");
    assertThat(text).contains("unreadable " + sentence + " ");
    assertThat(Json.toLine(report.json()))
        .contains(
            "\"unreadable\":[{\"record\":\"elections/books\",\"version\":7,\"problem\":\""
                + sentence.replace("damaged-record'", "damaged-record -n demo'")
                + "\"}]");
  }

  private StatusReport report() {
    return report(List.of());
  }

  private StatusReport report(List<DamagedRecordException> damaged) {
    return report(List.of(led, empty), damaged);
  }

  private StatusReport report(List<ElectionView> views, List<DamagedRecordException> damaged) {
    return report(views, List.of(), damaged);
  }

  private StatusReport report(
      List<ElectionView> views, List<ShardGroupView> groups, List<DamagedRecordException> damaged) {
    NodeView n2 =
        new NodeView(
            "n2",
            true,
            1,
            4,
            true,
            Duration.ofSeconds(10),
            OptionalLong.of(NOW.toEpochMilli() - 1_500),
            Optional.empty(),
            Optional.of("47@host-n2"),
            Map.of("ledger", 3L),
            Interruptions.NONE);
    return new StatusReport(
        config,
        snapshot(views, Map.of("n2", n2, "n1", session("n1", 3, 20_000)), groups, damaged, NOW));
  }

  /* The snapshot is much older than a lease, as it can be when a slow machine prints it. */
  @ParameterizedTest
  @CsvSource({"9999, led by n2, leads, 0", "10000, no leader: n2, silent, 1"})
  void textJsonAndExitCodeJudgeTheMomentOfReading(long age, String text, String state, int code) {
    Map<String, NodeView> sessions = Map.of("n2", session("n2", 4, age));
    StatusReport report =
        new StatusReport(config, snapshot(List.of(led), sessions, List.of(), List.of(), NOW));

    assertThat(report.text(Ansi.OFF)).contains(text);
    assertEquals(state, report.json().at("/elections/0/leader_state").asString());
    assertEquals(code, report.exitCode());
  }

  /* After kill -9, the record still names the dead node. */
  @Test
  void anElectionWithADeadLeaderIsReportedAsLeaderless() {
    StatusReport report =
        new StatusReport(
            config,
            snapshot(
                List.of(led), Map.of("n2", session("n2", 4, 10_000)), List.of(), List.of(), NOW));
    String text = report.text(Ansi.OFF).replaceAll("\\s+", " ");
    assertThat(text)
        .contains(
            "ledger no leader: n2 does not renew its session, and no node has taken over, token 17");
    assertThat(text).doesNotContain("(leads)").contains("read their logs before you restart");
    assertEquals("silent", report.json().path("elections").path(0).path("leader_state").asString());

    SuccessionPreview preview =
        new SuccessionPreview(led, Map.of("n2", session("n2", 4, 10_000)), NOW);
    String why = new ExplainCommand.Explanation(preview, config.timing()).sentences().get(0);
    assertThat(why).startsWith("ledger has no leader");
    assertThat(why).contains(". n2 led it, and does not renew its session any more");
  }

  @Test
  void aLeaderThatFollowedItselfHadLostItsSession() {
    Transition again =
        new Transition(
            new FencingToken(17),
            Optional.of("n2"),
            Optional.of("n2"),
            "claim",
            Optional.empty(),
            OptionalLong.of(18_000),
            NOW.toEpochMilli());
    ElectionView view =
        ledger(led.candidates(), Directives.NONE, Optional.empty(), List.of(again), List.of());
    SuccessionPreview preview = new SuccessionPreview(view, Map.of("n2", session("n2", 4, 0)), NOW);
    String why = new ExplainCommand.Explanation(preview, config.timing()).sentences().get(0);
    assertThat(why)
        .startsWith(
            "n2 leads ledger again because no other node had taken over after it lost its session");
  }

  @Test
  void everyLineFitsIntoATerminal() {
    String pod = "payments-7d9f8b6c5d-x2x4z";
    Map<String, NodeView> sessions = new HashMap<>();
    List<Candidate> candidates = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      String node = "payments-backend-production-" + i;
      candidates.add(new Candidate(node, i, 0, true, i, Map.of("zone", "eu-central-1a")));
      sessions.put(
          node,
          new NodeView(
              node,
              true,
              1,
              i,
              true,
              Duration.ofSeconds(10),
              OptionalLong.of(NOW.toEpochMilli() - 1_500),
              Optional.empty(),
              Optional.of("1@" + pod),
              Map.of(),
              Interruptions.NONE));
    }
    Actor by = new Actor("alice.of.the.night.shift", "the database of the archive is replaced");
    ElectionView view =
        new ElectionView(
            "payments-backend",
            true,
            9,
            Optional.of(new Holder(candidates.get(0).node(), 1)),
            true,
            Optional.of(new FencingToken(1_234_567)),
            candidates,
            Directives.NONE.with(
                Directive.pause(
                    Optional.of(candidates.get(1).node()),
                    Duration.ofMinutes(50),
                    by,
                    NOW.toEpochMilli())),
            Optional.of(
                new ElectionView.Request(
                    "r", "handover", Optional.of(candidates.get(1).node()), by, 0)),
            List.of(
                new Transition(
                    new FencingToken(1_234_567),
                    Optional.of(candidates.get(0).node()),
                    Optional.of(candidates.get(1).node()),
                    "handover",
                    Optional.of(by),
                    OptionalLong.of(86_400_000),
                    NOW.toEpochMilli())),
            List.of(new Cleared(Directive.Kind.DRAIN, Optional.of("n2"), by, NOW.toEpochMilli())),
            0);
    TransitionHistory history =
        new TransitionHistory(ElectionDetails.of(view), Map.of(by, "CN=alice,O=Bank"), CLOCK);
    for (String text :
        List.of(
            new StatusReport(config, snapshot(List.of(view), sessions, List.of(), List.of(), NOW))
                .text(Ansi.OFF),
            history.table(10).render(Ansi.OFF, 0),
            history.cleared().render(Ansi.OFF, 0),
            new WatchedElection(
                    view, LeaderState.SILENT, List.of(), Optional.empty(), Optional.empty())
                .line(CLOCK))) {
      assertEquals(List.of(), text.lines().filter(line -> line.length() > 80).toList(), text);
    }
  }

  @Test
  void aShardGroupHasOneLineAndOneForEachProblem() {
    ShardGroupView group =
        new ShardGroupView(
            "flows",
            1_000,
            Map.of("n1", 499, "n2", 500),
            List.of(
                new Problem("17", Kind.NO_OWNER, Optional.empty()),
                new Problem("18", Kind.NO_STANDBY, Optional.of("n1"))));
    StatusReport report = report(List.of(), List.of(group), List.of());
    String text = report.text(Ansi.OFF).replace(System.lineSeparator(), "\n");
    assertThat(text)
        .endsWith(
            """
            shards of flows  1000 shards: n1 499, n2 500
              17: no owner
              18: owned by n1, without a live standby
            """);
    assertEquals(
        "{\"group\":\"flows\",\"shards\":1000,\"owned\":{\"n1\":499,\"n2\":500},\"problems\":"
            + "[{\"shard\":\"17\",\"problem\":\"no-owner\",\"owner\":null},"
            + "{\"shard\":\"18\",\"problem\":\"no-standby\",\"owner\":\"n1\"}]}",
        Json.toLine(report.json().get("shard_groups").get(0)));
  }

  @Test
  void namesTwoApplicationsThatShareAnElection() {
    Application portal = new Application("portal", Set.of("north"));
    Application other = new Application("portal", Set.of("south"));
    String text = withApplications(portal, other).text(Ansi.OFF).replaceAll("\\s+", " ");
    assertThat(text)
        .contains(
            "node n2 belongs to \"portal\" (schema \"north\"), node n1 to \"portal\" (schema"
                + " \"south\"). Stop all instances of one application, and give it another"
                + " primacy.election.namespace.");
    assertThat(withApplications(portal, portal).text(Ansi.OFF)).doesNotContain("applications");
    String json = Json.toLine(withApplications(portal, other).json());
    assertThat(json).contains("\"application\":\"portal\",\"schema\":\"south\"");
  }

  private StatusReport withApplications(Application ofN2, Application ofN1) {
    return new StatusReport(
        config,
        snapshot(
            List.of(led),
            Map.of("n2", of(ofN2, session("n2", 4, 0)), "n1", of(ofN1, session("n1", 3, 0))),
            List.of(),
            List.of(),
            NOW));
  }

  private static NodeView of(Application application, NodeView session) {
    return new NodeView(
        session.node(),
        session.exists(),
        session.version(),
        session.incarnation(),
        session.open(),
        session.lease(),
        session.renewedAt(),
        Optional.of(application),
        Optional.empty(),
        Map.of(),
        Interruptions.NONE);
  }

  static NodeView session(String node, long incarnation, long ageMillis) {
    return new NodeView(
        node,
        true,
        1,
        incarnation,
        true,
        Duration.ofSeconds(10),
        OptionalLong.of(NOW.toEpochMilli() - ageMillis),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Interruptions.NONE);
  }

  private static ClusterSnapshot snapshot(
      List<ElectionView> views,
      Map<String, NodeView> sessions,
      List<ShardGroupView> groups,
      List<DamagedRecordException> damaged,
      Instant readAt) {
    return new ClusterSnapshot(
        views.stream().map(view -> ElectionSnapshot.of(view, sessions, readAt)).toList(),
        sessions,
        groups,
        List.of(),
        damaged,
        readAt);
  }
}
