package io.primacy.election.node.run;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.service.ElectionService;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a stop returns, after which the process halts. */
@Timeout(300)
class NodeEndingTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections elections = store.elections("n1", Timing.ofLease(Timing.LONGEST_LEASE));
  private final Work work = new Work();
  private final ElectionService service =
      ElectionService.builder(elections)
          .candidate("ledger", Candidacy.plain())
          .contender("ledger", work)
          .build();
  private final List<NodeEvent> events = new CopyOnWriteArrayList<>();
  private final NodeEnding ending = new NodeEnding(service, events::add);

  @AfterEach
  void close() {
    work.mayStop.countDown();
    service.close();
    store.close();
  }

  @Test
  void aStopWaitsForTheWorkEvenIfTheNodeIsAlreadyClosing() throws Exception {
    service.start();
    await("the work starts").until(work.started::isDone);
    Thread first = stopInBackground();
    await("the work is asked to stop").until(work.stopping::isDone);

    Thread second = stopInBackground();

    assertThat(List.of(first, second)).allMatch(Thread::isAlive);
    work.mayStop.countDown();
    first.join();
    second.join();
    assertThat(events).containsExactly(NodeEvents.closing(), NodeEvents.closed());
  }

  @Test
  void aNodeIsNotClosedWhileItStarts() {
    ending.deferClosingDuring(() -> {
      stopInBackground();
      assertThat(events).isEmpty();
    });

    await("the node closes").until(() -> events.contains(NodeEvents.closed()));
  }

  @Test
  void aClosedSessionNeedsNoSupervisor() {
    work.mayStop.countDown();
    service.start();
    await("the work starts").until(work.started::isDone);

    assertThat(ending.stop()).isTrue();
  }

  @Test
  @Tag("slow")
  void aSessionThatTheStoreHasNotClosedIsLeftToTheSupervisor() throws Exception {
    Elections cutOff = store.elections("n2", Timing.ofLease(Duration.ofSeconds(2)));
    ElectionService other =
        ElectionService.builder(cutOff).candidate("billing", Candidacy.plain()).build();
    other.start();
    cutOff.election("billing").awaitLeadership(Duration.ofMinutes(2));
    store.disconnect("n2");

    assertThat(new NodeEnding(other, events::add).stop()).isFalse();
  }

  /** Returns when the stop waits or has ended. */
  private Thread stopInBackground() {
    Thread thread = NodeThreads.start("stop", ending::stop);
    await("the stop waits").until(() -> thread.getState() != Thread.State.RUNNABLE);
    return thread;
  }

  private static final class Work implements Contender {

    private final CompletableFuture<Leadership> started = new CompletableFuture<>();
    private final CompletableFuture<EndReason> stopping = new CompletableFuture<>();
    private final CountDownLatch mayStop = new CountDownLatch(1);

    @Override
    public void granted(Leadership leadership) {
      started.complete(leadership);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) throws InterruptedException {
      stopping.complete(reason);
      mayStop.await();
    }
  }
}
