package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.FailingVoters;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters as processes that are killed and frozen. */
@Tag("soak")
final class ProcessesTest extends FailingVoters {

  @Override
  protected ProcessVoters voters() throws IOException {
    return new ProcessVoters();
  }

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
}
