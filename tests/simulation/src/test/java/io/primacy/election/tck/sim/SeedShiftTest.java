package io.primacy.election.tck.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that every simulation applies the seed shift. A simulation that ignored it would keep
 * passing without trying new seeds.
 */
class SeedShiftTest {

  private static final String SHIFT = "simulation.shift";
  private static final Pattern UNSHIFTED =
      Pattern.compile("(new \\w*Random|VirtualTime\\.seeded)\\((?!\\s*Seeds\\.shifted).*");

  private final String shiftOfThisRun = System.getProperty(SHIFT, "0");

  @AfterEach
  void restoreTheShift() {
    System.setProperty(SHIFT, shiftOfThisRun);
  }

  @Test
  void theShiftIsAddedToTheSeed() {
    System.clearProperty(SHIFT);
    long expected = new SeededScheduler(5_000_000_007L).random.nextLong();

    System.setProperty(SHIFT, "5000000000");

    assertThat(new SeededScheduler(7).random.nextLong()).isEqualTo(expected);
  }

  @Test
  void everySourceOfRandomNumbersIsShifted() throws IOException {
    try (Stream<Path> tree = Files.walk(Path.of("src/test/java"))) {
      List<Path> sources = tree.filter(file -> file.toString().endsWith(".java")).toList();
      assertThat(sources).isNotEmpty();
      for (Path source : sources) {
        assertThat(UNSHIFTED.matcher(Files.readString(source)).results().map(MatchResult::group))
            .as("seeds without Seeds.shifted in %s", source)
            .isEmpty();
      }
    }
  }
}
