package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Directives.Directive;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import io.primacy.testing.Seeds;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A planned handover waits for work that outlasts the drain limit, and a failover does not. */
class HeldUpHandoverTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration MOMENT = Duration.ofSeconds(1);
  private static final Actor OPERATOR = new Actor("operator", "maintenance");
  private static final String WORK = "the contender " + SlowWork.class.getName();

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections old = store.elections("old");
  private final Elections next = store.elections("next");
  private final List<Leadership> granted = new ArrayList<>();
  private volatile boolean mayEnd;

  /** Its stop lasts until the test ends it. */
  private final class SlowWork implements Contender, ShardWorker {
    @Override
    public void granted(Leadership leadership) {
      granted.add(leadership);
    }

    @Override
    public void granted(OwnedShard shard) {
      granted.add(shard);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      time.runUntil(() -> mayEnd, Duration.ofDays(1));
    }

    @Override
    public void revoked(OwnedShard shard, EndReason reason) {
      revoked((Leadership) shard, reason);
    }
  }

  private static final class QuickWork implements ShardWorker {
    @Override
    public void granted(OwnedShard shard) {}

    @Override
    public void revoked(OwnedShard shard, EndReason reason) {}
  }

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
  enum Plan {
    HANDOVER(test -> test.ledger(test.old).handOver("next")),
    STEP_DOWN(test -> test.next.operations().stepDown("ledger", "old", true, MINUTE, OPERATOR)),
    DRAIN(test -> test.next.operations().set("ledger", Directive.drain("old", OPERATOR, 0))),
    FAILBACK(test -> test.ledger(test.next).change(Candidacy.plain().withPriority(5))),
    INELIGIBLE(test -> test.ledger(test.old).eligible(false)),
    WITHDRAWAL(test -> test.ledger(test.old).withdraw()),
    CLOSE(test -> test.old.closeAsync());

    private final Consumer<HeldUpHandoverTest> begin;

    Plan(Consumer<HeldUpHandoverTest> begin) {
      this.begin = begin;
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
  enum Failure {
    LEASE(test -> test.store.disconnect("old")),
    HEALTH_CHECK(test -> test.managed().reportHealth(false)),
    WORK(test ->
        test.managed()
            .failWhileStopping(test.granted.getFirst().token(), new IllegalStateException()));

    private final Consumer<HeldUpHandoverTest> inject;

    Failure(Consumer<HeldUpHandoverTest> inject) {
      this.inject = inject;
    }
  }

  @AfterEach
  void endTheWork() {
    mayEnd = true;
    time.advance(MOMENT);
    store.close();
  }

  @ParameterizedTest
  @EnumSource
  void theSuccessorWaitsUntilTheWorkHasEnded(Plan plan) {
    leadWithAStandby();

    plan.begin.accept(this);
    time.advance(MINUTE.multipliedBy(2));

    assertThat(granted).singleElement().matches(leadership -> !leadership.isHeld());
    assertThat(ledger(next).leadership()).isEmpty();
    assertThat(heldUpBy("ledger")).contains(WORK);
    assertThat(Internals.administration(old).heldUpHandovers()).isOne();
    mayEnd = true;
    time.advance(MOMENT);
    assertThat(ledger(next).leadership()).isPresent();
    assertThat(heldUpBy("ledger")).isEmpty();
    assertThat(Internals.administration(old).heldUpHandovers()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void aFailureEndsTheWait(Failure failure) {
    leadWithAStandby();
    Plan.CLOSE.begin.accept(this);
    time.advance(MINUTE);

    failure.inject.accept(this);
    time.advance(SimulatedStore.LEASE.multipliedBy(2));

    assertThat(ledger(next).leadership()).isPresent();
    assertThat(Internals.administration(old).heldUpHandovers()).isZero();
    assertThat(old.session().state()).isEqualTo(SessionView.State.CLOSED);
  }

  @Test
  void aHealthCheckThatFailsDuringTheStopCountsEvenIfItRecovers() {
    leadWithAStandby();
    ledger(old).withdraw();
    time.advance(MOMENT);

    managed().reportHealth(false);
    managed().reportHealth(true);

    time.advance(MOMENT);
    assertThat(ledger(next).leadership()).isEmpty();
    time.advance(SimulatedStore.LEASE);
    assertThat(ledger(next).leadership()).isPresent();
  }

  @Test
  void failedWorkIsReplacedAtTheDrainLimit() {
    leadWithAStandby();

    managed().fail(granted.getFirst().token(), "the disk is gone");

    time.advance(SimulatedStore.LEASE.plus(MOMENT));
    assertThat(ledger(next).leadership()).isPresent();
  }

  @Test
  void aFailureOfAnEarlierLeadershipDoesNotCount() {
    leadWithAStandby();
    mayEnd = true;
    managed().fail(granted.getFirst().token(), "the disk is gone");
    ledger(next).eligible(false);
    time.advance(MINUTE);
    ledger(next).eligible(true);
    mayEnd = false;

    ledger(old).withdraw();
    time.advance(MINUTE);

    assertThat(heldUpBy("ledger")).contains(WORK);
  }

  @Test
  void onlyTheLatestLeadershipHoldsUpAndOnlyWithinItsLease() {
    leadWithAStandby();
    FencingToken token = granted.getFirst().token();
    ledger(old).withdraw();
    time.advance(MINUTE);
    assertThat(managed().holdsUpHandover(token)).isTrue();
    assertThat(managed().holdsUpHandover(new FencingToken(token.value() + 1))).isFalse();

    store.freeze("old", MINUTE);
    time.advance(SimulatedStore.LEASE);

    assertThat(managed().holdsUpHandover(token)).isFalse();
  }

  @Test
  void whatTheStopCausesIsNoFailureOfTheWork() {
    leadWithAStandby();
    FencingToken token = granted.getFirst().token();
    ledger(old).withdraw();
    time.advance(MOMENT);
    managed().failWhileStopping(token, new IllegalStateException("the consumer is closed"));
    time.advance(MINUTE);

    managed().failWhileStopping(token, new SocketException("Closed by interrupt"));
    managed().failWhileStopping(token, new CompletionException(new InterruptedException()));
    managed().failWhileStopping(token, NotLeadingException.before("ledger", token));

    time.advance(MINUTE);
    assertThat(ledger(next).leadership()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void rulingOutTheTokenEndsTheLeadershipButNotTheWait(int seconds) {
    leadWithAStandby();
    ledger(old).withdraw();
    time.advance(Duration.ofSeconds(seconds));

    await(ledger(old).raiseAbove(granted.getFirst().token()));

    assertThat(granted.getFirst().isHeld()).isFalse();
    time.advance(MINUTE);
    assertThat(ledger(next).leadership()).isEmpty();
  }

  @Test
  void everyCallerGetsAnAnswerAtTheDrainLimit() {
    leadWithAStandby();
    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election")) {
      var command = next.operations().handOver("ledger", "next", OPERATOR);
      time.advance(SimulatedStore.LEASE.multipliedBy(3).dividedBy(2));

      assertThat(command).isCompletedWithValue(HandoverOutcome.HELD_UP);
      assertThat(log.messages()).singleElement().asString().contains("ledger", WORK, "kill");
    }
    assertThat(await(next.operations().handOver("ledger", "next", OPERATOR)))
        .isEqualTo(HandoverOutcome.HELD_UP);
    assertThat(await(ledger(old).handOver("next"))).isEqualTo(HandoverOutcome.HELD_UP);
    Throwable refusal = await(ledger(old).withdraw().handle((_, failure) -> failure));
    assertThat(refusal).hasMessageContaining(WORK);
    mayEnd = true;
    time.advance(MOMENT);
    assertThat(ledger(next).view().orElseThrow().transitions().getLast().cause())
        .isEqualTo("handover");
  }

  @Test
  void aClosingNodeHandsOverItsOtherElectionsAndClosesItsSessionLast() {
    leadWithAStandby();
    await(old.election("orders").campaign(Candidacy.plain()));
    await(next.election("orders").campaign(Candidacy.plain()));

    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election")) {
      CompletionStage<Void> closed = old.closeAsync();
      time.advance(MOMENT);
      assertThat(next.election("orders").leadership()).isPresent();
      time.advance(SimulatedStore.LEASE);

      assertThat(closed).isDone();
      assertThat(log.messages()).anyMatch(line -> line.endsWith(": " + WORK + " in ledger"));
    }
    time.advance(MINUTE);
    assertThat(old.session().state()).isEqualTo(SessionView.State.OPEN);
    mayEnd = true;
    time.advance(MOMENT);
    assertThat(old.session().state()).isEqualTo(SessionView.State.CLOSED);
  }

  @Test
  void aClosingNodeKeepsTheKeysOfALockUntilItIsReleased() {
    HeldLock lock = await(lock(old, MOMENT)).orElseThrow();
    HeldLock.Pin transaction = lock.pin().orElseThrow();

    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.election")) {
      await(old.closeAsync());
      assertThat(log.messages()).singleElement().asString().contains("the lock on gold in coins");
    }

    assertThat(lock.isHeld()).isFalse();
    transaction.close();
    assertThat(await(lock(next, MINUTE.dividedBy(2)))).isEmpty();
    lock.close();
    assertThat(await(lock(next, MOMENT))).isPresent();
    assertThat(old.session().state()).isEqualTo(SessionView.State.CLOSED);
  }

  @Test
  void workersThatHangHoldUpOnlyTheirOwnShards() {
    Set<String> hanging = Set.of("0", "1", "2");
    ShardGroup group = ShardGroup.numbered("flows", 6).withDrainsAtOnce(1);
    Shards leaving =
        old.shards(group, shard -> hanging.contains(shard) ? new SlowWork() : new QuickWork());
    await(leaving.joined());
    time.advance(MINUTE);
    Shards staying = next.shards(group, _ -> new QuickWork());

    next.operations().set("flows", Directive.drain("old", OPERATOR, 0));
    time.advance(MINUTE.multipliedBy(2));

    assertThat(staying.owned()).containsExactlyInAnyOrder("3", "4", "5");
    assertThat(heldUpBy("flows.0")).contains("the worker " + SlowWork.class.getName());
    CompletionStage<Void> closed = old.closeAsync();
    time.advance(MOMENT);
    assertThat(closed).isDone();
    ((OwnedShard) granted.getFirst()).fail(new IllegalStateException("thrown by a test"));
    time.advance(MOMENT);
    assertThat(staying.owned()).hasSize(4);
    Internals.administration(old).reportShardHealth(false);
    time.advance(MOMENT);
    assertThat(staying.owned()).hasSize(6);
  }

  @Test
  void aShardThatWasHeldUpGoesToItsPlannedOwner() {
    ShardGroup group = ShardGroup.numbered("flows", 2);
    Shards first = old.shards(group, _ -> new SlowWork());
    time.advance(MINUTE);
    Shards second = next.shards(group, _ -> new QuickWork());
    time.advance(MINUTE.multipliedBy(3));
    assertThat(first.owned()).hasSize(1);
    assertThat(second.owned()).isEmpty();

    mayEnd = true;
    time.advance(MOMENT);

    assertThat(second.owned()).hasSize(1);
    assertThat(granted).hasSize(2);
    time.advance(MINUTE);
    String moved = "flows." + second.owned().iterator().next();
    assertThat(next.election(moved).view().orElseThrow().candidate("old")).isPresent();
  }

  private void leadWithAStandby() {
    Candidacy failsBack = Candidacy.plain().withFailback(new Candidacy.Failback(MOMENT, 10));
    await(ledger(old).campaign(failsBack, new SlowWork()));
    await(ledger(next).campaign(Candidacy.plain()));
    time.advance(SimulatedStore.LEASE);
    assertThat(ledger(old).leadership()).isPresent();
  }

  private LeaderElection ledger(Elections node) {
    return node.election("ledger");
  }

  private ManagedElection managed() {
    return Internals.election(old, "ledger").orElseThrow();
  }

  private Optional<String> heldUpBy(String election) {
    return await(Internals.administration(next).details(election)).heldUpBy();
  }

  private static CompletionStage<Optional<HeldLock>> lock(Elections node, Duration wait) {
    return node.locks("coins").tryLockAsync(Set.of("gold"), "test", wait);
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    assertThat(time.runUntil(result::isDone, MINUTE)).isTrue();
    return result.join();
  }
}
