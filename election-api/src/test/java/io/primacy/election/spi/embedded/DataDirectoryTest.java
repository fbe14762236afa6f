package io.primacy.election.spi.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.testing.LogCapture;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Syncs;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryTest {

  private static final List<String> FILES = List.of("lock", "identity", "term");

  @TempDir Path path;

  @Test
  void onlyTheOwnerCanReadTheLogInADirectoryThatOthersUseToo() throws Exception {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xrwx"));

    openWithLog();

    assertEquals("rwx------", permissions(path.resolve("log")));
    assertEquals("rwxr-xrwx", permissions(path));
  }

  @Test
  void onlyAVoterOnWindowsWarnsThatItIsForDevelopment() throws Exception {
    String system = System.getProperty("os.name");
    try (LogCapture log = LogCapture.of(Level.ALL, DataDirectory.class)) {
      openWithLog();
      assertThat(log.messages()).isEmpty();

      System.setProperty("os.name", "Windows 11");
      openWithLog();
      DataDirectory.replace(path, "term", new byte[] {1});

      assertThat(log.messagesAllAt(Level.WARNING))
          .singleElement()
          .asString()
          .contains("for development only", path.toString());
    } finally {
      System.setProperty("os.name", system);
    }
  }

  @Test
  void aLogThatOthersCanReadIsCorrected() throws Exception {
    openWithLog();
    Files.setPosixFilePermissions(
        path.resolve("log"), PosixFilePermissions.fromString("rwxr-xr-x"));

    openWithLog();

    assertEquals("rwx------", permissions(path.resolve("log")));
  }

  @Test
  void aDirectoryIsCreatedForItsOwnerOnly() throws Exception {
    Path created = path.resolve("lib").resolve("primacy");

    openWithLog(created);

    assertEquals("rwx------", permissions(created));
    assertEquals("rwx------", permissions(created.getParent()));
  }

  @Test
  void onlyTheOwnerCanReadTheFilesInADirectoryThatOthersUseToo() throws Exception {
    openWithLog();
    for (String name : FILES) {
      assertEquals("rw-------", permissions(path.resolve(name)), name);
      Files.setPosixFilePermissions( // As after a restore.
          path.resolve(name), PosixFilePermissions.fromString("rw-r--r--"));
    }

    openWithLog();

    for (String name : FILES) {
      assertEquals("rw-------", permissions(path.resolve(name)), name);
    }
  }

  @Test
  @NeedsLinux("/dev/null accepts every write, but no sync")
  void theContentOfAReplacedFileIsSynced() {
    assertThatThrownBy(() -> DataDirectory.writeAndSync(Path.of("/dev/null"), new byte[1]))
        .isInstanceOf(SyncFailedException.class);
  }

  @Test
  @Tag("slow")
  void theDirectoryOfAReplacedFileIsSynced() throws Exception {
    assertThat(Syncs.during(() -> DataDirectory.replace(path, "term", new byte[1]))).contains(path);
  }

  private void openWithLog() throws Exception {
    openWithLog(path);
  }

  private static void openWithLog(Path path) throws Exception {
    DataDirectory.Owner owner = new DataDirectory.Owner("raft", "log-dir", "primacy", "n1", "n1");
    try (DataDirectory directory = DataDirectory.open(path, owner, List.of("term"))) {
      Files.createDirectories(directory.log());
      directory.restrictLog();
    }
  }

  private static String permissions(Path directory) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }
}
