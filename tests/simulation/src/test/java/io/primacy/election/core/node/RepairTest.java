package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repairs unreadable records, in virtual time. */
class RepairTest {

  private static final Duration LEASE = Duration.ofNanos(Simulation.LEASE);
  private static final Timing TIMING = Timing.ofLease(LEASE);
  private static final Actor ALICE = new Actor("alice", "a reason");
  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final RecordKey SESSION = new RecordKey("sessions", "n1");

  /** Contents that Primacy cannot read. */
  private static final List<String> DAMAGES =
      List.of(
          "something else",
          "primacy/2\nelection epoch=7 reborn=0ms\n",
          "primacy/1\nelection epoch=4611686018427387904 reborn=0ms\n",
          "primacy/1\nelection epoch=1 reborn=0ms\nnote text=" + "x".repeat(70_000) + "\n");

  /** One cluster of two candidates, and an operator's process, which is not a candidate. */
  private static final class World {
    final SimulatedCluster cluster;
    final SeededScheduler scheduler;
    final FaultyStore store;
    final SafetyChecker checker;
    final SimulatedNode n1;
    final SimulatedNode n2;
    final SimulatedNode operator;

    World(long seed, double rate) {
      cluster = new SimulatedCluster(seed);
      scheduler = cluster.scheduler;
      store = cluster.store;
      checker = cluster.checker;
      n1 = node("n1", rate);
      n2 = node("n2", 1);
      operator = node("operator", 1);
      n1.campaign("ledger", Candidacy.plain());
      run(Simulation.LEASE);
      n2.campaign("ledger", Candidacy.plain());
      run(Simulation.LEASE);
    }

    SimulatedNode node(String name, double rate) {
      return cluster.start(name, TIMING, rate);
    }

    void run(long time) {
      cluster.runFor(time);
    }

    long damage(RecordKey key, String text) {
      store.apply(
          key, store.current(key).map(StoredRecord::version).orElse(0L), text.getBytes(UTF_8));
      return store.current(key).orElseThrow().version();
    }

    CompletableFuture<Void> repair(RecordKey key, long version) {
      CompletableFuture<Void> repaired = new CompletableFuture<>();
      operator
          .process
          .operations()
          .repair(key, version, LEASE, ALICE)
          .whenComplete((done, why) -> {
            if (why == null) {
              repaired.complete(null);
            } else {
              repaired.completeExceptionally(why);
            }
          });
      return repaired;
    }

    boolean isLed() {
      return n1.election("ledger").leadership().isPresent()
          || n2.election("ledger").leadership().isPresent();
    }

    long token() {
      return epochOf(store.current(LEDGER).orElseThrow());
    }
  }

  private static long epochOf(StoredRecord stored) {
    try {
      return ElectionRecord.decode(stored.value()).epoch();
    } catch (UnreadableRecordException e) {
      throw new AssertionError("unreadable: " + stored, e);
    }
  }

  private final World world = new World(1, 1);

  @Test
  void anElectionIsLedAgainUnderAHigherToken() {
    long before = world.token();
    for (String damage : DAMAGES) {
      long version = world.damage(LEDGER, damage);
      world.run(3 * Simulation.LEASE);
      assertTrue(!world.isLed(), "led by an unreadable record");

      CompletableFuture<Void> repaired = world.repair(LEDGER, version);
      world.run(TIMING.patience(LEASE).toNanos() - 1);
      assertTrue(!repaired.isDone(), "a leader may still hold by the old record");
      assertEquals(version, world.store.current(LEDGER).orElseThrow().version());
      world.run(TIMING.callTimeout().toNanos());
      assertThat(repaired).isCompleted();
      assertTrue(!world.isLed(), "a later version may lead by what this one cannot read");
      world.run(TIMING.worstCaseFailover(1).toNanos());

      assertTrue(world.isLed());
      assertThat(world.token()).as(world.token() + " follows " + before).isGreaterThan(before);
      assertThat(world.token())
          .as("above all that the old record may have named")
          .isGreaterThan(version);
      assertNull(world.checker.violation());
      before = world.token();
    }
  }

  @Test
  void tokensAndLeasesThatTheOldRecordStillNamesCount() {
    long version =
        world.damage(
            LEDGER,
            "primacy/2\nelection epoch=1000000 reborn=0ms\nholder node=n1 incarnation=7 lease="
                + 3 * LEASE.toMillis()
                + "ms\n");
    CompletableFuture<Void> repaired = world.repair(LEDGER, version);
    world.run(TIMING.patience(LEASE.multipliedBy(3)).toNanos() - 1);
    assertTrue(!repaired.isDone());
    world.run(5 * Simulation.LEASE);
    assertThat(repaired).isCompleted();
    assertTrue(world.isLed());
    assertThat(world.token()).isGreaterThan(1_000_000);
  }

  @Test
  void aNodeLeadsAgainUnderAHigherIncarnationAfterItsSessionWasReplaced() {
    long before = session().incarnation();
    world.n2.kill();
    long version = world.damage(SESSION, "something else");
    world.run(4 * Simulation.LEASE);
    assertTrue(!world.isLed());

    CompletableFuture<Void> repaired = world.repair(SESSION, version);
    world.run(6 * Simulation.LEASE);

    assertThat(repaired).isCompleted();
    assertTrue(world.isLed());
    assertThat(session().incarnation()).isGreaterThan(Math.max(before, version));
    assertNull(world.checker.violation());
  }

  @Test
  void aSessionRecordWithoutANumberForTheNextSessionIsReplaced() {
    world.n1.kill();
    world.n2.kill();
    long version =
        world.damage(
            SESSION,
            "primacy/1\nsession incarnation="
                + Line.MAX_COUNT
                + " floor=1 run=- sequence=0 lease=9ms state=closed\n");
    world.n1.start();
    world.n1.campaign("ledger", Candidacy.plain());
    world.run(4 * Simulation.LEASE);
    assertEquals(version, world.store.current(SESSION).orElseThrow().version());

    CompletableFuture<Void> repaired = world.repair(SESSION, version);
    world.run(6 * Simulation.LEASE);

    assertThat(repaired).isCompleted();
    assertTrue(world.isLed());
    assertNull(world.checker.violation());
  }

  @Test
  void aReadableRecordIsNotReplaced() {
    long version = world.store.current(LEDGER).orElseThrow().version();
    assertEquals(
        "The record elections/ledger can be read. Nothing was changed.",
        failure(world.repair(LEDGER, version)).getMessage());
    assertEquals(version, world.store.current(LEDGER).orElseThrow().version());
  }

  @Test
  void aMissingRecordIsNotReplaced() {
    assertEquals(
        "There is no record elections/missing. Nothing was changed.",
        failure(world.repair(new RecordKey("elections", "missing"), 0)).getMessage());
  }

  @Test
  void aRecordWithoutRoomForALeaderIsReplaced() {
    long before = world.token();
    String present =
        new String(world.store.current(LEDGER).orElseThrow().value(), UTF_8)
            .replaceAll("candidate .*\n", ""); // Removing a dead one would make room.
    String note = "note text=" + "x".repeat(65_520 - present.length()) + "\n";
    world.damage(LEDGER, present + note);
    for (SimulatedNode candidate : List.of(world.n1, world.n2)) {
      candidate.kill();
      candidate.start();
      candidate.campaign("ledger", Candidacy.plain());
    }
    world.run(6 * Simulation.LEASE);
    assertTrue(!world.isLed(), "a claim fits into the record");
    long version = world.store.current(LEDGER).orElseThrow().version();

    CompletableFuture<Void> repaired = world.repair(LEDGER, version);
    world.run(6 * Simulation.LEASE);

    assertThat(repaired).isCompleted();
    assertTrue(world.isLed());
    assertThat(world.token()).isGreaterThan(before);
    assertNull(world.checker.violation());
  }

  @Test
  void aRecordWithoutATokenForALeaderIsReplaced() {
    long before = world.token();
    world.damage(LEDGER, "primacy/1\nelection epoch=" + (Line.MAX_COUNT - 1) + " reborn=0ms\n");
    world.run(6 * Simulation.LEASE);
    assertTrue(!world.isLed(), "there is a next token");
    long version = world.store.current(LEDGER).orElseThrow().version();

    CompletableFuture<Void> repaired = world.repair(LEDGER, version);
    world.run(6 * Simulation.LEASE);

    assertThat(repaired).isCompleted();
    assertTrue(world.isLed());
    // No token can exceed the damaged epoch, so the safety checker would report a falling token.
    assertThat(world.token()).isGreaterThan(before);
  }

  @Test
  void aRecordThatSomethingStillWritesIsNotReplaced() {
    long version = world.damage(LEDGER, "something else");
    CompletableFuture<Void> repaired = world.repair(LEDGER, version);
    world.run(Simulation.LEASE / 2);
    long later = world.damage(LEDGER, "something else again");
    String why = failure(repaired).getMessage();
    assertThat(why).startsWith("The record elections/ledger has changed");
    assertEquals(later, world.store.current(LEDGER).orElseThrow().version());
  }

  @Test
  void aDamagedRecordIsReportedWithItsContentAndRemedy() {
    long version = world.damage(LEDGER, "something else");
    CompletableFuture<ElectionView> view = new CompletableFuture<>();
    world.operator.process.operations().election("ledger").whenComplete((v, e) -> tell(view, v, e));
    DamagedRecordException why = assertInstanceOf(DamagedRecordException.class, failure(view));
    assertEquals(LEDGER, why.key());
    assertEquals(new StoredRecord(version, "something else".getBytes(UTF_8)), why.stored());
    assertEquals(
        "The record elections/ledger cannot be used: it begins with 'something else' instead of"
            + " 'primacy/1'. Replace it with 'primacy repair ledger --reason damaged-record -n default'.",
        why.getMessage());
  }

  /** Records are damaged and replaced while nodes are cut off, stopped, and started again. */
  @Test
  @Tag("service")
  void noSeedGivesTwoLeadersOrATokenThatFalls() {
    for (long seed = 1; seed <= 300; seed++) {
      World faulty = new World(seed, seed % 2 == 0 ? 1.004 : 0.996);
      for (int round = 0; round < 6; round++) {
        disturb(faulty);
        RecordKey key = faulty.scheduler.chance(0.5) ? LEDGER : SESSION;
        String damage = DAMAGES.get(faulty.scheduler.random.nextInt(DAMAGES.size()));
        long version = faulty.damage(key, damage);
        faulty.run((long) (faulty.scheduler.random.nextDouble() * Simulation.LEASE));
        CompletableFuture<Void> repaired = faulty.repair(key, version);
        disturb(faulty);
        faulty.run((long) ((2 + 4 * faulty.scheduler.random.nextDouble()) * Simulation.LEASE));
        assertThat(repaired).as("seed " + seed).isCompleted();
      }
      faulty.n1.link.cutOff = false;
      faulty.n2.link.cutOff = false;
      faulty.run(8 * Simulation.LEASE);
      String heading = "seed " + seed + "\n";
      assertNull(
          faulty.checker.violation(), () -> heading + String.join("\n", faulty.checker.notes()));
      assertTrue(faulty.isLed(), heading + faulty.store.describe());
    }
  }

  private static void disturb(World faulty) {
    SimulatedNode node = faulty.scheduler.chance(0.5) ? faulty.n1 : faulty.n2;
    switch (faulty.scheduler.random.nextInt(4)) {
      case 0 -> node.link.cutOff = !node.link.cutOff;
      case 1 ->
          node.machine.pause((long) (3 * faulty.scheduler.random.nextDouble() * Simulation.LEASE));
      case 2 -> {
        node.kill();
        node.start();
        node.campaign("ledger", Candidacy.plain());
      }
      default -> {}
    }
  }

  private NodeView session() {
    CompletableFuture<NodeView> view = new CompletableFuture<>();
    world.operator.process.operations().node("n1").whenComplete((v, e) -> tell(view, v, e));
    world.run(Simulation.LEASE);
    return view.join();
  }

  private static <T> void tell(CompletableFuture<T> stage, T value, Throwable why) {
    if (why == null) {
      stage.complete(value);
    } else {
      stage.completeExceptionally(why);
    }
  }

  private Throwable failure(CompletionStage<?> stage) {
    world.run(3 * Simulation.LEASE);
    assertTrue(stage.toCompletableFuture().isCompletedExceptionally());
    try {
      stage.toCompletableFuture().join();
      throw new AssertionError("did not fail");
    } catch (CompletionException e) {
      return e.getCause();
    }
  }
}
