package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.PendingWrites.Barriers;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Barriers must not keep slow voters so busy that no write is answered in time. */
final class BarriersTest {

  private final EventLoop loop = Environment.system().newLoop("barriers");
  private final Barriers barriers = new Barriers(1, command -> {}, loop);

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void unansweredBarriersAreRepeatedLessOften() {
    assertThat(sentIn(3)).isEqualTo(3);
    assertThat(sentIn(40)).isEqualTo(10);
  }

  @Test
  void anAnswerOrANewLeaderEndsTheBackoff() {
    sentIn(20);
    barriers.markSettled(barriers.lastSent());
    assertThat(sentIn(3)).isEqualTo(3);

    barriers.onNewLeader();
    assertThat(sentIn(3)).isEqualTo(3);
  }

  @Test
  void onlyABarrierThatIsSentAfterALeaderChangeWentThroughTheNewLeader() {
    VirtualTime clock = VirtualTime.seeded(1);
    Barriers sender = new Barriers(1, command -> {}, clock.newLoop("sending"));
    sender.send();
    clock.advance(Duration.ofMillis(5));

    sender.onNewLeader();

    assertThat(sender.wasSentToCurrentLeader(1)).isFalse();
    assertThat(sender.wasSentToCurrentLeader(2)).isTrue();
  }

  private long sentIn(int rounds) {
    long before = barriers.lastSent();
    for (int round = 0; round < rounds; round++) {
      barriers.repeat();
      CompletableFuture.runAsync(() -> {}, loop).join();
    }
    return barriers.lastSent() - before;
  }
}
