package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter whose two peers close each connection. */
@Tag("service")
final class VoterReconnectTest {

  private final RefusingVoters refusing = new RefusingVoters();

  @Test
  @Tag("soak")
  void aNewVoterAsksTheOthersOnlyEveryFewSeconds() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      assertConnects(voters, 15);
    }
  }

  /*
   * VoterClientTest counts the client's attempts over a longer time. This adds the rest of the
   * voter, which asks for votes in each failure timeout.
   */
  @Test
  void aVoterWithoutALeaseUsesItsOwnProcessUntilThereIsALeader() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      List.of("n1", "n2", "w").forEach(voters::stop);
      try (ServerSocket n2 = refusing.start(voters.port("n2"));
          ServerSocket w = refusing.start(voters.port("w"));
          ElectionBackend n1 = open(voters)) {
        n1.read(TestVoters.key("x"));
        await("it connects").until(() -> refusing.connections() > 0);
        long begun = System.nanoTime();
        int before = refusing.connections();
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
        double perSecond = (refusing.connections() - before) * 1e9 / (System.nanoTime() - begun);
        assertThat(perSecond).as("connections to " + n2 + " and " + w).isLessThanOrEqualTo(5);
      }
    }
  }

  private void assertConnects(TestVoters voters, int most) throws Exception {
    try (ServerSocket n2 = refusing.start(voters.port("n2"));
        ServerSocket w = refusing.start(voters.port("w"));
        ElectionBackend n1 = open(voters)) {
      n1.read(TestVoters.key("x"));
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(8));
      int before = refusing.connections();
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(10));
      int later = refusing.connections() - before;
      assertThat(before)
          .as(before + " connections to " + n2 + " and " + w + ", then " + later + " in 10 s")
          .isGreaterThan(0);
      assertThat(later)
          .as(before + " connections to " + n2 + " and " + w + ", then " + later + " in 10 s")
          .isLessThanOrEqualTo(most);
    }
  }

  private static ElectionBackend open(TestVoters voters) {
    return TestVoters.open(
        "n1", voters.settings("n1"), Duration.ofMillis(2500), Duration.ofSeconds(10));
  }
}
