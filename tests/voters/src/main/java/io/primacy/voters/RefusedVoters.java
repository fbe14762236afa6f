package io.primacy.voters;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a voter does not start with a wrong directory or address, gives one clear error, and
 * overwrites nothing. The tests of each store inherit them.
 *
 * @param <V> the voters of the store
 */
public abstract class RefusedVoters<V extends LocalVoters<?>> {

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit sets it before each test.
  protected Path directory;

  private final String prefix;
  private final String directorySetting;
  private final List<String> files;

  /**
   * Creates the tests.
   *
   * @param provider the name of the store
   * @param directorySetting the name of the setting for the directory of a voter
   * @param files that a voter reads when it starts, below its directory
   */
  protected RefusedVoters(String provider, String directorySetting, List<String> files) {
    this.prefix = "primacy.election." + provider + ".";
    this.directorySetting = directorySetting;
    this.files = files;
  }

  /** Voters that are not started. */
  protected abstract V voters(String... ids) throws IOException;

  protected abstract ElectionBackend open(String node, Map<String, String> settings);

  @Test
  public void anIdThatIsNotAMemberIsRefused() throws IOException {
    String problem = "n9 is not in " + prefix + "members";
    requireRefusal("n1", settings("id", "n9"), problem, "n1=127.0.0.1");
    requireRefusal("n9", settings("role", "voter"), problem, "role = client");
  }

  @Test
  public void aVoterWithoutADirectoryIsRefused() throws IOException {
    Map<String, String> settings = settings("cluster", "primacy");
    settings.remove(directorySetting);

    requireRefusal("n1", settings, "needs a directory", prefix + directorySetting);
  }

  @Test
  public void twoVotersWithoutAWitnessAreRefused() throws IOException {
    requireRefusal(
        "n1",
        settings("members", "n1=127.0.0.1:1000,n2=127.0.0.1:2000"),
        "the loss of either stops everything",
        "allow-two-voters");
  }

  @Test
  public void aDirectoryInUseIsRefused() throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      voters.start("n1");

      requireRefusal("n1", settings(voters), "another part of this one, uses the directory");
    }
  }

  @Test
  public void anAddressInUseIsRefused() throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      voters.start("n1");
      Map<String, String> settings = settings(voters);
      settings.put(directorySetting, directory.resolve("elsewhere").toString());

      requireRefusal("n1", settings, "If this voter is already running, stop it");
    }
  }

  /* The address is reserved for documentation, and the voter refuses it before it opens a port. */
  @Test
  public void onWindowsAVoterListensOnlyOnLoopback() throws IOException {
    Map<String, String> exposed = settings("bind", "192.0.2.1");
    exposed.put("insecure", "true");
    String system = System.setProperty("os.name", "Windows 11");
    try {
      requireRefusal("n1", exposed, "must not listen at 192.0.2.1 on Windows", "Linux");

      open("n1", settings("bind", "127.0.0.1")).close();
    } finally {
      System.setProperty("os.name", system);
    }
  }

  @Test
  public void anUnwritableDirectoryIsRefused() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    requireRefusal(
        "n1", settings(directorySetting, file.resolve("below").toString()), "cannot be written");
  }

  @Test
  public void aDirectoryOfAnotherClusterOrVoterIsRefused() throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      voters.start("n1");
      voters.stop("n1");
      Map<String, String> other = settings(voters);
      other.put("cluster", "other");
      requireRefusal(
          "n1", other, "contains the log of cluster primacy, id n1", "Nothing was changed");

      requireRefusal("n2", settings(voters), "contains the log of cluster primacy, id n1");

      voters.start("n1");
    }
  }

  @Test
  public void aDirectoryWithoutItsIdentityIsRefused() throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      voters.start("n1");
      voters.stop("n1");
      Files.delete(voters.directory("n1").resolve("identity"));

      requireRefusal("n1", settings(voters), "the file identity is missing");
    }
  }

  @Test
  public void filesTooLargeForMemoryAreRefused() throws IOException {
    try (V voters = written()) {
      for (String name : files) {
        Path file = voters.directory("n1").resolve(name);
        byte[] before = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        try (RandomAccessFile large = new RandomAccessFile(file.toFile(), "rw")) {
          large.setLength(3L << 30); // It uses no space on the disk.
        }

        requireRefusal("n1", settings(voters), file.getFileName() + " has 3221225472 bytes");

        Files.write(file, before);
        if (before.length == 0) {
          Files.delete(file);
        }
      }
      voters.start("n1");
    }
  }

  /** Three voters with a record. The first one is stopped. */
  protected final V written() throws IOException {
    V voters = voters("n1", "n2", "w");
    voters.startAll();
    voters.awaitLeader();
    write(voters);
    LocalVoters.readAtLast(voters.voter("n1"), "x");
    voters.stop("n1");
    return voters;
  }

  protected static void write(LocalVoters<?> voters) {
    long version = 0;
    for (int i = 0; i < 20; i++) {
      version = LocalVoters.commit(voters.voter("n1"), "x", version, "value ".repeat(20) + i);
    }
  }

  /** Changes one byte of a file, and returns its new content. */
  protected static byte[] damage(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 0x55;
    Files.write(file, bytes);
    return bytes;
  }

  private Map<String, String> settings(V voters) {
    return voters.settings("n1", directorySetting);
  }

  /** The settings of a voter that never ran. One of them is added or replaced. */
  protected final Map<String, String> settings(String name, String value) throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      Map<String, String> settings = new HashMap<>();
      settings.put("members", voters.members());
      settings.put(directorySetting, directory.resolve("n1").toString());
      settings.put(name, value);
      return settings;
    }
  }

  protected final void requireRefusal(String node, Map<String, String> settings, String... parts) {
    BackendException refused =
        assertThrows(BackendException.class, () -> open(node, settings).close());
    String message = String.valueOf(refused.getMessage());
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
  }
}
