package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.OwnThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many elections, many observers. */
@Tag("slow")
class ScaleTest {

  private final ThreadedCluster cluster = new ThreadedCluster();

  private static long threads() {
    return threadNames().size();
  }

  private static List<String> threadNames() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("primacy-"))
        .toList();
  }

  private static void campaign(Elections node, int elections) {
    List<CompletionStage<Void>> campaigns = new ArrayList<>();
    for (int i = 0; i < elections; i++) {
      campaigns.add(node.election("e" + i).campaign(Candidacy.plain(), new RecordingContender()));
    }
    campaigns.forEach(RecordingContender::get);
    for (int i = 0; i < elections; i++) {
      LeaderElection election = node.election("e" + i);
      await().atMost(PATIENCE).until(() -> election.leadership().isPresent());
    }
  }

  @Test
  void aThousandElectionsNeedNoMoreThreadsThanOne() {
    await("the threads of other tests end")
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(threadNames()).isEmpty());
    try (Elections node = cluster.open("many")) {
      campaign(node, 1_000);
      // The loop, two for user code, and what watches them or stood in for a moment.
      assertThat(threads()).as(threads() + " threads").isLessThanOrEqualTo(6);
    }
    await().atMost(PATIENCE).until(() -> threads(), count -> count == 0);
    assertEquals(0, cluster.store.watches());
  }

  @Test
  void idleElectionsCauseNoCalls() {
    CompletableFuture<Long> alone =
        CompletableFuture.supplyAsync(() -> callsInThreeSeconds(1), OwnThread::start);
    long many = callsInThreeSeconds(500);
    // 10 renewals a second, 2 nodes, each of which reads the other's session: 120.
    assertTrue(get(alone) <= 140, get(alone) + " calls with 1 election");
    assertThat(many).as(many + " calls with 500 elections").isLessThanOrEqualTo(140);
  }

  private static long callsInThreeSeconds(int elections) {
    ThreadedCluster cluster = new ThreadedCluster();
    try (Elections one = cluster.open("n1");
        Elections two = cluster.open("n2")) {
      campaign(one, elections);
      for (int i = 0; i < elections; i++) {
        get(two.election("e" + i).campaign(Candidacy.plain(), new RecordingContender()));
      }
      RecordingContender.pause(300);
      long before = cluster.store.calls();
      RecordingContender.pause(3_000);
      // A busy machine renews more slowly.
      await("the nodes renew").atMost(PATIENCE).until(() -> cluster.store.calls() - before >= 60);
      return cluster.store.calls() - before;
    }
  }

  @Test
  void anObserverWritesNothing() {
    try (Elections one = cluster.open("n1");
        Elections observer = cluster.open("watching")) {
      List<Optional<ElectionView.Holder>> leaders = new ArrayList<>();
      List<Long> versions = new ArrayList<>();
      LeaderElection ledger = observer.election("ledger");
      ledger.observe(view -> {
        synchronized (leaders) {
          leaders.add(view.leader());
          versions.add(view.version());
        }
      });
      get(one.election("ledger").campaign(Candidacy.plain(), new RecordingContender()));
      RecordingContender.lead(one.election("ledger"));
      get(one.election("ledger").withdraw());
      await()
          .atMost(PATIENCE)
          .until(
              () -> versions,
              seen -> {
                synchronized (leaders) {
                  return seen.contains(one.election("ledger").view().orElseThrow().version());
                }
              });
      synchronized (leaders) {
        assertEquals(versions.stream().sorted().distinct().toList(), versions);
        assertEquals(Optional.empty(), leaders.getLast());
      }
      assertEquals(Optional.empty(), cluster.store.find(new RecordKey("sessions", "watching")));
      assertEquals(SessionView.State.NONE, observer.session().state());
    }
  }

  @Test
  void aSlowObserverMissesViewsInBetweenAndNeverTheLatest() throws InterruptedException {
    try (Elections node = cluster.open("n1")) {
      LeaderElection ledger = node.election("ledger");
      CountDownLatch first = new CountDownLatch(1);
      CountDownLatch go = new CountDownLatch(1);
      List<Long> versions = new ArrayList<>();
      ledger.observe(view -> {
        first.countDown();
        await("the release").atMost(PATIENCE).until(() -> go.getCount() == 0);
        synchronized (versions) {
          versions.add(view.version());
        }
        throw new IllegalStateException("thrown by a test");
      });
      first.await();
      RecordingContender same = new RecordingContender();
      for (int priority = 1; priority <= 20; priority++) {
        get(ledger.campaign(Candidacy.plain().withPriority(priority), same));
      }
      RecordingContender.lead(ledger);
      long latest = ledger.view().orElseThrow().version();
      go.countDown();
      await()
          .atMost(PATIENCE)
          .until(
              () -> versions,
              seen -> {
                synchronized (versions) {
                  return seen.contains(latest);
                }
              });
      synchronized (versions) {
        assertThat(versions.size()).as(versions.toString()).isLessThanOrEqualTo(3);
        assertEquals(versions.stream().sorted().distinct().toList(), versions);
      }
    }
  }

  @Test
  void aClosedObserverIsNotCalled() {
    try (Elections node = cluster.open("n1")) {
      List<ElectionView> views = new ArrayList<>();
      LeaderElection ledger = node.election("ledger");
      await().atMost(PATIENCE).until(ledger::view, view -> view.isPresent());
      ledger.observe(views::add).close();
      views.clear();
      get(ledger.campaign(Candidacy.plain(), new RecordingContender()));
      RecordingContender.lead(ledger);
      RecordingContender.pause(50);
      assertThat(views.size()).as(views.toString()).isLessThanOrEqualTo(1);
      assertThat(views).allMatch(view -> view.version() == 0);
    }
  }
}
