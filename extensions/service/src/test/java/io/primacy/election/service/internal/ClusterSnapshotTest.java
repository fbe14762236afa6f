package io.primacy.election.service.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.JobRun;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.ElectionService;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ClusterSnapshotTest {

  private static final Duration SOON = Duration.ofMinutes(2);
  private static final Actor ALICE = new Actor("alice", "test");

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections operator = store.elections("operator");
  private final InstantSource wall = () -> Instant.ofEpochMilli(operator.wallMillis());

  @Test
  void silentNodesOwnNoShardsAndARetiredGroupNeedsNoOwners() {
    List<String> nodes = List.of("n1", "n2");
    nodes.forEach(node -> store.elections(node).shards("flows", 4, shard -> new NoWork()));
    time.advance(SOON);
    assertThat(read().groups().get(0).owned()).isEqualTo(Map.of("n1", 2, "n2", 2));

    nodes.forEach(store::disconnect);
    time.advance(SOON);
    ClusterSnapshot silent = read();
    assertThat(silent.groups().get(0).owned()).isEqualTo(Map.of("n1", 0, "n2", 0));
    assertThat(get(operator.operations().shards("flows"))).isEqualTo(silent.groups().get(0));
    assertThat(silent.elections().get(0).work()).isEmpty();
    assertThat(silent.isHealthy()).isFalse();

    get(Internals.administration(operator).retire(silent.views().get(0), ALICE));
    assertThat(read().isHealthy()).isTrue();

    store.reconnect("n1");
    time.advance(SOON);
    assertThat(read().groups().get(0).owned()).containsEntry("n1", 4);
  }

  @Test
  void aJobOfADeadLeaderIsUnfinishedAndSurvivesARetirement() {
    LeaderElection election = store.elections("n1").election("flows");
    election.campaign(Candidacy.plain());
    time.advance(SOON);
    Leadership leadership = election.leadership().orElseThrow();
    long now = wall.millis();
    JobRun run =
        new JobRun(
            "n1",
            leadership.token().value(),
            now,
            JobRun.Result.RUNNING,
            0,
            3,
            now,
            "rate-30000ms",
            now + 30_000,
            false);
    get(election.jobs(Set.of("report")).replace(leadership, "report", Optional.empty(), run));
    assertThat(job().result()).isEqualTo(JobRun.Result.RUNNING);
    assertThat(job().problem()).isEmpty();

    store.disconnect("n1");
    time.advance(SOON);
    assertThat(job().result()).isEqualTo(JobRun.Result.UNFINISHED);
    assertThat(job().isOverdue()).isTrue();

    get(Internals.administration(operator).retire(read().views().get(0), ALICE));
    assertThat(job().run()).isEqualTo(run);
    assertThat(job().problem()).isEmpty();
    assertThat(job().isOverdue()).isFalse();
  }

  @Test
  void anElectionOfSingleRunsIsAProblemOnlyWhileARunIsBlocked() {
    LeaderElection election = store.elections("n1").election("flows");
    get(election.campaign(ineligibleRun(ElectionSnapshot.HEALTH_PENDING)));
    assertThat(read().isHealthy()).isTrue();

    get(election.change(ineligibleRun("the disk is full")));
    assertThat(read().isHealthy()).isFalse();

    get(election.withdraw());
    assertThat(read().elections().get(0).idle()).contains(ElectionSnapshot.Idle.BETWEEN_RUNS);
  }

  private static Candidacy ineligibleRun(String health) {
    return new Candidacy(
        0, false, Map.of("primacy.once", "true", ElectionService.HEALTH_ATTRIBUTE, health));
  }

  private JobSnapshot job() {
    return read().elections().get(0).jobs().get(0);
  }

  private ClusterSnapshot read() {
    time.advance(Duration.ofSeconds(1));
    SnapshotReader reader =
        new SnapshotReader(
            operator,
            SnapshotReader.Calls.PLAIN,
            3,
            wall.withZone(ZoneOffset.UTC),
            time.time()::nanoTime);
    SnapshotReader.Records records = get(reader.readAll(List.of("flows")));
    return records.toSnapshot(
        List.of(), get(reader.sessions(records.nodes(), records::addDamaged)), wall.instant());
  }

  private <T> T get(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    assertThat(time.runUntil(result::isDone, SOON)).isTrue();
    return result.join();
  }

  private static final class NoWork implements ShardWorker {
    @Override
    public void granted(OwnedShard owned) {}

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {}
  }
}
