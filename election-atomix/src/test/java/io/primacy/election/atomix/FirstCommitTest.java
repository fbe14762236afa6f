package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first entry of the first leader reaches the disks after its request has timed out. */
@Tag("service")
final class FirstCommitTest {

  @Test
  void theVotersServeOnceTheirDisksRespond() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("failure-timeout", "1s")) {
      try (SlowDisk disks = new SlowDisk()) {
        voters.ids().forEach(id -> disks.delay(voters.start(id)));
        await("a leader")
            .until(() -> voters.ids().stream().anyMatch(id -> voters.raft(id).isLeader()));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1500));
      }

      assertThat(TestVoters.commit(voters.voter("n1"), "a", 0, "one")).isPositive();
    }
  }
}
