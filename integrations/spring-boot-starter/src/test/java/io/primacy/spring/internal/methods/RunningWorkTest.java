package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Leadership;
import io.primacy.election.internal.LogWriter;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
import io.primacy.spring.internal.methods.StartAttempt.Patience;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Orders of events that an application meets only in a race. */
final class RunningWorkTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aFutureThatAMethodReturnsAfterItsInterruptIsCancelled() throws Exception {
    RunningWork work =
        new RunningWork(lead(), new StartAttempt(0, 0, Patience.ENDLESS), new LogWriter());
    work.gate().enter(LeadershipStage.OPEN);
    CompletableFuture<String> future = new CompletableFuture<>();

    RunningWork.Call call = requireNonNull(work.begin("run", () -> Source.OWN, null));
    try {
      work.interrupt("the leadership ends.", /* includeInterrupted= */ false);
      call.include(Runnable.class.getMethod("run"), future);
    } finally {
      call.end();
    }

    assertThat(future).isCancelled();
  }

  private Leadership lead() {
    Elections node = store.elections("n1");
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    time.advance(SimulatedStore.LEASE);
    return node.election("ledger").leadership().orElseThrow();
  }
}
