package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureLogTest {

  @ParameterizedTest
  @CsvSource({"true, INFO", "false, INFO", "true, OFF", "false, OFF"})
  void aFailureIsOneWarningWithItsException(boolean isThrownByStart, String transitions) {
    IOException cause = new IOException("thrown by a test");
    AtomicInteger starts = new AtomicInteger();
    FakeComponent clerk =
        new FakeComponent("clerk", new CopyOnWriteArrayList<>())
            .starts(activation -> {
              if (starts.incrementAndGet() == 1) {
                if (isThrownByStart) {
                  throw cause;
                }
                activation.fail(cause);
              }
            });
    try (LogCapture lines = LogCapture.of(Level.parse(transitions), TransitionLog.NAME);
        LogCapture others = LogCapture.of(Level.INFO, "io.primacy");
        SimulatedStore store = SimulatedStore.in(Environment.system())) {
      Elections n1 = store.elections("n1");
      try (ElectionService service =
          ElectionService.builder(n1)
              .candidate("ledger", Candidacy.plain())
              .components("ledger", clerk)
              .build()) {
        service.start();
        await().until(() -> others.contains("its work failed"));
        // A thread that is still reporting an earlier transition also logs this one, maybe later.
        await("a warning").until(() -> !warnings(lines, others).isEmpty());
        Internals.log(n1).flush();

        assertThat(warnings(lines, others))
            .singleElement()
            .satisfies(
                line -> assertThat(line.getThrown()).hasStackTraceContaining("thrown by a test"));
      }
    }
  }

  private static List<LogRecord> warnings(LogCapture... logs) {
    return Stream.of(logs)
        .flatMap(log -> log.records().stream())
        .filter(line -> line.getLevel().equals(Level.WARNING))
        .toList();
  }
}
