package io.primacy.election.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.admin.VoterMonitor;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The log and the gauge of a node whose store reports its voters. */
class VoterMonitoringTest {

  private static final Duration SEVERAL_CHECKS = Duration.ofSeconds(30);

  private final VirtualTime time = VirtualTime.seeded(1);
  private final Deque<State> witness = new ArrayDeque<>(); // The last state stays.
  private final VoterMonitor monitor =
      new VoterMonitor(this::answer, time.newLoop("test"), time.time(), Duration.ofSeconds(10));

  @AutoClose private final LogCapture log = LogCapture.of(Level.INFO, "io.primacy.election.Voters");

  @Test
  void aLossIsLoggedOnceAnHourUntilTheVoterIsBack() {
    assertThat(gaugeAfter(State.UP_TO_DATE)).isZero();
    assertThat(gaugeAfter(State.UNREACHABLE)).isOne();
    assertThat(log.messages(Level.WARNING))
        .singleElement()
        .asString()
        .contains("2 of 3 up to date; w does not answer. The next failure would stop all leaders");

    time.advance(Duration.ofHours(1));
    assertThat(log.messages()).hasSize(2);

    assertThat(gaugeAfter(State.UP_TO_DATE)).isZero();
    assertThat(log.messages()).hasSize(3).last().asString().contains("3 of 3 up to date");
  }

  @Test
  void oneLateResponseDoesNotCountAsALostVoter() {
    assertThat(gaugeAfter(State.UNREACHABLE, State.UP_TO_DATE)).isZero();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void anUnknownStateIsNotReportedAsARecovery() {
    assertThat(gaugeAfter(State.NOT_READY)).isOne();
    assertThat(gaugeAfter(State.UNKNOWN)).isNaN();
    assertThat(gaugeAfter()).as("if the store throws").isNaN();
    assertThat(log.messages()).hasSize(1);
    assertThat(gaugeAfter(State.UP_TO_DATE)).isZero();
  }

  private double gaugeAfter(State... answers) {
    witness.clear();
    witness.addAll(List.of(answers));
    monitor.startOnce();
    time.advance(SEVERAL_CHECKS);
    return StoreMeters.unavailable(monitor.latest());
  }

  private CompletionStage<List<VoterGroup>> answer() {
    List<VoterStatus> voters =
        List.of(
            new VoterStatus("n1", State.UP_TO_DATE, ""),
            new VoterStatus("n2", State.UP_TO_DATE, ""),
            new VoterStatus("w", witness.size() > 1 ? witness.remove() : witness.element(), ""));
    return CompletableFuture.completedFuture(List.of(new VoterGroup("raft", true, voters)));
  }
}
