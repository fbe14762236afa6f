package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the notes that an election publishes, such as whether its work is starting or stopping. To
 * keep a contender's call pending, a test runs only the event loop.
 */
class ElectionNotesTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final Actor ALICE = new Actor("alice", "test");

  @Test
  void aLeaderIsStartingUntilItsContenderHasReturned() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    passWithoutCallbacks(3_000);
    assertThat(text(LEDGER)).contains("state=starting");

    pass(20);
    assertThat(text(LEDGER)).contains("state=active");
  }

  @Test
  void aSlowStopIsPublished() {
    join(node).withdraw();
    passWithoutCallbacks(1_500);
    assertThat(text(LEDGER)).contains("state=stopping");

    pass(20);
    assertThat(text(LEDGER)).doesNotContain("state=");
  }

  @Test
  void aQuickStopNeedsOnlyTheWriteThatPassesTheElectionOn() {
    LeaderElection election = join(node);
    int before = store.writes.get(LEDGER);

    election.withdraw();
    passWithoutCallbacks(900);
    pass(2_000);

    assertThat(store.writes.get(LEDGER)).isEqualTo(before + 1);
  }

  @Test
  void anOperatorWaitsForALeaderWithALongerDrainLimit() {
    var outcome = beginSlowHandover();
    passWithoutCallbacks(120_000);
    pass(100);

    assertThat(outcome).isCompletedWithValue(HandoverOutcome.HANDED_OVER);
  }

  @Test
  void anOperatorDoesNotWaitForAStoppingLeaderThatHasDied() {
    putSession("dead", "open");
    store.put(
        LEDGER,
        """
        primacy/1
        election epoch=7 reborn=0ms
        holder node=dead incarnation=3 lease=4000ms
        work token=7 state=stopping
        """);
    var outcome = node.operations().handOver("ledger", "n2", ALICE);
    pass(60_000);

    assertThat(outcome).isCompletedWithValue(HandoverOutcome.NO_ANSWER);
  }

  @Test
  void storedNotesAboutAnEarlierEpochAreVoid() {
    store.put(
        LEDGER,
        """
        primacy/1
        election epoch=8 reborn=0ms
        holder node=old incarnation=3 lease=4000ms
        work token=7 state=active
        on-demand token=7
        retired token=7 by=alice reason=test
        cool-down until=never
        """);
    ElectionDetails found = details();

    assertThat(found).isEqualTo(ElectionDetails.of(found.view()));
  }

  @Test
  void aNodeWithManyElectionsPublishesItsWorkOnlyWhenAnOperatorAsks() {
    Node busy = open("n2");
    for (int i = 0; i < 64; i++) {
      busy.election("other-" + i);
    }
    LeaderElection election = join(busy);
    assertThat(details().work()).isEmpty();

    join(node);
    election.withdraw();
    pass(2_000);
    join(busy);
    var outcome = node.operations().handOver("ledger", "n2", ALICE);
    pass(2_000);
    assertThat(outcome).isCompletedWithValue(HandoverOutcome.HANDED_OVER);
    assertThat(busy.election("ledger").leadership()).isPresent();
    assertThat(details().work()).contains(WorkState.ACTIVE);
  }

  @Test
  void aStartThatHangsIsLoggedAndPublishedInAnyElection() {
    for (int i = 0; i < 64; i++) {
      node.election("other-" + i);
    }
    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election.core.election")) {
      node.election("ledger").campaign(Candidacy.plain(), nobody);
      passWithoutCallbacks(9_000);
      assertThat(text(LEDGER)).doesNotContain("state=");

      passWithoutCallbacks(120_000);
      assertThat(text(LEDGER)).contains("state=starting");
      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("still starting", "give the start a timeout");
    }
    pass(100);
    assertThat(text(LEDGER)).contains("state=active");
  }

  @Test
  void aSlowStartWithALimitIsNotAdvisedToGetOne() {
    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election.core.election")) {
      campaignWithLimitedWork();
      passWithoutCallbacks(40_000);

      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("until its start limit")
          .doesNotContain("timeout");
    }
  }

  @Test
  void anOperatorLearnsThatWorkWasEndedAtItsOwnDrainLimit() {
    campaignWithLimitedWork();
    pass(100);
    Node other = open("n2");
    join(other);

    var outcome = other.operations().handOver("ledger", "n2", ALICE);
    pass(3_000);

    assertThat(outcome).isCompletedWithValue(HandoverOutcome.DRAIN_TOO_LONG);
  }

  private static final class LimitedWork implements Contender, WorkReports {
    @Override
    public String describeWork() {
      return WorkReports.plain(this).describeWork();
    }

    @Override
    public void granted(Leadership leadership) {}

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}

    @Override
    public boolean hasStartLimit() {
      return true;
    }

    @Override
    public boolean exceededDrainLimit() {
      return true;
    }
  }

  @Test
  void anOperatorEndsOneCoolDownAndNotTheNext() {
    LeaderElection first = join(node);
    Node other = open("n2");
    for (int round = 0; round < 2; round++) {
      LeaderElection second = join(other);
      first.stepDown(Duration.ofMinutes(10));
      pass(2_000);
      second.withdraw();
      pass(5_000);
      assertThat(first.leadership()).isEmpty();
      assertThat(details().coolDowns().get("n1").afterFailure()).isFalse();

      Internals.administration(other).endCoolDown("ledger", "n1", ALICE);
      pass(100);
      assertThat(first.leadership()).isPresent();
      assertThat(details().coolDowns()).isEmpty();
    }
  }

  @Test
  void aRetirementKeepsTheTokenAndEndsWhenAnyCandidateJoins() {
    join(node).withdraw();
    pass(100);
    ElectionView before = details().view();
    Internals.administration(node).retire(before, ALICE);
    pass(100);
    assertThat(details().retiredBy()).contains(ALICE);
    assertThat(details().view().token()).isEqualTo(before.token());

    joinAndLeave(Candidacy.plain().withEligible(false));
    assertThat(details().retiredBy()).isEmpty();

    join(node);
    var late = Internals.administration(node).retire(before, ALICE);
    pass(100);
    assertThat(failure(late)).contains("has just joined");
  }

  @Test
  void anElectionIsOnDemandUntilAnOrdinaryCandidateJoins() {
    joinAndLeave(Candidacy.plain().withAttributes(Map.of("primacy.once", "true")));
    assertThat(details().onDemand()).isTrue();

    joinAndLeave(Candidacy.plain());
    assertThat(details().onDemand()).isFalse();
  }

  @Test
  void aSingleRunDoesNotHideThatAServiceIsDownUnlessItWasRetired() {
    Candidacy once = Candidacy.plain().withAttributes(Map.of("primacy.once", "true"));
    joinAndLeave(Candidacy.plain());
    joinAndLeave(once);
    assertThat(details().onDemand()).isFalse();

    Internals.administration(node).retire(details().view(), ALICE);
    pass(100);
    joinAndLeave(once);
    joinAndLeave(once);
    assertThat(details().onDemand()).isTrue();
  }

  @Test
  void aCandidateThatNeverLedCountsAsUse() {
    assertThat(details().used()).isFalse();
    joinAndLeave(Candidacy.plain().withEligible(false));
    assertThat(details().used()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unused", "used", "retired", "on-demand"})
  void aRecoveryDoesNotChangeWhetherAnElectionNeedsALeader(String kind) throws Exception {
    if (kind.equals("unused")) {
      store.put(LEDGER, "primacy/1\nelection epoch=0 reborn=0ms\n");
    } else {
      joinAndLeave(
          Candidacy.plain()
              .withAttributes(
                  kind.equals("on-demand") ? Map.of("primacy.once", "true") : Map.of()));
    }
    if (kind.equals("retired")) {
      Internals.administration(node).retire(details().view(), ALICE);
      pass(100);
    }
    ElectionDetails before = details();

    ElectionRecord recovered =
        ElectionRecord.decode(text(LEDGER).getBytes(UTF_8)).recovered(1_000, 0).recovered(2_000, 0);
    store.put(LEDGER, new String(recovered.encode(), UTF_8));
    assertThat(details()).usingRecursiveComparison().ignoringFields("view").isEqualTo(before);

    joinAndLeave(Candidacy.plain().withEligible(false));
    ElectionDetails inUse = details();
    assertThat(inUse).isEqualTo(ElectionDetails.of(inUse.view()));
  }

  @ParameterizedTest
  @CsvSource({"drain, 0", "drain, 5000", "step-down, 5000"})
  void aRunThatFollowsAnOperatorsCommandIsNotedAsFinished(String command, long queuedMillis) {
    Node first = open("first", node.config().timing());
    join(first);
    // A leader that has not yet seen its successor alive leaves the election vacant.
    if (queuedMillis > 0) {
      join(node);
      pass(queuedMillis);
    }
    if (command.equals("drain")) {
      node.operations().set("ledger", Directive.drain("first", ALICE, 0));
    } else {
      boolean stays = true;
      node.operations().stepDown("ledger", stays, Duration.ofHours(1), ALICE);
    }
    pass(3_000);

    long token = runOnce(node);
    assertThat(details().finished()).hasValue(token);

    runOnce(open("later", node.config().timing()));
    assertThat(details().finished()).as("nobody waits for the next run").hasValue(token);
  }

  private long runOnce(Node runner) {
    LeaderElection election = runner.election("ledger");
    if (election.leadership().isEmpty()) {
      join(runner);
    }
    long token = election.leadership().orElseThrow().token().value();
    election.change(Candidacy.plain().withAttributes(Map.of(ElectionDetails.SUCCEEDED, "true")));
    election.withdraw();
    pass(100);
    return token;
  }

  private void joinAndLeave(Candidacy candidacy) {
    node.election("ledger").campaign(candidacy, nobody);
    pass(100);
    node.election("ledger").withdraw();
    pass(100);
  }

  private ElectionDetails details() {
    var read = Internals.administration(node).details("ledger").toCompletableFuture();
    pass(20);
    return read.getNow(null);
  }

  private CompletionStage<HandoverOutcome> beginSlowHandover() {
    Timing usual = node.config().timing();
    join(
        open(
            "slow",
            new Timing(
                usual.lease(),
                usual.renewEvery(),
                usual.callTimeout(),
                0.01,
                usual.margin(),
                usual.stagger(),
                Duration.ofHours(1))));
    join(node);
    return node.operations().handOver("ledger", "n1", ALICE);
  }

  private LeaderElection join(Node candidate) {
    candidate.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(100);
    return candidate.election("ledger");
  }

  private void passWithoutCallbacks(long millis) {
    for (long i = 0; i < millis; i += 10) {
      loop.pass(10);
    }
  }

  private void campaignWithLimitedWork() {
    LimitedWork work = new LimitedWork();
    Internals.administration(node).managed("ledger").describe(work, work);
    node.election("ledger").campaign(Candidacy.plain(), work);
  }
}
