package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

/** What the commands say about nodes whose work fails, in virtual time. */
class FailedWorkTest {

  private static final Failback FAILBACK = new Failback(Duration.ofSeconds(5), 1);
  private static final String ERROR = "IllegalStateException: no such table";

  private final VirtualTime time = VirtualTime.seeded(3);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections small = store.elections("small");
  private final Elections big = store.elections("big");
  private boolean broken;
  private Runnable whileStarting = () -> {};

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void everyCommandNamesTheException() {
    broken = true;
    start(FAILBACK);

    StatusReport status = new StatusReport(small.config(), snapshot());
    assertThat(status.text(Ansi.OFF).replaceAll("\\s+", " "))
        .contains(ERROR, "transfer (work failed)");
    assertThat(status.json().at("/elections/0/candidates/0/failure/error").asString())
        .contains(ERROR);
    assertThat(explain()).contains(ERROR, "because the work of big failed", "failback waits");
    assertThat(doctor())
        .contains(ERROR, "without small, the work depends on big")
        .doesNotContain("GOOD", "BAD");
    assertThat(stopCheck("small").harmless()).isFalse();
    assertThat(stopCheck("small").sentence()).contains(ERROR, "resume ledger --node big");
    assertThat(stopCheck("big").harmless()).isTrue();
  }

  @Test
  void withoutFailbackTheNodeCountsAgainAfterTheWait() {
    broken = true;
    start(Failback.NEVER);
    small.election("ledger").handOver("big");
    pass(9 * 60);
    assertThat(stopCheck("small").harmless()).isFalse();

    pass(2 * 60);
    assertThat(stopCheck("small").harmless()).isTrue();
    assertThat(doctor()).contains("GOOD big, small can lead", "NOTE The work of big failed");
  }

  @Test
  void theOnlyGoodNodeMayNotStopWhileAnotherTriesAgain() {
    broken = true;
    start(FAILBACK);
    broken = false;
    small.election("ledger").handOver("big");
    pass(10);
    assertThat(stopCheck("small").harmless()).isFalse();

    pass(60);
    assertThat(stopCheck("small").harmless()).isTrue();
  }

  @Test
  void aCrashLoopIsBadUntilTheWorkHasRunForAMinute() {
    start(Failback.NEVER);
    for (Elections node : List.of(small, big, small, big)) {
      Leadership leadership = node.election("ledger").leadership().orElseThrow();
      Internals.election(node, "ledger").orElseThrow().fail(leadership.token(), "exit code 77");
      pass(10);
    }
    assertThat(doctor()).contains("BAD its work keeps failing, 4 times", "exit code 77");

    pass(60);
    assertThat(doctor()).doesNotContain("BAD");
  }

  @Test
  void aLeaderWithoutFailbackIsANote() {
    start(Failback.NEVER);

    assertThat(List.of(explain(), doctor()))
        .allSatisfy(
            text -> assertThat(text).contains("small has no failback").doesNotContain("BAD"));
  }

  @Test
  void theHourlyLimitIsANote() {
    start(FAILBACK);
    assertThat(doctor()).doesNotContain("NOTE");
    big.election("ledger").handOver("small");
    pass(30);

    assertThat(List.of(explain(), doctor()))
        .allSatisfy(text ->
            assertThat(text).contains("another 59 min", "hourly limit").doesNotContain("BAD"));
  }

  @Test
  void aShardWhoseWorkerFailsIsShown() {
    small.shards(
        "ledger",
        1,
        shard ->
            new ShardWorker() {
              @Override
              public void granted(OwnedShard owned) {
                throw new IllegalStateException("no such table");
              }

              @Override
              public void revoked(OwnedShard owned, EndReason reason) {}
            });
    pass(120);

    assertThat(text(ShardDiagnosis.troubledShards(snapshot().troubledShards())))
        .contains("BAD", ERROR);
  }

  @Test
  void theOnlyStandbyMayNotStopWhileTheLeadersStartHangs() {
    whileStarting = () -> pass(90);
    start(FAILBACK);
    assertThat(stopCheck("small").harmless()).isTrue();

    pass(30);
    assertThat(stopCheck("small").harmless()).isFalse();

    pass(60);
    assertThat(stopCheck("small").harmless()).isTrue();
  }

  private void start(Failback ofSmall) {
    small.election("ledger").campaign(Candidacy.plain().withFailback(ofSmall));
    pass(5);
    big.election("ledger")
        .campaign(
            Candidacy.plain().withPriority(10).withFailback(FAILBACK),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                whileStarting.run();
                if (broken) {
                  throw new IllegalStateException("no such table");
                }
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {}
            });
    pass(30);
  }

  private void pass(long seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  private ClusterSnapshot snapshot() {
    return SimulatedPair.snapshot(small, time);
  }

  private SuccessionPreview preview() {
    return new SuccessionPreview(snapshot().elections().get(0));
  }

  private String explain() {
    return String.join(
        " ", new ExplainCommand.Explanation(preview(), small.config().timing()).sentences());
  }

  private String doctor() {
    return text(ElectionDiagnosis.findings(preview().election()));
  }

  private static String text(List<Finding> findings) {
    return findings.stream()
        .map(each -> each.verdict() + " " + each.message())
        .collect(Collectors.joining("\n"));
  }

  private StopCheckCommand.StopVerdict stopCheck(String node) {
    return StopCheckCommand.check(preview(), node);
  }
}
