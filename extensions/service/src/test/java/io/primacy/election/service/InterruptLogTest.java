package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.EndReason;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A limit that interrupts a component is named in the log. */
class InterruptLogTest {

  @AutoClose private final Rehearsal play = new Rehearsal();
  @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, ComponentRunner.class);
  private final FakeLeadership leadership = new FakeLeadership(5);

  @Test
  void anInterruptedStartIsLoggedWithItsLimit() {
    play.with(Rehearsal.SHORT, Rehearsal.LONG, WhenStuck.REPORT);
    Lifecycle lifecycle = play.lifecycle(play.journal.starts(FakeComponent.forEver()));

    assertThrows(StartFailedException.class, () -> lifecycle.granted(leadership));
    awaitLine("start", "primacy.lifecycle.start-limit (200 ms)");
  }

  @ParameterizedTest
  @CsvSource({
    "PT0.2S, REPORT, HANDED_OVER, primacy.lifecycle.stop-limit (200 ms)",
    "PT3S, REPORT, HANDED_OVER, primacy.election.timing.drain-limit (3000 ms)",
    "PT3S, HALT, LEASE_EXPIRED, primacy.election.timing.margin (100 ms)",
    "PT3S, HALT, HANDED_OVER, primacy.election.timing.lease (10000 ms)"
  })
  void anInterruptedStopIsLoggedWithItsLimit(
      Duration limit, WhenStuck whenStuck, EndReason reason, String setting) throws Exception {
    play.with(Rehearsal.LONG, limit, whenStuck);
    Lifecycle lifecycle = play.lifecycle(play.journal.stops(FakeComponent.forEver()));
    lifecycle.granted(leadership);
    leadership.runOut();
    lifecycle.revoked(leadership, reason);

    awaitLine("stop", setting);
  }

  @Test
  void aHaltReportsTheInterruptWithoutAnExtraLine() throws Exception {
    play.with(Rehearsal.LONG, Rehearsal.SHORT, WhenStuck.HALT);
    Lifecycle lifecycle = play.lifecycle(play.journal.stops(FakeComponent.deafUntil(play.release)));
    lifecycle.granted(leadership);
    lifecycle.revoked(leadership, EndReason.HANDED_OVER);

    awaitLine("stop", "primacy.lifecycle.stop-limit (200 ms)");
    assertThat(log.messages())
        .filteredOn(line -> line.contains("Interrupted"))
        .singleElement()
        .asString()
        .startsWith("journal did not stop");
  }

  private void awaitLine(String call, String setting) {
    String line =
        "Interrupted the %s of journal in activation 5 of 'ledger', because it took too long for %s"
            .formatted(call, setting);
    await().untilAsserted(() -> assertThat(log.messages()).anyMatch(each -> each.contains(line)));
  }
}
