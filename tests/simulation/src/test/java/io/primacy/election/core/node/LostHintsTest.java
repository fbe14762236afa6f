package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lost hint delays an election, but never stops it. All nodes have the default lease. */
class LostHintsTest {

  private static final RecordKey FIRST = new RecordKey("elections", "e0");
  private static final Actor OPERATOR = new Actor("operator", "maintenance");

  private final SeededScheduler scheduler =
      new SeededScheduler(Long.getLong("simulation.first", 1));
  private final FaultyStore store = new FaultyStore(scheduler);
  private final LogCapture log =
      LogCapture.of(Level.WARNING, "io.primacy.election.core.store.Rereads");
  private final Host a = new Host("a");
  private final Host b = new Host("b");
  private final Host observer = new Host("observer");

  private final class Host {
    final FaultyMachine machine = new FaultyMachine(scheduler, 1);
    final FaultyStore.Link link = new FaultyStore.Link();
    final Node node;

    Host(String name) {
      node =
          Node.open(
              ElectionsConfig.builder().node(name).provider(store.provider(machine, link)).build(),
              machine);
    }

    LeaderElection first() {
      return node.election(FIRST.name());
    }

    List<LeaderElection> elections(int count) {
      return IntStream.range(0, count).mapToObj(i -> node.election("e" + i)).toList();
    }

    /** Loses all hints for four seconds, which covers a new leader's confirmation too. */
    void misses(Runnable change) {
      link.losesHints = true;
      change.run();
      pass(4);
      link.losesHints = false;
    }
  }

  @AfterEach
  void stopListening() {
    log.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
  void aStandbyTakesOverWithinThirtySecondsAndWarns(int phase) {
    elect(4);
    pass(phase);

    b.misses(() -> a.first().eligible(false));
    assertThat(a.first().leadership()).isEmpty();
    assertThat(b.first().leadership()).isEmpty();
    pass(26);

    assertThat(b.first().leadership()).isPresent();
    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("has not reported a change of elections/e0");
  }

  @Test
  void aLeaderObeysADrain() {
    elect(4);

    a.misses(this::drainTheLeader);
    assertThat(a.first().leadership()).isPresent();
    pass(26);

    assertThat(b.first().leadership()).isPresent();
  }

  @Test
  void aDrainTakesEffectOnAStoreThatSendsNoHintsAtAll() {
    store.faults.hintLoss = 1;
    elect(1);

    drainTheLeader();
    pass(60);

    assertThat(b.first().leadership()).isPresent();
  }

  @Test
  void anObserverSeesTheNewLeaderAndADeletionButWarnsOnlyOnceAnHour() {
    elect(1);
    observer.first();
    pass(11);

    observer.misses(() -> a.first().eligible(false));
    pass(26);
    assertThat(observer.first().view().flatMap(ElectionView::leader).orElseThrow().node())
        .isEqualTo("b");
    assertThat(log.messages()).hasSize(1);

    a.machine.kill();
    b.machine.kill();
    observer.misses(() -> store.delete(FIRST));
    pass(26);
    assertThat(observer.first().view().orElseThrow().exists()).isFalse();
    assertThat(log.messages()).hasSize(1);
  }

  @Test
  void aCommandLearnsThatItsHandoverSucceeded() {
    elect(1);
    observer.link.losesHints = true;

    CompletableFuture<HandoverOutcome> outcome =
        observer.node.operations().handOver(FIRST.name(), "b", OPERATOR).toCompletableFuture();
    pass(10);

    assertThat(outcome).isCompletedWithValueMatching(HandoverOutcome::isDone);
  }

  @Test
  void oneLostHintMakesANodeReadAllItsElections() {
    elect(100);

    b.misses(() -> a.elections(100).forEach(each -> each.eligible(false)));
    pass(26);

    assertThat(b.elections(100)).allMatch(each -> each.leadership().isPresent());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "4, 4", "200, 4"})
  void idleElectionsCostFewReads(int elections, int readsPerLease) {
    observer.elections(elections);
    elect(elections);

    for (int lease = 0; lease < 10; lease++) {
      observer.link.reads = 0;
      pass(10);
      assertThat(observer.link.reads).isLessThanOrEqualTo(readsPerLease);
    }
    assertThat(log.messages()).isEmpty();
  }

  /** The node's read overtakes the hint, and so does its first read after the interruption. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHintThatAFreezeOrAPartitionDelaysCausesNoWarning(boolean freezes) {
    elect(1);
    observer.first();
    pass(16);
    observer.misses(() -> a.first().eligible(false));
    pass(1);

    if (freezes) {
      observer.machine.pause(TimeUnit.SECONDS.toNanos(30));
    } else {
      observer.link.cutOff = true;
    }
    pass(30);
    observer.link.cutOff = false;
    pass(4);
    a.first().eligible(true);
    pass(30);

    assertThat(log.messages()).isEmpty();
  }

  @Test
  void aRaiseOfTheVersionNeedsNoHint() {
    elect(1);
    StoredRecord record = store.current(FIRST).orElseThrow();

    b.misses(() -> store.apply(FIRST, record.version(), record.value()));
    pass(30);

    assertThat(log.messages()).isEmpty();
  }

  @Test
  void aStaleFirstReadIsCorrectedWithoutAWarning() {
    elect(1);
    a.first().eligible(false);
    scheduler.runFor(Duration.ofMillis(20).toNanos(), () -> {});
    a.machine.kill();
    b.machine.kill();
    store.faults.staleness = 1;
    observer.first();
    pass(1);
    long latest = store.current(FIRST).orElseThrow().version();
    assertThat(observer.first().view().orElseThrow().version()).isLessThan(latest);

    pass(26);

    assertThat(observer.first().view().orElseThrow().version()).isEqualTo(latest);
    assertThat(log.messages()).isEmpty();
  }

  /** Afterwards a leads all elections, and b is their standby. */
  private void elect(int count) {
    for (Host host : List.of(a, b)) {
      host.elections(count).forEach(each -> each.campaign(Candidacy.plain()));
      pass(15);
    }
    assertThat(a.elections(count)).allMatch(each -> each.leadership().isPresent());
  }

  private void drainTheLeader() {
    observer
        .node
        .operations()
        .set(FIRST.name(), Directive.drain("a", OPERATOR, observer.node.wallMillis()));
  }

  private void pass(int seconds) {
    scheduler.runFor(TimeUnit.SECONDS.toNanos(seconds), () -> {});
  }
}
