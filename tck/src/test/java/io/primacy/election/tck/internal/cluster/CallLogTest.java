package io.primacy.election.tck.internal.cluster;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.VirtualTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallLogTest {

  @Test
  void onlyResultsFromTheStoreCountAsAnswers() {
    CallLog log = new CallLog(VirtualTime.seeded(1).time());
    BackendException timeout = new BackendException("timed out");

    log.measure(() -> failedStage(timeout));
    log.measure(() -> completedStage(new WriteOutcome.Unknown(timeout)));
    assertThat(log.responseTimeSummary())
        .isEqualTo("The store answered 0 of 2 calls from the nodes.");

    log.measure(() -> completedStage(Optional.empty()));
    log.measure(() -> completedStage(new WriteOutcome.Committed(1)));
    log.measure(() -> completedStage(new WriteOutcome.Conflict(Optional.empty())));
    assertThat(log.responseTimeSummary())
        .startsWith("The store answered 3 of 5 calls from the nodes, in 0 ms");
  }
}
