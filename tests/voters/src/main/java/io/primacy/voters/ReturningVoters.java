package io.primacy.voters;

import static io.primacy.testing.Await.await;
import static io.primacy.voters.LocalVoters.commit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a voter that returns with its log after the cluster was founded again without it. The tests
 * of each store inherit them.
 *
 * @param <V> the voters of the store
 */
public abstract class ReturningVoters<V extends LocalVoters<?>> {

  /** Voters that are not started. */
  protected abstract V voters(String... ids) throws IOException;

  /** Has a running voter replace its log by a snapshot. */
  protected abstract void compactLog(V voters, String id);

  @Test
  public void aShorterLogOfAnEarlierClusterIsRefusedAndKept() throws IOException {
    returnAfterAFounding(3, 30, false);
  }

  @Test
  @Tag("soak")
  public void aLongerLogOfAnEarlierClusterIsRefusedAndKept() throws IOException {
    returnAfterAFounding(30, 3, false);
  }

  @Test
  @Tag("soak")
  public void aSnapshotOfAnEarlierClusterIsRefusedAndKept() throws IOException {
    returnAfterAFounding(30, 3, true);
  }

  private void returnAfterAFounding(int oldWrites, int newWrites, boolean snapshot)
      throws IOException {
    try (V voters = voters("n1", "n2", "w");
        LogCapture log = LocalVoters.captureLog()) {
      long oldVersion = found(voters, oldWrites);
      if (snapshot) {
        compactLog(voters, "n1");
      }
      for (String id : voters.ids()) {
        voters.stop(id);
        Files.move(voters.directory(id), aside(voters, id));
      }
      long newVersion = found(voters, newWrites);

      putBack(voters, "n1");
      voters.start("n1");

      await("n1 explains itself, or serves")
          .ignoreExceptionsInstanceOf(CompletionException.class)
          .until(() ->
              log.contains("another cluster")
                  || LocalVoters.read(voters.voter("n1"), "x").isPresent());
      assertThrows(CompletionException.class, () -> LocalVoters.read(voters.voter("n1"), "x"));
      assertInstanceOf(
          WriteOutcome.Unknown.class, LocalVoters.write(voters.voter("n1"), "x", oldVersion, "n1"));
      newVersion = commit(voters.voter("n2"), "x", newVersion, "the others go on");

      voters.stop("w");
      assertInstanceOf(
          WriteOutcome.Unknown.class,
          LocalVoters.write(voters.voter("n2"), "x", newVersion, "n1 completes no majority"));

      putBack(voters, "n2");
      putBack(voters, "w");
      List.of("n2", "w").forEach(voters::start);
      voters.stop("n1");
      assertEquals(oldVersion, LocalVoters.readAtLast(voters.start("n1"), "x").version());
    }
  }

  @Test
  public void theFirstAnswerOfAVoterThatWasAwayIsUpToDate() throws IOException {
    try (V voters = voters("n1", "n2", "w")) {
      long version = found(voters, 1);
      voters.stop("w");
      for (int i = 0; i < 100; i++) {
        version = commit(voters.voter("n1"), "x", version, "without w " + i);
      }

      assertEquals(version, LocalVoters.readAtLast(voters.start("w"), "x").version());
    }
  }

  /** Starts all voters, writes the record x several times, and returns its version. */
  protected final long found(V voters, int writes) {
    voters.startAll();
    voters.awaitLeader();
    long version = 0;
    for (int i = 0; i < writes; i++) {
      version = commit(voters.voter("n1"), "x", version, i + " of " + writes);
    }
    return version;
  }

  /** A place for a voter's directory while the voter uses another one. */
  protected final Path aside(V voters, String id) {
    return voters.directory(id + ".aside");
  }

  /** Stops a voter, and replaces its directory by the one that was put {@link #aside}. */
  protected final void putBack(V voters, String id) throws IOException {
    voters.stop(id);
    LocalVoters.delete(voters.directory(id));
    Files.move(aside(voters, id), voters.directory(id));
  }
}
