package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import org.jgroups.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The machine of the witness was replaced, and somebody switches the old one on again. */
@Tag("soak")
@NeedsLinux("uses loopback addresses other than 127.0.0.1")
final class ReplacedVoterTest {

  /** Long enough for several attempts to join or merge. */
  private static final Duration WATCHED = Duration.ofSeconds(15);

  private static final String DISPLACED = "leads to another process";

  @Test
  void theOldVoterIsRefusedAtItsOwnAddress() throws Exception {
    requireHarmless("127.0.0.3", false);
  }

  @Test
  void theOldVoterIsRefusedIfItsNetworkComesUpLate() throws Exception {
    requireHarmless("127.0.0.3", true);
  }

  /* With bind, a voter advertises whatever its name resolves to. */
  @Test
  void theOldVoterIsRefusedIfItAdvertisesTheAddressOfItsSuccessor() throws Exception {
    requireHarmless("127.0.0.1", false);
  }

  @Test
  void theOldVoterNeverConnectsWhileItsSuccessorRunsOrRestartsAtItsAddress() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("failure-timeout", "2s")) {
      Map<String, String> old = retireTheWitness(voters, "127.0.0.1");
      voters.start("w");
      voters.awaitLeader();
      try (RaftBackend replaced = (RaftBackend) TestVoters.open("w", old)) {
        Voter voter = (Voter) replaced.store();
        await()
            .failFast("it has connected", () -> voter.group().channel() != null)
            .untilAsserted(() -> assertThat(voter.whyNotServing()).contains(DISPLACED, "for good"));

        voters.stop("w");
        await()
            .failFast("it has used the restart", () -> voter.group().channel() != null)
            .during(Duration.ofSeconds(3))
            .until(() -> voter.whyNotServing().contains(DISPLACED));
        voters.start("w");
        voters.awaitLeader();
      }
    }
  }

  @Test
  void theOldVoterDisconnectsWhenItsSuccessorAppearsAtItsAddress() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("failure-timeout", "2s");
        RaftBackend replaced =
            (RaftBackend) TestVoters.open("w", retireTheWitness(voters, "127.0.0.1"))) {
      Voter voter = (Voter) replaced.store();
      await().until(voter::isOpen);
      TestVoters.isolate(voter.group().channel());

      voters.start("w");

      await().untilAsserted(() -> assertThat(voter.whyNotServing()).contains(DISPLACED));
      assertThat(voter.group().channel()).isNull();
      voters.awaitLeader();
    }
  }

  /* Founds the cluster and stops the witness. Returns the settings of its old machine. */
  private static Map<String, String> retireTheWitness(TestVoters voters, String advertised)
      throws IOException {
    voters.startAll();
    voters.awaitLeader();
    voters.stop("w");
    Map<String, String> old = voters.settings("w");
    old.put("log-dir", Files.move(voters.directory("w"), voters.directory("old")).toString());
    old.put("members", voters.members().replace("w=127.0.0.1", "w=" + advertised));
    old.put("bind", "127.0.0.3");
    return old;
  }

  private static void requireHarmless(String advertised, boolean late) throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("failure-timeout", "2s")) {
      Map<String, String> old = retireTheWitness(voters, advertised);
      if (!late) {
        voters.start("w");
        voters.awaitLeader();
      }
      Address successor = late ? null : voters.channel("w").getAddress();
      try (RaftBackend replaced = (RaftBackend) TestVoters.open("w", old)) {
        if (late) {
          successor = startSuccessorDuringAPartition(voters, (Voter) replaced.store());
        }
        long term = voters.raft("n1").currentTerm();

        long version = 0;
        for (long end = System.nanoTime() + WATCHED.toNanos(); end - System.nanoTime() > 0; ) {
          version = TestVoters.commit(voters.voter("w"), "x", version, "after " + version);
          assertThat(TestVoters.isOpen(replaced)).as("the replaced voter serves").isFalse();
          Thread.sleep(50);
        }

        assertThat(voters.channel("n1").getView().getMembers()).contains(successor).hasSize(3);
        assertThat(voters.raft("n1").currentTerm()).as("no election").isEqualTo(term);
      }
    }
  }

  private static Address startSuccessorDuringAPartition(TestVoters voters, Voter replaced) {
    await().until(replaced::isOpen);
    TestVoters.isolate(replaced.group().channel());
    await().until(() -> replaced.group().connected().size() == 1 && !replaced.isOpen());
    voters.start("w");
    voters.awaitLeader();
    replaced.group().channel().getProtocolStack().removeProtocol("DISCARD");
    return voters.channel("w").getAddress();
  }
}
