package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.storage.system.Configuration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader misses an election, and learns of the next term from a request other than an append. If
 * it went on leading, its entries would pass for those of its successor.
 */
@Tag("service")
final class DeposedLeaderTest {

  @Test
  void theLeaderStepsDownOnAConfigurationOfALaterTerm() throws Exception {
    requireStepDown(raft -> {
      Configuration known = raft.getCluster().getConfiguration();
      return raft.getRaftRole()
          .onConfigure(
              new ConfigureRequest(
                  raft.getTerm() + 1, "n2", known.index(), known.time(), known.members()));
    });
  }

  @Test
  void theLeaderStepsDownOnASnapshotOfALaterTerm() throws Exception {
    requireStepDown(raft ->
        raft.getRaftRole()
            .onInstall(
                new InstallRequest(
                    raft.getTerm() + 1, MemberId.from("n2"), 1000, 1, 1, 0, new byte[1], false)));
  }

  private static void requireStepDown(Function<RaftContext, CompletableFuture<?>> request)
      throws Exception {
    try (TestVoters voters = TestVoters.started("n1")) {
      RaftContext raft = voters.raft(voters.awaitLeader());

      CompletableFuture<Role> role =
          CompletableFuture.completedFuture(raft)
              .thenComposeAsync(
                  leader -> request.apply(leader).thenApply(answer -> leader.getRole()),
                  raft.getThreadContext());

      assertThat(role.get(2, TimeUnit.MINUTES)).isEqualTo(Role.FOLLOWER);
    }
  }
}
