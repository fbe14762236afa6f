package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.Timing;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two nodes are updated one after the other, from an old lock to Primacy and back, while both write
 * whenever they may. Time is virtual, and the number of leaders is checked after every event.
 */
@ExtendWith(ShiftInFailures.class)
class LockMigrationTest {

  private static final int RUNS = 50;
  private static final Duration SOON = Duration.ofSeconds(30);

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final Recorder contender = new Recorder();

  /** What a release of the application needs to work. */
  private enum Release {
    OLD_LOCK,
    BOTH,
    PRIMACY
  }

  @Test
  @Tag("slow")
  void thereAreNeverTwoLeadersDuringMigrationOrRollback() {
    for (int seed = 1; seed <= RUNS; seed++) {
      Rollout rollout = new Rollout(seed);
      rollout.start(Release.OLD_LOCK);
      for (Release next :
          List.of(Release.BOTH, Release.PRIMACY, Release.BOTH, Release.OLD_LOCK, Release.BOTH)) {
        rollout.update(next);
      }
      assertFalse(rollout.twoLeaders, "seed " + seed);
    }
  }

  @Test
  @Tag("slow")
  void aLostOldLockEndsTheWorkAtOnce() {
    for (int seed = 1; seed <= RUNS; seed++) {
      Rollout rollout = new Rollout(seed);
      rollout.start(Release.OLD_LOCK);
      rollout.nodes[0].restart(Release.BOTH);
      rollout.requireLeader();
      for (int i = 0; i < 10; i++) {
        rollout.lock.holder = null; // Like an expired session of the old lock.
        rollout.run(Duration.ofMillis(rollout.random.nextInt(3_000)));
      }
      rollout.requireLeader();
      assertFalse(rollout.twoWriters, "seed " + seed);
    }
  }

  @Test
  @Tag("slow")
  void skippingTheIntermediateReleaseCausesTwoLeaders() {
    Rollout rollout = new Rollout(1);
    rollout.start(Release.OLD_LOCK);
    rollout.nodes[0].restart(Release.PRIMACY);
    rollout.run(SOON);
    assertTrue(rollout.twoLeaders);
  }

  @Test
  @Tag("slow")
  void aLeadershipStaysOverWhenTheOldLockReturns() {
    boolean[] oldLock = {true};
    LockMigration migration = start(() -> oldLock[0]);
    assertTrue(time.runUntil(migration::isHeld, SOON));
    oldLock[0] = false;
    assertFalse(migration.isHeld());
    oldLock[0] = true;
    Leadership first = contender.granted.get(0);
    assertFalse(first.isHeld());
    assertThrows(NotLeadingException.class, () -> first.whileHeld(() -> "written"));
    assertTrue(time.runUntil(migration::isHeld, SOON));
    assertEquals(List.of(EndReason.WITHDRAWN), contender.revoked);
    assertEquals(2, contender.granted.size());
    assertTrue(contender.granted.get(1).token().compareTo(first.token()) > 0);
  }

  @Test
  @Tag("slow")
  void anOldLockThatFailsIsNotHeld() {
    boolean[] broken = {false};
    LockMigration migration =
        start(() -> {
          if (broken[0]) {
            throw new NoClassDefFoundError("thrown by a test");
          }
          return true;
        });
    assertTrue(time.runUntil(migration::isHeld, SOON));
    broken[0] = true;
    time.advance(SOON);
    assertFalse(migration.isHeld());
    assertEquals(List.of(EndReason.WITHDRAWN), contender.revoked);
    assertEquals(Optional.empty(), elections.election("ledger").leadership());
  }

  @Test
  @Tag("slow")
  void theWorkStopsWhileTheOldLockDoesNotAnswer() throws InterruptedException {
    try (HangingLock lock = new HangingLock()) {
      assertTrue(lock.revoked.await(SOON.toSeconds(), TimeUnit.SECONDS));
    }
  }

  @Test
  @Tag("slow")
  void closingDoesNotWaitForTheOldLock() throws Exception {
    try (HangingLock lock = new HangingLock()) {
      lock.migration.closeAsync().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
      assertEquals(0, lock.revoked.getCount());
    }
  }

  @Test
  @Tag("slow")
  void theLeaseCanExpireWhileTheOldLockAnswers() {
    boolean[] slow = {false};
    LockMigration migration =
        start(() -> {
          if (slow[0]) {
            slow[0] = false;
            time.advance(SimulatedStore.LEASE);
          }
          return true;
        });
    assertTrue(time.runUntil(migration::isHeld, SOON));
    store.disconnect("n1");
    slow[0] = true;
    assertFalse(migration.isHeld());
  }

  @Test
  void theWorkDoesNotStartWithoutTheOldLock() {
    boolean[] oldLock = {true};
    contender.stopping = Duration.ofSeconds(5);
    LockMigration migration = start(() -> oldLock[0]);
    assertTrue(time.runUntil(migration::isHeld, SOON));
    Leadership first = contender.granted.get(0);

    // The node leads again while its work still stops, and loses the old lock meanwhile.
    store.loseLeadershipNow("n1");
    assertTrue(
        time.runUntil(
            () ->
                elections
                    .election("ledger")
                    .leadership()
                    .filter(second -> second.token().compareTo(first.token()) > 0)
                    .isPresent(),
            Duration.ofSeconds(3)));
    oldLock[0] = false;
    time.advance(SOON);

    assertEquals(1, contender.granted.size());
    assertEquals(List.of(EndReason.LEASE_EXPIRED), contender.revoked);
  }

  @Test
  @Tag("slow")
  void theWorkStopsAsSoonAsTheApplicationFindsThatTheOldLockIsLost() {
    boolean[] oldLock = {true};
    LockMigration migration = start(() -> oldLock[0]);
    for (int i = 1; i <= 20; i++) {
      int lost = i;
      oldLock[0] = true;
      assertTrue(time.runUntil(migration::isHeld, SOON));
      time.advance(SimulatedStore.LEASE.plusMillis(7L * i)); // Another time until the next check.
      oldLock[0] = false;
      assertFalse(migration.isHeld());
      assertTrue(
          time.runUntil(() -> contender.revoked.size() == lost, Duration.ofMillis(10)),
          "loss " + i);
    }
  }

  @Test
  @Tag("slow")
  void anotherContenderStaysACandidate() {
    boolean[] oldLock = {true};
    LeaderElection election = elections.election("ledger");
    var _ = election.campaign(Candidacy.plain());
    LockMigration migration = start(() -> oldLock[0]);
    time.advance(SOON);
    assertFalse(migration.isHeld());

    oldLock[0] = false;
    time.advance(SOON);
    assertThat(election.leadership()).as("after the loss of the old lock").isPresent();

    oldLock[0] = true;
    time.advance(SOON);
    var closed = migration.closeAsync().toCompletableFuture();
    time.advance(SOON);
    assertTrue(closed.isDone());
    assertThat(election.leadership()).as("after the close").isPresent();
  }

  @Test
  @Tag("slow")
  void theWorkStartsWhenAnotherContenderHasLeft() {
    LeaderElection election = elections.election("ledger");
    var _ = election.campaign(Candidacy.plain());
    LockMigration migration = start(() -> true);
    time.advance(SOON);
    var withdrawn = election.withdraw();
    assertTrue(time.runUntil(migration::isHeld, SOON));
    assertTrue(withdrawn.toCompletableFuture().isDone());
  }

  @Test
  void aCandidacyThatDropsTheConfiguredOneIsRefusedBeforeTheOldLockIsHeld() {
    Candidacy configured = Candidacy.plain().withPriority(5);
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("n2")
            .provider(store)
            .requireCandidacies(Map.of("ledger", configured))
            .build();
    Elections other = Elections.open(config, store.machine("n2"));

    assertThatThrownBy(() ->
            LockMigration.start(other, "ledger", Candidacy.plain(), contender, () -> false, time))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("priority");

    LockMigration migration =
        LockMigration.start(other, "ledger", configured, contender, () -> true, time);
    assertTrue(time.runUntil(migration::isHeld, SOON));
  }

  private LockMigration start(BooleanSupplier oldLock) {
    return LockMigration.start(elections, "ledger", Candidacy.plain(), contender, oldLock, time);
  }

  /** Records its calls. */
  private final class Recorder implements Contender {

    private final List<Leadership> granted = new ArrayList<>();
    private final List<EndReason> revoked = new ArrayList<>();
    private Duration stopping = Duration.ZERO;

    @Override
    public void granted(Leadership leadership) {
      granted.add(leadership);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      time.advance(stopping);
      revoked.add(reason);
    }
  }

  /** A node with real threads that works, until the check of its old lock no longer returns. */
  private static final class HangingLock implements Contender, AutoCloseable {

    private final SimulatedStore store = SimulatedStore.in(Environment.system());
    private final Elections elections = store.elections("n1");
    private final AtomicBoolean works = new AtomicBoolean();
    private final CountDownLatch hangs = new CountDownLatch(1);
    private final CountDownLatch end = new CountDownLatch(1);
    private final CountDownLatch revoked = new CountDownLatch(1);
    private final LockMigration migration =
        LockMigration.start(elections, "ledger", Candidacy.plain(), this, this::isHeld);

    HangingLock() throws InterruptedException {
      assertTrue(hangs.await(SOON.toSeconds(), TimeUnit.SECONDS));
    }

    private boolean isHeld() {
      if (works.get()) {
        hangs.countDown();
        awaitEnd();
      }
      return true;
    }

    /** Like a read from a dead connection, this cannot be interrupted. */
    private void awaitEnd() {
      while (end.getCount() > 0) {
        try {
          end.await();
        } catch (InterruptedException ignored) {
          // Continues to wait.
        }
      }
    }

    @Override
    public void granted(Leadership leadership) {
      works.set(true);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      revoked.countDown();
    }

    @Override
    public void close() {
      end.countDown();
      migration.close();
      elections.close();
      store.close();
    }
  }

  private static final class OldLock {
    private @Nullable Node holder;
  }

  private static final class Rollout {

    private final VirtualTime time;
    private final SimulatedStore store;
    private final SplittableRandom random;
    private final OldLock lock = new OldLock();
    private final Node[] nodes;
    private boolean twoWriters;
    private boolean twoLeaders;

    Rollout(int seed) {
      time = VirtualTime.seeded(Seeds.shifted(seed));
      store = SimulatedStore.in(time);
      random = new SplittableRandom(Seeds.shifted(seed));
      nodes = new Node[] {new Node("n1", this), new Node("n2", this)};
    }

    void start(Release release) {
      Stream.of(nodes).forEach(node -> node.start(release));
      requireLeader();
    }

    void update(Release next) {
      int first = random.nextInt(2);
      for (Node node : List.of(nodes[first], nodes[1 - first])) {
        node.restart(next);
        requireLeader();
        run(Duration.ofMillis(random.nextInt(2_000)));
      }
    }

    /** Both nodes write whenever they may. */
    void requireLeader() {
      int before = writes();
      assertTrue(
          time.runUntil(
              () -> {
                load();
                return writes() > before;
              },
              SOON),
          () -> "no leader: " + List.of(nodes));
    }

    void run(Duration duration) {
      time.runUntil(
          () -> {
            load();
            return false;
          },
          duration);
    }

    private void load() {
      List<Node> writers = Stream.of(nodes).filter(Node::mayWrite).toList();
      writers.forEach(node -> node.writes++);
      twoWriters |= writers.size() > 1;
      twoLeaders |= Stream.of(nodes).filter(node -> node.works || node.mayWrite()).count() > 1;
    }

    private int writes() {
      return nodes[0].writes + nodes[1].writes;
    }
  }

  /** A node of the application. Its work takes a while to stop. */
  private static final class Node implements Contender {

    private static final Duration STOPPING = Duration.ofMillis(40);

    private final String name;
    private final Rollout rollout;
    private Release release = Release.OLD_LOCK;
    private boolean up;
    private boolean works;
    private int writes;
    private @Nullable EventLoop locking;
    private @Nullable Elections elections;
    private @Nullable LockMigration migration;

    Node(String name, Rollout rollout) {
      this.name = name;
      this.rollout = rollout;
    }

    void start(Release next) {
      release = next;
      up = true;
      if (next != Release.PRIMACY) {
        locking = rollout.time.newLoop("old lock");
        locking.execute(this::tryLock);
      }
      if (next != Release.OLD_LOCK) {
        elections = rollout.store.elections(name, Timing.ofLease(Duration.ofSeconds(2)));
      }
      if (next == Release.BOTH) {
        migration =
            LockMigration.start(
                elections, "ledger", Candidacy.plain(), this, this::holdsOldLock, rollout.time);
      } else if (next == Release.PRIMACY) {
        var _ = elections.election("ledger").campaign(Candidacy.plain(), this);
      }
    }

    /** Stops the work first, then releases the old lock. */
    void restart(Release next) {
      if (migration != null) {
        await(migration.closeAsync());
      }
      boolean releasesFirst = rollout.random.nextBoolean();
      if (releasesFirst && release == Release.BOTH) {
        releaseOldLock();
      }
      if (elections != null) {
        await(elections.closeAsync());
      }
      releaseOldLock();
      elections = null;
      migration = null;
      up = false;
      rollout.run(Duration.ofMillis(rollout.random.nextInt(1_000)));
      start(next);
    }

    private void releaseOldLock() {
      if (locking != null) {
        locking.close();
        locking = null;
      }
      if (holdsOldLock()) {
        rollout.lock.holder = null;
      }
    }

    private void await(CompletionStage<Void> end) {
      boolean[] ended = new boolean[1];
      var _ = end.thenRun(() -> ended[0] = true);
      rollout.time.runUntil(
          () -> {
            rollout.load();
            return ended[0];
          },
          SOON);
      assertTrue(ended[0]);
    }

    private void tryLock() {
      if (rollout.lock.holder == null) {
        rollout.lock.holder = this;
      }
      locking.schedule(Duration.ofMillis(20 + rollout.random.nextInt(20)), this::tryLock);
    }

    private boolean holdsOldLock() {
      return rollout.lock.holder == this;
    }

    boolean mayWrite() {
      return up
          && switch (release) {
            case OLD_LOCK -> holdsOldLock();
            case BOTH -> migration.isHeld();
            case PRIMACY -> elections.election("ledger").leadership().isPresent();
          };
    }

    @Override
    public void granted(Leadership leadership) {
      works = true;
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      rollout.time.advance(STOPPING);
      works = false;
    }

    @Override
    public String toString() {
      return name + " " + release + (up ? "" : " (down)");
    }
  }
}
