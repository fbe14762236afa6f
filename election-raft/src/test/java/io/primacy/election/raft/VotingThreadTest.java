package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Field;
import java.nio.file.Path;
import org.jgroups.protocols.raft.election.BaseElection;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.Runner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter must coordinate an election while its process is out of threads. */
final class VotingThreadTest {

  @Test
  void theElectionBeginsOnceThreadsAreAvailableAgain(@TempDir Path directory) throws Exception {
    Admission.load(directory).admit();
    try (LoneVoter a = new LoneVoter(directory, "a", "b", "c")) {
      Field field = BaseElection.class.getDeclaredField("voting_thread");
      field.setAccessible(true);
      Runner runner = (Runner) field.get(a.election);
      Field factory = Runner.class.getDeclaredField("factory");
      factory.setAccessible(true);
      a.see(1, a.self, LoneVoter.address("b"), LoneVoter.address("c"));
      factory.set(runner, new NoThreads());

      Throwable escaped = catchThrowable(a.election::startVotingThread);

      assertThat(a.election.isVotingThreadRunning()).isFalse();
      assertThat(escaped).isNull();
      assertThat(Thread.interrupted()).isFalse();
      factory.set(runner, null);
      a.election.startVotingThread();
      await("a request for votes").until(() -> !a.sent(VoteRequest.class).isEmpty());
    }
  }

  /** Fails in {@code start}, as a real limit does. {@code ThreadShortage} fails too early. */
  private static final class NoThreads extends DefaultThreadFactory {

    NoThreads() {
      super("none", true);
    }

    @Override
    public Thread newThread(Runnable task, String name) {
      return new Thread(task, name) {
        @Override
        public synchronized void start() {
          throw new OutOfMemoryError("unable to create native thread, says a test");
        }
      };
    }
  }
}
