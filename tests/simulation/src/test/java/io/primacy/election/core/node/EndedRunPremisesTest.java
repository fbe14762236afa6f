package io.primacy.election.core.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.EmbeddedBackend;
import io.primacy.election.tck.sim.TestProvider;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter lets its next process skip the wait for its lease only if all its work has stopped. */
class EndedRunPremisesTest extends ManualNodeFixture {

  @TempDir Path directory;
  private boolean haveOthersStopped;
  private boolean isOutOfMemory;

  /** Returns from its calls, but may leave a component running. */
  private static final class Service implements Contender, WorkReports {

    boolean isStuck;

    @Override
    public void granted(Leadership leadership) {}

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}

    @Override
    public String describeWork() {
      return WorkReports.plain(this).describeWork();
    }

    @Override
    public boolean hasStuckWork() {
      return isStuck;
    }
  }

  @Test
  void anOlderStuckComponentPreventsTheNote() {
    Node voter = openVoter();
    leadAndGetStuck(voter);
    leadAndGetStuck(voter).isStuck = false;

    closeWithoutStore(voter);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theNoteIsWrittenOnceAllWorkHasStopped() {
    Node voter = openVoter();
    Service first = leadAndGetStuck(voter);
    leadAndGetStuck(voter).isStuck = false;
    first.isStuck = false;

    closeWithoutStore(voter);

    assertThat(directory.resolve("ended-run")).hasContent("voter " + voter.runId());
  }

  @Test
  void aSessionThatWasClosedNeedsNoNote() {
    Node voter = openVoter();
    leadAndGetStuck(voter).isStuck = false;

    close(voter);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @Tag("no-pit")
  void theLastVoterLeavesAShardGroupOnlyWhenItsWorkerHasStopped() throws InterruptedException {
    AtomicReference<Thread> closing = new AtomicReference<>();
    CompletableFuture<Boolean> hasWaited = new CompletableFuture<>();
    ShardWorker slow =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {}

          @Override
          public void revoked(OwnedShard owned, EndReason reason) throws InterruptedException {
            pass(1_000);
            closing.get().join(100); // Gives it the chance to return too early.
            hasWaited.complete(closing.get().isAlive());
          }
        };
    Node voter = openVoter();
    Shards shards = voter.shards("flows", 1, shard -> slow);
    pass(5_000);
    haveOthersStopped = true;
    store.silent = true;
    closing.set(new Thread(shards::close));
    closing.get().start();
    await().until(closing.get()::getState, Thread.State.TIMED_WAITING::equals);
    pass(60_000);
    closing.get().join();

    assertThat(hasWaited).isCompletedWithValue(true);
    close(voter); // An open voter has a real thread, which keeps the JVM alive.
  }

  @Test
  void aLockThatWasNotReleasedPreventsTheNote() {
    Node voter = openVoter();
    HeldLock lock = lock(voter);

    closeWithoutStore(voter);

    assertThat(lock.isHeld()).isFalse();
    assertThat(directory).isEmptyDirectory();
  }

  /* Such a node has not waited for its work, and does not know whether that has stopped. */
  @Test
  void aNodeWhoseLoopHasFailedWritesNoNote() {
    Node voter = openVoter();
    leadAndGetStuck(voter);
    isOutOfMemory = true;
    voter.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(100);
    assertThat(voter.failed()).isDone();

    close(voter);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theLastVoterClosesAsSoonAsItsLeaderHasStopped() {
    Node voter = openVoter();
    voter.election("ledger").campaign(Candidacy.plain(), nobody);
    voter.election("idle").campaign(Candidacy.plain().withEligible(false), nobody);
    pass(100);
    Leadership leadership = voter.election("ledger").leadership().orElseThrow();

    CompletionStage<Void> closed = closeAsLastVoter(voter);
    loop.pass(10_000); // No callback runs, so the work does not stop.
    assertThat(leadership.isHeld()).isTrue();

    pass(1_000);
    assertThat(closed).isDone();
    assertThat(directory).isNotEmptyDirectory();
  }

  @Test
  void theLastVoterClosesAsSoonAsItsLockIsReleased() {
    Node voter = openVoter();
    voter.locks("accounts"); // An idle set must not hide the busy one.
    HeldLock lock = lock(voter);

    CompletionStage<Void> closed = closeAsLastVoter(voter);
    pass(1_000);
    assertThat(lock.isHeld()).isTrue();

    var _ = lock.release();
    pass(1_000);
    assertThat(closed).isDone();
    assertThat(directory).isNotEmptyDirectory();
  }

  private HeldLock lock(Node voter) {
    var request = voter.locks("coins").tryLockAsync(Set.of("gold"), "test", Duration.ofSeconds(1));
    pass(100);
    return request.toCompletableFuture().getNow(Optional.empty()).orElseThrow();
  }

  private CompletionStage<Void> closeAsLastVoter(Node voter) {
    store.silent = true;
    haveOthersStopped = true;
    return voter.closeAsync();
  }

  private Service leadAndGetStuck(Node voter) {
    Service service = new Service();
    LeaderElection election = voter.election("ledger");
    Internals.administration(voter).managed("ledger").describe(service, service);
    election.campaign(Candidacy.plain(), service);
    pass(1_000);
    assertThat(election.leadership()).isPresent();
    service.isStuck = true;
    ManagedElection managed = Internals.election(voter, "ledger").orElseThrow();
    managed.reportHealth(false); // Otherwise, the election would wait for the stuck work.
    election.withdraw();
    pass(1_000);
    managed.reportHealth(true);
    assertThat(election.leadership()).isEmpty();
    return service;
  }

  private void closeWithoutStore(Node voter) {
    store.silent = true;
    close(voter);
  }

  private void close(Node voter) {
    var closed = voter.closeAsync().toCompletableFuture();
    pass(60_000);
    assertThat(closed).isDone();
  }

  private Node openVoter() {
    ElectionBackend voter =
        (ElectionBackend)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EmbeddedBackend.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "isVoter" -> true;
                      case "haveTooManyStopped" ->
                          CompletableFuture.completedFuture(haveOthersStopped);
                      case "voterDirectory" -> Optional.of(directory);
                      default -> {
                        if (isOutOfMemory && method.getName().equals("write")) {
                          throw new OutOfMemoryError("thrown by a test");
                        }
                        yield method.invoke(store, arguments);
                      }
                    });
    return Node.open(
        ElectionsConfig.builder()
            .node("voter")
            // The call timeout also limits the real time that writing the file may take.
            .timing(Timing.ofLease(Duration.ofMinutes(1)))
            .provider(new TestProvider(voter))
            .build(),
        loop.environment(threadsThatStay));
  }
}
