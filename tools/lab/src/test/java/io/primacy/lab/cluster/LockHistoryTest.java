package io.primacy.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.lab.cluster.LockHistory.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockHistoryTest {

  private static final Hold BEGUN = new Hold("a", "n1#1/1", 5, 10, 10);
  private static final Hold ENDED = new Hold("a", "n1#1/1", 5, 10, 20);

  @TempDir Path directory;

  @Test
  void holdersInTurnPassWhateverOtherKeysDo() throws IOException {
    assertThat(
            check(new Hold("a", "n2#1/1", 6, 21, 30), BEGUN, new Hold("b", "x", 1, 0, 99), ENDED))
        .containsExactly(true, true);
  }

  @Test
  void aHolderThatOutlastsItsSuccessorIsFound() throws IOException {
    assertThat(check(BEGUN, new Hold("a", "n2#1/1", 6, 15, 16), ENDED))
        .containsExactly(false, true);
  }

  @Test
  void aRepeatedTokenIsFoundAfterAKilledHolder() throws IOException {
    assertThat(check(BEGUN, new Hold("a", "n1#2/1", 5, 21, 30))).containsExactly(true, false);
  }

  @Test
  void aHistoryWithoutAChangeOfHolderProvesNothing() throws IOException {
    assertThat(check(BEGUN, ENDED)).containsExactly(false, false);
  }

  private List<Boolean> check(Hold... holds) throws IOException {
    String lines = String.join("", List.of(holds).stream().map(Hold::line).toList());
    Path file = Files.writeString(directory.resolve("locks.txt"), lines + "a unfinis");
    return LockHistory.check(file).stream().map(Check::held).toList();
  }
}
