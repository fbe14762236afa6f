package io.primacy.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.lab.bench.library.QuorumLibrary;
import io.primacy.lab.bench.report.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Help.Ansi;

class DropoutsTest {

  @TempDir Path folder;

  private final Dropouts dropouts = new Dropouts();

  @Test
  void aRivalThatHangsIsReportedBesideTheOtherFigures() throws Exception {
    Samples samples = new Samples();
    dropouts.run(trio(QuorumLibrary.HAZELCAST), DropoutsTest::hang);
    for (QuorumLibrary library : QuorumLibrary.values()) {
      dropouts.run(
          trio(library),
          () -> samples.addGap(library.title(), "close", OptionalLong.of(1_000_000)));
    }
    dropouts.addTo(samples);

    Result result =
        new Result("voters", "", "", Result.Setting.here(true, Map.of()), samples.figures());
    assertThat(result.figure("FencedLock", "close")).isEmpty();
    assertThat(Measurements.report(List.of(result)).text(Ansi.OFF))
        .contains("Primacy on ZooKeeper", "Primacy on Raft", "Primacy on Atomix")
        .containsPattern("Dropped out: a member hung\\R.*\\R +FencedLock");
  }

  @Test
  void theMeasurementFailsIfPrimacyHangs() {
    assertThatThrownBy(() -> dropouts.run(trio(QuorumLibrary.RAFT), DropoutsTest::hang))
        .isInstanceOf(TimeoutException.class);
  }

  private Trio trio(QuorumLibrary library) {
    return new Trio(library, List.of(), Duration.ofSeconds(2), folder);
  }

  private static void hang() throws TimeoutException {
    throw new TimeoutException("thrown by a test");
  }
}
