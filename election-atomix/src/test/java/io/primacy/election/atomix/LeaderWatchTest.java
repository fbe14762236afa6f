package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Voters must notice a lost leader without their timeout, which is too long to expire in these
 * tests.
 */
@Tag("service")
final class LeaderWatchTest {

  /* Voters try one after the other, a quarter of it apart, until one with the whole log tries. */
  private static final Duration SILENCE = Duration.ofMinutes(3);

  @Test
  void theOthersElectOneOfThemWhenTheLeaderIsGone() throws Exception {
    try (TestVoters voters = startVoters()) {
      String gone = beDeafToSilence(voters);
      long version = TestVoters.commit(voters.voter(gone), "x", 0, "first");

      end(voters, gone);

      String next = voters.awaitLeader();
      assertThat(begun(voters)).isGreaterThan(0);
      assertThat(TestVoters.commit(voters.voter(next), "x", version, "second"))
          .isGreaterThan(version);
    }
  }

  @Test
  void theOthersElectOneOfThemWhenNoThreadCanBeCreatedAtFirst() throws Exception {
    try (TestVoters voters = startVoters()) {
      String gone = beDeafToSilence(voters);
      AtomicInteger refused = new AtomicInteger();
      voters
          .ids()
          .forEach(
              id -> voters.voter(id).voter().leaderWatch().createThreadsWith(refusing(refused)));

      end(voters, gone);

      voters.awaitLeader();
      assertThat(refused.get()).as(refused::toString).isGreaterThanOrEqualTo(2);
    }
  }

  /* Twice in all. */
  private static ThreadFactory refusing(AtomicInteger refused) {
    return task ->
        new Thread(task) {
          @Override
          public synchronized void start() {
            if (refused.getAndIncrement() < 2) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            super.start();
          }
        };
  }

  @Test
  void aBrokenConnectionIsReopenedWithoutAnElection() throws Exception {
    try (TestVoters voters = startVoters()) {
      String leader = beDeafToSilence(voters);
      long term = voters.raft(leader).getTerm();
      for (String id : voters.ids()) {
        breakConnections(voters.voter(id));
      }

      TimeUnit.MILLISECONDS.sleep(500);

      assertEquals(0, begun(voters));
      assertEquals(leader, voters.awaitLeader());
      assertEquals(term, voters.raft(leader).getTerm());
      end(voters, leader);
      voters.awaitLeader();
    }
  }

  @Test
  void theOtherVotersElectALeaderWhenTheLeaderEndsBeforeItAnswers() throws Exception {
    try (TestVoters voters = startVoters()) {
      String leader = beDeafToSilence(voters);
      for (String id : voters.ids()) {
        breakConnections(voters.voter(id));
      }

      end(voters, leader);

      voters.awaitLeader();
    }
  }

  /*
   * The configured failure timeout also limits each request for a vote. These voters get only one
   * attempt at an election, so it must not time out on a busy machine.
   */
  private static TestVoters startVoters() throws IOException {
    TestVoters voters = TestVoters.of("a", "b", "w").with("failure-timeout", "2s");
    voters.startAll();
    return voters;
  }

  /* From the next heartbeat on. */
  private static String beDeafToSilence(TestVoters voters) throws Exception {
    String leader = voters.awaitLeader();
    Duration heartbeats = voters.raft(leader).getElectionTimeout();
    voters.ids().forEach(id -> voters.raft(id).setElectionTimeout(SILENCE));
    await("all keep an eye on " + leader)
        .until(() ->
            voters.ids().stream()
                .filter(id -> !id.equals(leader))
                .allMatch(id -> voters.voter(id).voter().leaderWatch().isLongPollOpen()));
    TimeUnit.MILLISECONDS.sleep(heartbeats.toMillis());
    assertEquals(leader, voters.awaitLeader());
    // A voter that was asked for its vote in the meantime would leave the next election to others.
    voters
        .ids()
        .forEach(id ->
            voters
                .voter(id)
                .voter()
                .leaderWatch()
                .stagger()
                .holdBack(System.nanoTime(), Duration.ZERO));
    return leader;
  }

  /* Without the last entry of an orderly end, which one of the others often lacks. */
  private static void end(TestVoters voters, String id) throws Exception {
    ((Network) read(AtomixBackend.class, "network", voters.voter(id))).close();
    voters.stop(id);
  }

  private static int begun(TestVoters voters) {
    return voters.ids().stream()
        .filter(voters::isStarted)
        .mapToInt(id -> voters.voter(id).voter().leaderWatch().electionsStarted())
        .sum();
  }

  /* Those that this voter has made. */
  private static void breakConnections(AtomixBackend voter) throws Exception {
    Object network = read(AtomixBackend.class, "network", voter);
    Object connections = read(Network.class, "connections", network);
    Map<?, ?> routes = (Map<?, ?>) read(NettyTransport.class, "routes", connections);
    for (Object connection : List.copyOf(routes.values())) {
      Object made = ((CompletableFuture<?>) connection).get(10, TimeUnit.SECONDS);
      ((Channel) read(made.getClass(), "channel", made)).close().sync();
    }
  }

  private static Object read(Class<?> of, String name, Object from) throws Exception {
    Field field = of.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(from);
  }
}
