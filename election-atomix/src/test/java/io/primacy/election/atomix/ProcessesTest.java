package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters as processes that are killed and frozen. */
@Tag("soak")
final class ProcessesTest {

  @Test
  void workContinuesWhenTheLeaderIsKilledAndItReturnsWithAllRecords() throws Exception {
    try (ProcessVoters voters = new ProcessVoters();
        ElectionBackend client = voters.client()) {
      String killed = voters.awaitLeader();
      long first = commit(client, 0, "first");
      voters.kill(killed);

      long second = commit(client, first, "second");
      voters.start(killed);

      voters.awaitServing(killed);
      voters.kill(voters.awaitLeader());
      assertThat(commit(client, second, "third")).isGreaterThan(second);
    }
  }

  @Test
  void workContinuesWhileTheLeaderIsSuspendedAndItCatchesUp() throws Exception {
    try (ProcessVoters voters = new ProcessVoters();
        ElectionBackend client = voters.client()) {
      String frozen = voters.awaitLeader();
      long first = commit(client, 0, "first");
      voters.signal(frozen, "STOP");

      long second = commit(client, first, "second");
      voters.signal(frozen, "CONT");

      voters.awaitServing(frozen);
      voters.kill(voters.awaitLeader(frozen));
      assertThat(commit(client, second, "third")).isGreaterThan(second);
    }
  }

  @Test
  void withoutAMajorityNothingIsKnownAndNothingBlocksAndAllComesBack() throws Exception {
    try (ProcessVoters voters = new ProcessVoters();
        ElectionBackend client = voters.client()) {
      String leader = voters.awaitLeader();
      long first = commit(client, 0, "first");
      List<String> others = voters.ids().stream().filter(id -> !id.equals(leader)).toList();
      others.forEach(voters::kill);

      assertInstanceOf(WriteOutcome.Unknown.class, TestVoters.write(client, "x", first, "unknown"));
      await("reads end").until(() -> fails(client));
      voters.kill(leader);
      voters.ids().forEach(voters::start);

      await("the record").until(() -> version(client) >= first);
      assertThat(commit(client, version(client), "second")).isGreaterThan(first);
    }
  }

  private static boolean fails(ElectionBackend client) {
    try {
      TestVoters.read(client, "x");
      return false;
    } catch (CompletionException e) {
      return true;
    }
  }

  private static long version(ElectionBackend client) {
    try {
      return TestVoters.read(client, "x").map(StoredRecord::version).orElse(0L);
    } catch (CompletionException e) {
      return 0;
    }
  }

  private static long commit(ElectionBackend client, long expected, String value) {
    return TestVoters.commit(client, "x", expected, value);
  }
}
