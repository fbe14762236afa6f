package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.protocols.DROP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the voters' leader stops, nobody waits for a timeout. The tests disable those timeouts. */
@Tag("service")
final class CleanStopTest {

  private static final Duration SILENCE = Duration.ofSeconds(4);
  private static final Duration NEVER = Duration.ofHours(1);

  /** The coordinator closes the connection right after it has queued its response. */
  @Test
  void aVoterLeavesAlthoughTheResponseIsLost() throws Exception {
    try (TestVoters voters = start(Environment.system())) {
      String leader = voters.awaitLeader();
      JChannel channel = voters.channel(leader);
      GMS gms = channel.getProtocolStack().findProtocol(GMS.class);
      gms.setLeaveTimeout(NEVER.toMillis());
      Predicate<Message> isResponse =
          message ->
              message.getHeader(gms.getId()) instanceof GMS.GmsHeader header
                  && header.getType() == GMS.GmsHeader.LEAVE_RSP;
      insertBelow(GMS.class, channel, new DROP().addUpFilter(isResponse));

      voters.stop(leader);

      await("the voter has left").until(channel::isClosed);
    }
  }

  /** The coordinator knows the result first, so its barrier can reach a leader that does not. */
  @Test
  void aFollowerServesAlthoughItsFirstBarrierIsLost() throws Exception {
    SlowTimers timers = new SlowTimers();
    try (TestVoters voters = start(timers)) {
      String leader = voters.awaitLeader();
      List<String> others = voters.ids().stream().filter(id -> !id.equals(leader)).toList();
      timers.disabled = true;
      AtomicBoolean lost = new AtomicBoolean();
      for (String id : others) {
        SafeRaft raft = voters.raft(id);
        long term = raft.currentTerm();
        Predicate<Message> isFirstCommand =
            message ->
                raft.currentTerm() > term && message.getNumHeaders() == 0 && !lost.getAndSet(true);
        insertBelow(SafeRaft.class, voters.channel(id), new DROP().addDownFilter(isFirstCommand));
      }

      voters.stop(leader);

      await("a barrier is lost").untilTrue(lost);
      assertThat(voters.awaitLeader()).isIn(others);
    }
  }

  private static TestVoters start(Environment environment) throws Exception {
    TestVoters voters =
        TestVoters.of("a", "b", "c").with("failure-timeout", SILENCE.toSeconds() + "s");
    voters.ids().forEach(id -> voters.startIn(environment, id));
    return voters;
  }

  private static void insertBelow(Class<? extends Protocol> above, JChannel channel, DROP drop)
      throws Exception {
    channel.getProtocolStack().insertProtocol(drop, ProtocolStack.Position.BELOW, above);
  }

  /** Can disable the timers of half a failure timeout or more, even if they are already set. */
  private static final class SlowTimers implements Environment {

    private final Environment system = Environment.system();
    private volatile boolean disabled;

    @Override
    public EventLoop newLoop(String name) {
      EventLoop loop = system.newLoop(name);
      return new EventLoop() {
        @Override
        public Registration schedule(Duration delay, Runnable task) {
          return loop.schedule(
              delay,
              () -> {
                if (!disabled || delay.compareTo(SILENCE.dividedBy(2)) < 0) {
                  task.run();
                }
              });
        }

        @Override
        public void execute(Runnable task) {
          loop.execute(task);
        }

        @Override
        public void close() {
          loop.close();
        }
      };
    }

    @Override
    public TimeSource time() {
      return system.time();
    }

    @Override
    public Executor newCallbacks(String name) {
      return system.newCallbacks(name);
    }

    @Override
    public long nonce() {
      return system.nonce();
    }
  }
}
