package io.primacy.election.spi.embedded;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.embedded.DataDirectory.Owner;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OpenFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kernel's view of the open files shows what another process would find. */
@NeedsLinux("/proc")
final class DirectoryLockTest {

  private static final Owner OWNER = new Owner("raft", "log-dir", "primacy", "n1", "n1");

  @TempDir Path parent;

  @Test
  void aRefusedSecondOpeningLeavesTheDirectoryLocked() throws Exception {
    Path path = parent.resolve("voter");
    try (DataDirectory first = open(path)) {
      Path link = Files.createSymbolicLink(parent.resolve("link"), first.path());
      for (Path same : List.of(path, link, path)) {
        assertThatThrownBy(() -> open(same)).hasMessageContaining("uses the directory");

        assertThat(isLocked(path)).isTrue();
      }
      assertThat(OpenFiles.below(path)).as("the holder's channel and one spare").hasSize(2);
    }
    assertThat(isLocked(path)).isFalse();
    assertThat(OpenFiles.below(path)).isEmpty();
  }

  /* The channel stands for a copy of Primacy in another class loader. */
  @Test
  void aLockOfAnotherPartOfTheProcessSurvivesToo() throws Exception {
    try (FileChannel other = FileChannel.open(parent.resolve("lock"), CREATE, WRITE)) {
      assertThat(other.tryLock()).isNotNull();

      assertThatThrownBy(() -> open(parent)).hasMessageContaining("uses the directory");

      assertThat(isLocked(parent)).isTrue();
    }
    try (DataDirectory next = open(parent)) {
      assertThat(isLocked(next.path())).isTrue();
    }
  }

  @Test
  void closingTwiceDoesNotUnlockTheNextHolder() throws Exception {
    DataDirectory first = open(parent);
    first.close();
    try (DataDirectory next = open(parent)) {
      assertThatThrownBy(() -> open(parent)).hasMessageContaining("uses the directory");

      first.close();

      assertThat(isLocked(next.path())).isTrue();
    }
  }

  @Test
  void aDirectoryOfAnotherVoterIsRefusedAndNotLeftLocked() throws Exception {
    open(parent).close();
    Owner other = new Owner("raft", "log-dir", "primacy", "n2", "n2");

    assertThatThrownBy(() -> DataDirectory.open(parent, other, List.of()))
        .hasMessageContaining("contains the log of");

    assertThat(isLocked(parent)).isFalse();
  }

  private static DataDirectory open(Path path) {
    return DataDirectory.open(path, OWNER, List.of());
  }

  private static boolean isLocked(Path directory) throws IOException {
    return OpenFiles.details(directory.resolve("lock")).stream()
        .anyMatch(line -> line.startsWith("lock:"));
  }
}
