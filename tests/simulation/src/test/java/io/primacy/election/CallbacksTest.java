package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.election.RecordingContender.lead;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests callbacks that close the node, throw or never return. */
class CallbacksTest {

  private final ThreadedCluster cluster = new ThreadedCluster();
  private final ManualStore.Connection client = cluster.store.connect();
  private final Elections one = cluster.open("n1", client, ThreadedCluster.TIMING);
  private final Elections two = cluster.open("n2");
  private final RecordingContender first = new RecordingContender();
  private final RecordingContender second = new RecordingContender();
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void close() {
    release.countDown();
    one.close();
    two.close();
  }

  /** Does not return from {@code granted} before the test ends. */
  private final class Stuck extends RecordingContender {
    @Override
    public void granted(Leadership leadership) throws Exception {
      super.granted(leadership);
      if (!release.await(120, TimeUnit.SECONDS)) {
        throw new AssertionError("never released");
      }
    }
  }

  @Test
  void aContenderMayCloseEverythingFromInsideItsCallback() {
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    RecordingContender closer =
        new RecordingContender() {
          @Override
          public void granted(Leadership leadership) throws Exception {
            super.granted(leadership);
            one.close();
            returned.complete(true);
          }
        };
    one.election("ledger").campaign(Candidacy.plain(), closer);
    assertTrue(get(returned));
    get(one.closeAsync());
    assertEquals(SessionView.State.CLOSED, one.session().state());
    assertEquals(2, closer.told.size(), closer.told.toString());
    assertThat(closer.told.get(1)).as(closer.told.toString()).endsWith(" CLOSED");
  }

  @Test
  void anObserverMayCloseEverythingFromInsideItsCallback() {
    CompletableFuture<ElectionView> seen = new CompletableFuture<>();
    one.election("ledger")
        .observe(view -> {
          one.close();
          seen.complete(view);
        });
    get(seen);
    get(one.closeAsync());
  }

  @Test
  void aCallbackOfAStageCanCloseTheElections() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    one.election("ledger")
        .campaign(Candidacy.plain(), first)
        .thenRun(() -> {
          one.close();
          closed.complete(null);
        });
    get(closed);
    assertTrue(client.closed);
  }

  @Test
  void aContenderThatThrowsDoesNotLeadAndAnotherDoes() {
    RecordingContender failing =
        new RecordingContender() {
          @Override
          public void granted(Leadership leadership) throws Exception {
            super.granted(leadership);
            throw new StackOverflowError("thrown by a test");
          }

          @Override
          public void revoked(Leadership leadership, EndReason reason) throws Exception {
            super.revoked(leadership, reason);
            throw new java.io.IOException("thrown by a test");
          }
        };
    get(two.election("ledger").campaign(Candidacy.plain(), second));
    lead(two.election("ledger"));
    get(one.election("ledger").campaign(Candidacy.plain().withPriority(9), failing));
    get(two.election("ledger").eligible(false));
    await().atMost(PATIENCE).until(() -> failing.told, told -> told.size() >= 2);
    get(two.election("ledger").eligible(true));
    assertThat(failing.told.get(1)).as(failing.told.toString()).endsWith(" CONTENDER_FAILED");
    Leadership after = lead(two.election("ledger"));
    assertTrue(after.isHeld());
    assertEquals(Optional.empty(), one.election("ledger").leadership());
  }

  @Test
  void aContenderThatNeverReturnsLosesItsLeadershipOnTime() {
    VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
    Timing timing = ThreadedCluster.SHORT;
    ManualStore.Connection unreachable = new ManualStore().connect();
    Elections lost = Elections.open(ThreadedCluster.config("n3", unreachable, timing), time);
    CompletableFuture<EndReason> ended = new CompletableFuture<>();
    RecordingContender stuck =
        new RecordingContender() {
          @Override
          public void granted(Leadership leadership) throws Exception {
            super.granted(leadership);
            leadership.ended().thenAccept(ended::complete);
            time.runUntil(ended::isDone, Duration.ofDays(1));
          }
        };
    lost.election("stuck").campaign(Candidacy.plain(), stuck);
    assertTrue(time.runUntil(() -> !stuck.told.isEmpty(), PATIENCE));

    unreachable.cutOff = true;
    time.advance(timing.lease());

    assertThat(ended).isCompletedWithValue(EndReason.LEASE_EXPIRED);
  }

  @Test
  void aContenderThatNeverReturnsLosesItsLeadershipAndDelaysNobody() {
    Stuck stuck = new Stuck();
    ManualStore.Connection unreachable = cluster.store.connect();
    Elections lost = cluster.open("n3", unreachable);
    lost.election("stuck").campaign(Candidacy.plain(), stuck);
    lost.election("other").campaign(Candidacy.plain(), first);
    Leadership held = lead(lost.election("stuck"));
    lead(lost.election("other"));
    await().atMost(PATIENCE).until(() -> stuck.told, told -> told.size() == 1);
    get(two.election("stuck").campaign(Candidacy.plain(), second));
    unreachable.cutOff = true;
    assertEquals(EndReason.LEASE_EXPIRED, get(held.ended()));
    assertFalse(held.isHeld());
    await().atMost(PATIENCE).until(() -> first.told, told -> told.size() == 2);
    assertThat(first.told.get(1)).as(first.told.toString()).endsWith(" LEASE_EXPIRED");
    assertTrue(lead(two.election("stuck")).token().compareTo(held.token()) > 0);
    assertEquals(1, stuck.told.size(), "told while it had not returned");
    release.countDown();
    lost.close();
  }

  @Test
  void aLeadershipThatIsDrainedLongerThanTheLimitEndsAllTheSame() {
    Stuck stuck = new Stuck();
    one.election("ledger").campaign(Candidacy.plain(), stuck);
    Leadership held = lead(one.election("ledger"));
    await().atMost(PATIENCE).until(() -> stuck.told, told -> told.size() == 1);
    long begun = System.nanoTime();
    Throwable refusal = get(one.election("ledger").withdraw().handle((_, failure) -> failure));
    assertThat(refusal).hasMessageContaining("has not stopped");
    long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    assertThat(took)
        .as("ended after " + took + " ms, before the drain limit")
        .isGreaterThanOrEqualTo(500);
    assertFalse(held.isHeld());
    assertEquals(EndReason.WITHDRAWN, get(held.ended()));
  }

  @Test
  void aLeadershipIsStillHeldWhileItIsDrained() {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    RecordingContender slow =
        new RecordingContender() {
          @Override
          public void revoked(Leadership leadership, EndReason reason) throws Exception {
            super.revoked(leadership, reason);
            pause(100);
            held.complete(leadership.isHeld());
          }
        };
    one.election("ledger").campaign(Candidacy.plain(), slow);
    lead(one.election("ledger"));
    await().atMost(PATIENCE).until(() -> slow.told, told -> told.size() == 1);
    get(one.election("ledger").withdraw());
    assertTrue(get(held));
  }

  @Test
  void aContenderThatReturnsAfterTheCloseIsStillRevoked() {
    Stuck stuck = new Stuck();
    one.election("ledger").campaign(Candidacy.plain(), stuck);
    Leadership held = lead(one.election("ledger"));
    await().atMost(PATIENCE).until(() -> stuck.told, told -> told.size() == 1);
    one.close();
    assertFalse(held.isHeld());
    assertEquals(List.of("granted " + held.token()), stuck.told);
    release.countDown();
    await().atMost(PATIENCE).until(() -> stuck.told, told -> told.size() == 2);
    assertEquals("revoked " + held.token() + " CLOSED", stuck.told.get(1));
  }
}
