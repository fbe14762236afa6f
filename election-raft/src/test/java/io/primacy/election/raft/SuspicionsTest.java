package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Membership;
import org.jgroups.View;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.raft.util.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class SuspicionsTest {

  @Test
  void theNextCoordinatorKeepsAVoterThatItOnceSuspected() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("failure-timeout", "3s")) {
      voters.startAll();
      voters.awaitLeader();
      View before = voters.channel("n1").getView();
      JChannel successor = voters.channel(Utils.extractRaftId(before.getMembers().get(1)));
      assertSuspicionIsWithdrawn(voters);

      voters.stop(Utils.extractRaftId(before.getCoord()));

      View next =
          await().until(successor::getView, view -> !view.containsMember(before.getCoord()));
      assertThat(next.getMembers())
          .containsExactlyInAnyOrder(before.getMembers().get(1), before.getMembers().get(2));
    }
  }

  /** The second voter suspects the third, as after a firewall has reset their connection. */
  static void assertSuspicionIsWithdrawn(TestVoters voters) {
    View view = await().until(voters.channel("n1")::getView, all -> all.size() == 3);
    JChannel second = voters.channel(Utils.extractRaftId(view.getMembers().get(1)));
    VERIFY_SUSPECT2 verifier = second.getProtocolStack().findProtocol(VERIFY_SUSPECT2.class);
    GMS membership = second.getProtocolStack().findProtocol(GMS.class);

    verifier.getUpProtocol().up(new Event(Event.SUSPECT, List.of(view.getMembers().get(2))));

    Membership suspects = (Membership) membership.getValue("suspected_mbrs");
    await("the suspicion is withdrawn").until(() -> suspects.size() == 0);
  }
}
