package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.voters.StartingVoters;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jgroups.Message;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class StartingVotersTest extends StartingVoters<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected long term(TestVoters voters, String id) {
    return voters.raft(id).currentTerm();
  }

  @Test
  void aWriteThatAJoiningVoterCouldNotSendWaitsForNoTimer() throws IOException {
    try (TestVoters voters = voters("n1", "n2", "w").with("failure-timeout", "5m")) {
      voters.startAll();
      String follower = voters.awaitLeader().equals("w") ? "n1" : "w";
      voters.stop(follower);
      ConnectingChannel channel = new ConnectingChannel();
      RaftBackend joining =
          voters.startWith(
              follower, stack -> Stream.concat(stack.stream(), Stream.of(channel)).toList());
      await("it knows the leader").until(() -> channel.refused.get() > 1);

      CompletableFuture<WriteResult> write =
          joining
              .store()
              .write(
                  new RequestId(1, 1), "test/tests/a", 0, new byte[ConnectingChannel.WRITE_BYTES]);

      await("the write is applied").until(write::isDone);
      assertThat(write.join().changed()).isTrue();
    }
  }

  /** Refuses all commands, up to and including the first write. */
  private static final class ConnectingChannel extends Protocol {

    static final int WRITE_BYTES = 1000; // Barriers are shorter.

    final AtomicInteger refused = new AtomicInteger();
    private volatile boolean isConnected;

    @Override
    public Object down(Message message) {
      if (isConnected) {
        return super.down(message);
      }
      isConnected = message.getLength() >= WRITE_BYTES;
      refused.incrementAndGet();
      throw new IllegalStateException("channel is not connected");
    }
  }
}
