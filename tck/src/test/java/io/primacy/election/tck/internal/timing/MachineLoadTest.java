package io.primacy.election.tck.internal.timing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineLoadTest {

  @ParameterizedTest
  @CsvSource({
    "1, -1, 10, false", // The average is not known.
    "2, 4, 10, false",
    "2, 6, 15, false",
    "2, 20, 50, false", // Was busy a moment ago.
    "3, 4, 15, false",
    "4, 4, 20, true", // Became busy a moment ago.
    "45, 4, 50, true",
    "0, 6, 15, false", // Nothing was measured.
    "0, 8, 20, true"
  })
  void aBusyMachineGetsMoreTime(double slowdown, double average, long seconds, boolean isTooHigh) {
    MachineLoad load = new MachineLoad(slowdown, average, 2);

    assertEquals(Duration.ofSeconds(seconds), load.stretch(Duration.ofSeconds(10)));
    assertEquals(isTooHigh, load.isTooHigh());
  }
}
