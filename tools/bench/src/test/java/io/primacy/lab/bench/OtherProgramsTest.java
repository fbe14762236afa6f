package io.primacy.lab.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.lab.bench.OtherPrograms.Program;
import java.util.List;
import org.junit.jupiter.api.Test;

class OtherProgramsTest {

  @Test
  void aProgramIsReadWithTheTimesOfItsEndedChildren() {
    String stat =
        "4711 (a (b) c) S 12 4711 4711 0 -1 4194560 1 2 3 4 100 20 3000 400 20 0 1 0 99 0 0\n";
    assertEquals(new Program(4711, 12, 3520), Program.parse(stat));
  }

  @Test
  void theCpuTimeOfOtherProgramsExcludesThisProcessAndItsDescendants() {
    List<Program> all =
        List.of(
            new Program(1, 0, 1),
            new Program(5, 1, 10), // The parent of this one.
            new Program(6, 5, 100), // This one.
            new Program(7, 6, 1_000),
            new Program(8, 7, 10_000),
            new Program(9, 5, 100_000),
            new Program(10, 99, 1_000_000)); // Its parent has just ended.
    assertEquals(1_100_010, OtherPrograms.ticksOfOthers(all, 6));
  }
}
