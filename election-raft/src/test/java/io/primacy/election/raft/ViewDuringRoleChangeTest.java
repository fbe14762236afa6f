package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One thread delivers a view while another makes the voter a leader or a follower. */
final class ViewDuringRoleChangeTest {

  private final Address b = LoneVoter.address("b");
  private final Address joiner = LoneVoter.address("c");
  private LoneVoter voter;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    voter = new LoneVoter(directory, "a", "b", "c");
  }

  @AfterEach
  void stop() {
    voter.close();
  }

  /* Otherwise the joiner never serves, once it has missed a single broadcast. */
  @Test
  void aVoterThatJoinsWhileTheLeaderTakesOfficeIsSentWhatItLacks() throws Exception {
    Thread join = new Thread(() -> voter.raft.handleView(View.create(b, 2, b, voter.self, joiner)));
    voter.raft.handleView(new InterleavingView(join, 1, b, voter.self));

    voter.raft.setLeaderAndTerm(voter.self, 1);
    assertThat(join.getState()).isNotEqualTo(Thread.State.NEW);
    join.join();

    byte[] command = Logs.barrier(1);
    voter.raft.setAsync(command, 0, command.length);
    voter.raft.flushCommitTable();
    assertThat(voter.sent(AppendEntriesRequest.class))
        .extracting(Message::getDest)
        .contains(b, joiner);
  }

  /* An exception would keep the view from the channel, which tells who is connected. */
  @Test
  void aLeaderThatStepsDownMeanwhileStillAcceptsTheView() throws Exception {
    voter.raft.handleView(View.create(b, 1, b, voter.self));
    voter.raft.setLeaderAndTerm(voter.self, 1);
    Thread stepDown = new Thread(() -> voter.raft.currentTerm(2));

    assertThatNoException()
        .isThrownBy(
            () -> voter.raft.handleView(new InterleavingView(stepDown, 2, b, voter.self, joiner)));

    stepDown.join();
    assertThat(voter.raft.isLeader()).isFalse();
  }

  /** When its members are first read, this view lets another thread run as far as it can. */
  private static final class InterleavingView extends View {

    private final Thread other;
    private final AtomicBoolean hasBeenRead = new AtomicBoolean();

    InterleavingView(Thread other, long id, Address... members) {
      super(members[0], id, List.of(members));
      this.other = other;
    }

    @Override
    public List<Address> getMembers() {
      if (!hasBeenRead.getAndSet(true)) {
        other.start();
        await().until(() -> other.getState() == Thread.State.BLOCKED || !other.isAlive());
      }
      return super.getMembers();
    }
  }
}
