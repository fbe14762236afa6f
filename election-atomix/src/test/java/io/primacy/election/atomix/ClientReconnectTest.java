package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client whose voters close each connection, as they do with another cluster. */
@Tag("service")
final class ClientReconnectTest {

  private final RefusingVoters refusing = new RefusingVoters();

  @Test
  @Tag("soak")
  void aClientWithoutASessionConnectsLessThanOnceASecond() throws Exception {
    try (ServerSocket n1 = refusing.start(0);
        ServerSocket n2 = refusing.start(0);
        ServerSocket w = refusing.start(0);
        ElectionBackend client = TestVoters.open("n9", Map.of("members", members(n1, n2, w)))) {
      assertConnectsRarely(client);
    }
  }

  /* VoterClientTest counts the attempts. This shows that the whole client pauses too. */
  @Test
  @SuppressWarnings("try")
  void aClientWhoseLeaseHasEndedEventuallyPausesForTwoSeconds() throws Exception {
    try (TestVoters voters = TestVoters.started("n1");
        ElectionBackend client = TestVoters.open("n9", Map.of("members", voters.members()))) {
      TestVoters.commit(client, "x", 0, "value");
      voters.stop("n1");
      try (ServerSocket n1 = refusing.start(voters.port("n1"))) {
        client.read(TestVoters.key("x"));
        await("it connects").until(() -> refusing.connections() > 0);
        AtomicInteger seen = new AtomicInteger();
        await("two seconds without a connection")
            .during(Duration.ofSeconds(2))
            .until(refusing::connections, now -> seen.getAndSet(now) == now);
      }
    }
  }

  private void assertConnectsRarely(ElectionBackend client) {
    client.read(TestVoters.key("x"));
    await("it connects").until(() -> refusing.connections() > 0);
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(8));
    int before = refusing.connections();
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(10));
    int later = refusing.connections() - before;
    assertThat(later)
        .as(before + " connections, then " + later + " in 10 s")
        .isLessThanOrEqualTo(10);
  }

  private static String members(ServerSocket n1, ServerSocket n2, ServerSocket w) {
    return "n1=127.0.0.1:%d,n2=127.0.0.1:%d,w=127.0.0.1:%d"
        .formatted(n1.getLocalPort(), n2.getLocalPort(), w.getLocalPort());
  }
}
