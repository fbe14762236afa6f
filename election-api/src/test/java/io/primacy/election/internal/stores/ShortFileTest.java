package io.primacy.election.internal.stores;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShortFileTest {

  @TempDir Path directory;

  @Test
  void aFileIsReadCompletelyOrNotAtAll() throws IOException {
    Path file = Files.write(directory.resolve("keys"), new byte[] {1, 2, 3});

    assertArrayEquals(new byte[] {1, 2, 3}, ShortFile.read(file, 3));
    IOException refused = assertThrows(IOException.class, () -> ShortFile.read(file, 2));
    assertEquals(
        file + " has 3 bytes; at most 2 are read. Check that this is the right file",
        refused.getMessage());
  }

  @Test
  @NeedsLinux("/dev/zero")
  void aDeviceWithoutAnEndIsNotReadForEver() {
    assertThrows(IOException.class, () -> ShortFile.read(Path.of("/dev/zero"), 100));
  }
}
