package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.core.node.RecoveryCluster.Instance;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.recovery.SuspectRecords;
import io.primacy.election.core.safety.RecoverySafety;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that ends during a switchover must not leave a session that blocks the recovery. */
class PatientCloseTest {

  private RecoveryCluster cluster = new RecoveryCluster(1, RecoverySafety.CHECKS);
  private int delays;

  private CompletableFuture<Boolean> close(Instance job) {
    return job.node
        .closePatiently(Duration.ofNanos(18 * LEASE), () -> delays++)
        .toCompletableFuture();
  }

  private Instance start(String name) {
    Instance started = cluster.start(name, Set.of());
    cluster.run(LEASE);
    return started;
  }

  private Set<String> openSessions() {
    return SuspectRecords.of(cluster.newest().data().records()).renewals().keySet();
  }

  @Test
  @Tag("slow")
  void othersLeadAgainWheneverTheNodeEnds() {
    for (int step = 0; step < 40; step++) {
      cluster = new RecoveryCluster(step, RecoverySafety.CHECKS);
      Instance job = start("job");
      Instance service = start("service");
      Server old = cluster.newest();
      cluster.isolate(old);
      int promotion = step % 2 == 0 ? 2 : 16;
      CompletableFuture<Boolean> closed = null;
      for (int tick = 0; tick < 80; tick++) {
        if (tick == promotion) {
          cluster.servers.promote(old.data());
        }
        closed = tick == step ? close(job) : closed;
        cluster.run(LEASE / 8);
      }
      assertThat(closed).as("step " + step).isCompletedWithValue(true);
      assertThat(cluster.leader()).as("step " + step).contains(service);
      assertThat(openSessions()).containsExactly("default/sessions/service");
    }
  }

  @Test
  @Tag("slow")
  void aLoneNodeRecoversTheStoreWithoutLeadingAgain() {
    Instance job = start("job");
    cluster.isolate(cluster.newest());
    CompletableFuture<Boolean> closed = close(job);
    cluster.run(10 * LEASE);
    cluster.await(job.node.pulse());
    cluster.servers.promote(cluster.newest().data());
    assertThat(cluster.await(closed)).isTrue();
    assertThat(openSessions()).isEmpty();
    assertThat(cluster.tokens).hasSize(1);
    assertThat(delays).isOne();
  }

  @Test
  @Tag("slow")
  void theSessionOfALaterProcessWithTheSameNameStaysOpen() {
    Instance job = start("job");
    job.unreachable.add(cluster.newest());
    CompletableFuture<Boolean> closed = close(job);
    Instance next = start("job");
    cluster.run(3 * LEASE);
    job.unreachable.clear();
    assertThat(cluster.await(closed)).isTrue();
    cluster.run(LEASE);
    assertThat(cluster.leader()).contains(next);
    assertThat(cluster.tokens).hasSize(2);
  }

  @Test
  void aNodeThatAwaitsARecoverySaysSoWithAndWithoutTheSteps() {
    Instance job = start("job");
    cluster.isolate(cluster.newest());
    cluster.servers.promote(cluster.newest().data());
    for (int tick = 0; tick < 80 && !job.node.session().awaitsRecovery(); tick++) {
      cluster.run(LEASE / 8);
    }

    String summary = job.node.session().recovery().orElseThrow();

    String pointer = "See 'primacy status' for what to do.";
    assertThat(summary).contains("may lack commits").endsWith(pointer);
    assertThat(job.node.session().refusal().orElseThrow())
        .startsWith(summary.replace(pointer, "No node leads until the store is recovered. "));
  }

  @Test
  void closingGivesUpAtItsTimeoutIfTheStoreIsUnreachable() {
    Instance job = start("job");
    cluster.isolate(cluster.newest());
    CompletableFuture<Boolean> closed = close(job);
    cluster.run(17 * LEASE);
    assertThat(closed).isNotDone();
    cluster.run(3 * LEASE);
    assertThat(closed).isCompletedWithValue(false);
  }

  @Test
  @Tag("slow")
  void thereIsNoDelayWithAWorkingStoreOrWithoutASession() {
    Instance cutOff = cluster.start("cut-off", Set.of(cluster.newest()));
    CompletableFuture<Boolean> first = close(start("job"));
    CompletableFuture<Boolean> second = close(cutOff);
    cluster.run(LEASE / 4);
    assertThat(first).isCompletedWithValue(true);
    assertThat(second).isCompletedWithValue(true);
    assertThat(delays).isZero();
  }
}
