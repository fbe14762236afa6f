package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.atomix.Readmission.TermFile;
import io.primacy.election.spi.BackendException;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OpenFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The highest term that a voter has used, over restarts and damage. */
final class StoredTermTest {

  @TempDir Path path;

  @Test
  void aFlippedBitIsRefusedAndNamed() throws Exception {
    TermFile terms = new TermFile(path);
    terms.write("7 0");
    assertEquals(Optional.of(7L), terms.term());
    Path file = path.resolve("arrival");
    byte[] whole = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, flipped);

      BackendException refused =
          assertThrows(BackendException.class, terms::read, "bit " + bit + " is flipped");

      assertThat(refused.getMessage()).contains("must not vote");
      assertThat(refused.getMessage()).contains("docs/stores/atomix.md");
    }
  }

  @Test
  void onlyTheEmptyFileOfANewDirectoryNeedsNoChecksum() throws Exception {
    TermFile terms = new TermFile(path);
    assertEquals(Optional.empty(), terms.read());
    assertEquals(Optional.empty(), terms.term());

    Files.writeString(path.resolve("arrival"), "");
    assertEquals(Optional.of(""), terms.read());
    assertEquals(Optional.empty(), terms.term());

    Files.writeString(path.resolve("arrival"), "5 100");
    assertThrows(BackendException.class, terms::read);
  }

  @Test
  @Tag("service")
  void theTermIsKeptIfEitherOfItsFilesIsDamagedOrLost() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      long term = voters.raft("n1").getTerm();
      voters.stop("n1");
      Path library = voters.directory("n1").resolve("log/election.meta");
      byte[] bytes = Files.readAllBytes(library);
      bytes[0] ^= 0x40; // A term that no voter could follow.
      Files.write(library, bytes);
      voters.start("n1");
      voters.awaitLeader();
      assertThat(voters.raft("n1").getTerm()).isGreaterThanOrEqualTo(term);
      assertThat(voters.raft("n1").getTerm()).as("the flipped bit counts").isLessThan(term + 1000);

      voters.stop("n1");
      Files.delete(voters.directory("n1").resolve("arrival"));
      voters.start("n1");
      voters.awaitLeader();
      assertThat(voters.raft("n1").getTerm()).isGreaterThanOrEqualTo(term);
    }
  }

  @Test
  @NeedsLinux("/proc")
  void eachWriteOfTheTermIsSynced() throws IOException {
    RandomAccessFile file = new TermFile(path).openSynced();
    try (file) {
      assertThat(OpenFiles.syncsEachWrite(path.resolve(TermFile.NAME))).containsExactly(true);
    }
  }
}
