package io.primacy.election.atomix;

import io.atomix.protocols.raft.impl.RaftContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.testing.Processes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A voter that ends with the process that started it, and says who leads when that changes. */
final class VoterProcess {

  private VoterProcess() {}

  /** Arguments: id, members, data directory, and a lease in milliseconds. */
  public static void main(String[] args) throws Exception {
    Processes.haltWithParent(0);
    ElectionBackend backend =
        TestVoters.open(
            args[0],
            Map.of("members", args[1], "data-dir", args[2], "insecure", "true"),
            TestVoters.LEASE,
            Duration.ofMillis(Long.parseLong(args[3])));
    AtomixVoter voter = ((AtomixBackend) backend).voter();
    String said = "";
    while (!Thread.interrupted()) {
      String state = state(voter);
      if (!state.equals(said)) {
        System.out.println(state);
        said = state;
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  private static String state(AtomixVoter voter) {
    if (voter.describeVoters().contains("cannot serve")) {
      return voter.describeVoters();
    }
    RaftContext raft = voter.raft();
    if (raft.isLeader()) {
      return "leads";
    }
    return raft.getState() == RaftContext.State.READY && raft.getLeader() != null
        ? "follows"
        : "waits";
  }
}
