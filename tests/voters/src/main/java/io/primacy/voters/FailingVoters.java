package io.primacy.voters;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests with voter processes that are killed, and their helpers. Each store inherits them. */
public abstract class FailingVoters {

  /** Starts three voters. */
  protected abstract VoterProcesses voters() throws IOException;

  @Test
  @Tag("soak")
  public void writesAreUnknownAndReadsFailUntilAMajorityReturns() throws Exception {
    try (VoterProcesses voters = voters();
        ElectionBackend client = voters.client()) {
      String leader = voters.awaitLeader();
      long first = commit(client, 0, "first");
      List<String> others = voters.ids().stream().filter(id -> !id.equals(leader)).toList();
      others.forEach(voters::kill);

      assertInstanceOf(
          WriteOutcome.Unknown.class, LocalVoters.write(client, "x", first, "unknown"));
      await("reads end").until(() -> fails(client));
      voters.kill(leader);
      voters.ids().forEach(voters::start);

      await("the record").until(() -> version(client) >= first);
      long second = commit(client, version(client), "second");
      assertTrue(second > first, second + " after " + first);
    }
  }

  private static boolean fails(ElectionBackend client) {
    try {
      LocalVoters.read(client, "x");
      return false;
    } catch (CompletionException _) {
      return true;
    }
  }

  protected static long version(ElectionBackend client) {
    try {
      return LocalVoters.read(client, "x").map(StoredRecord::version).orElse(0L);
    } catch (CompletionException _) {
      return 0;
    }
  }

  protected static long commit(ElectionBackend client, long expected, String value) {
    return LocalVoters.commit(client, "x", expected, value);
  }
}
