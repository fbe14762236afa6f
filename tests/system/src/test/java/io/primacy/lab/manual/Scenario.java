package io.primacy.lab.manual;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.concurrent.Callable;

/** Takes two nodes through a standby, a handover, a second leadership and one exception. */
record Scenario(ExampleNode first, ExampleNode second) {

  /** Several rounds of an example's work. On a busy machine, this can only miss a fault. */
  private static final long WATCH_MILLIS = 150;

  void run() throws InterruptedException {
    try (SimulatedStore store = SimulatedStore.in(Environment.system())) {
      try {
        first.start("n1", store, second);
        expect(
            "the first leader works", () -> first.elections != null && first.completed.get() > 0);

        second.start("n2", store, first);
        expect("a standby", () -> second.elections != null && second.hasJoined());
        second.requireConfiguredCandidacy();
        Thread.sleep(WATCH_MILLIS);
        assertThat(second.completed).as("the standby's work").hasValue(0);

        handOver("a handover", first, second);
        handOver("a second leadership", second, first);

        // The first node stays away, so the one that failed must recover.
        second.failsNext.set(true);
        int before = second.completed.get();
        first.giveWay();
        expect("the work throws", () -> !second.failsNext.get());
        expect("work after the exception", () -> second.completed.get() > before);
      } finally {
        first.stop();
        second.stop();
      }
    }
  }

  private void handOver(String what, ExampleNode from, ExampleNode to) throws InterruptedException {
    int before = to.completed.get();
    from.giveWay();
    expect(what, () -> to.leads() && to.completed.get() > before);
    int last = from.completed.get();
    from.standBy();
    Thread.sleep(WATCH_MILLIS);
    // A loop that polls can be between its check and its action.
    assertThat(from.completed).as("the former leader's work").hasValueLessThanOrEqualTo(last + 1);
  }

  private void expect(String what, Callable<Boolean> condition) {
    await(what)
        .until(() -> {
          boolean holds = condition.call();
          first.requireNoOtherFailure();
          second.requireNoOtherFailure();
          return holds;
        });
  }
}
