package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The library would continue without the records of the snapshot. */
@Tag("service")
final class UnreadableSnapshotTest {

  private static final String VALUE = "the value";

  @Test
  void aVoterDoesNotStartWithASnapshotThatItCannotRead() throws Exception {
    try (TestVoters voters = TestVoters.of("n1").with("segment-size", "131072")) {
      voters.start("n1");
      voters.awaitLeader();
      long version = TestVoters.commit(voters.voter("n1"), "x", 0, VALUE);
      for (int i = 0; i < 8; i++) { // Only complete segments are replaced by a snapshot.
        TestVoters.commit(voters.voter("n1"), "y" + i, 0, " ".repeat(30_000));
      }
      voters.raft("n1").compact().get(60, TimeUnit.SECONDS);
      voters.stop("n1");
      Path snapshot = snapshot(voters.directory("n1").resolve("log"));
      byte[] whole = Files.readAllBytes(snapshot);
      byte[] unknown = withUnknownType(whole);
      Files.write(snapshot, unknown);

      BackendException refused = assertThrows(BackendException.class, () -> voters.start("n1"));

      assertThat(refused.getMessage()).contains("install that version again");
      assertArrayEquals(unknown, Files.readAllBytes(snapshot));

      Files.write(snapshot, withWrongLength(whole));
      refused = assertThrows(BackendException.class, () -> voters.start("n1"));
      assertThat(refused.getMessage()).contains("2147483647 bytes");

      Files.write(snapshot, whole);
      voters.start("n1");
      voters.awaitLeader();
      assertEquals(version, TestVoters.readAtLast(voters.voter("n1"), "x").version());
    }
  }

  private static Path snapshot(Path log) throws Exception {
    try (Stream<Path> files = Files.list(log)) {
      return files.filter(file -> file.toString().endsWith(".snapshot")).findFirst().orElseThrow();
    }
  }

  /* Replaces the length of all records, which is the last possible one before the first record. */
  private static byte[] withWrongLength(byte[] snapshot) {
    int value = new String(snapshot, StandardCharsets.ISO_8859_1).indexOf(VALUE);
    ByteBuffer changed = ByteBuffer.wrap(snapshot.clone());
    int at = value - Integer.BYTES;
    while (changed.getInt(at) < 8 * 30_000 || changed.getInt(at) > snapshot.length - at) {
      at--;
    }
    return changed.putInt(at, Integer.MAX_VALUE).array();
  }

  /* The value comes after its type, a mark for a new object and its length, in one byte each. */
  private static byte[] withUnknownType(byte[] snapshot) {
    String text = new String(snapshot, StandardCharsets.ISO_8859_1);
    byte[] changed = snapshot.clone();
    changed[text.indexOf(VALUE) - 3] = 127;
    return changed;
  }
}
