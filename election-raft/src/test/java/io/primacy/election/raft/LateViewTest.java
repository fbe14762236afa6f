package io.primacy.election.raft;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A view arrives after its successor, because the thread that delivers it was delayed. */
@Tag("service")
final class LateViewTest {

  @Test
  void theLeaderKeepsCandidatesThatArriveLater() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      String leader = voters.awaitLeader();
      String last = voters.ids().stream().filter(id -> !id.equals(leader)).findAny().orElseThrow();
      TestVoters.commit(voters.voter(last), "before", 0, "the voters have started");

      deliver(voters.channel(leader), viewBefore(voters, leader, last));

      TestVoters.commitAtOnce(
          voters.voter(last), "x", 0, "the leader tells it when it is committed");
    }
  }

  private static View viewBefore(TestVoters voters, String leader, String without) {
    View now = voters.channel(leader).getView();
    Address absent = voters.channel(without).getAddress();
    List<Address> members =
        now.getMembers().stream().filter(member -> !member.equals(absent)).toList();
    return new View(now.getCreator(), now.getViewId().getId() - 1, members);
  }

  private static void deliver(JChannel channel, View view) {
    channel
        .getProtocolStack()
        .findProtocol(SafeElection.class)
        .up(new Event(Event.VIEW_CHANGE, view));
  }
}
