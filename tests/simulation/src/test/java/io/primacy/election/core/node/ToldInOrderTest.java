package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A change of state is already visible when user code is notified of it. */
class ToldInOrderTest extends ManualNodeFixture {

  @Test
  void theSessionIsOpenWhenALeadershipIsGranted() {
    atOnce = true;
    List<SessionView.State> states = new ArrayList<>();
    Contender asking =
        new Callbacks(
            leadership -> states.add(node.session().state()),
            (leadership, reason) -> states.add(node.session().state()));
    node.election("ledger").campaign(Candidacy.plain(), asking);
    pass(100);
    assertEquals(List.of(SessionView.State.OPEN), states);
    store.ignoresWrites = true;
    pass(5_000);
    assertEquals(List.of(SessionView.State.OPEN, SessionView.State.OPENING), states);
  }

  @Test
  void aStartingContenderLearnsOfTheEndBeforeItsRevocation() {
    List<String> told = new ArrayList<>();
    Contender slow =
        new Callbacks(
            leadership -> {
              leadership
                  .ending()
                  .thenAccept(why -> told.add("ending " + why + " held " + leadership.isHeld()));
              leadership
                  .ended()
                  .thenAccept(why -> told.add("ended " + why + " held " + leadership.isHeld()));
            },
            (leadership, reason) -> told.add("revoked " + reason + " held " + leadership.isHeld()));
    node.election("ledger").campaign(Candidacy.plain(), slow);
    pass(100);
    node.election("ledger").eligible(false);
    pass(100);
    assertEquals(
        List.of(
            "ending NOT_ELIGIBLE held true",
            "revoked NOT_ELIGIBLE held true",
            "ended NOT_ELIGIBLE held false"),
        told);

    told.clear();
    node.election("ledger").eligible(true);
    pass(100);
    store.ignoresWrites = true;
    pass(5_000);
    assertEquals(
        List.of("ending LEASE_EXPIRED held false", "ended LEASE_EXPIRED held false"),
        told.stream().filter(line -> !line.startsWith("revoked")).toList());
  }

  @Test
  void aSessionReportsItsRenewalStatistics() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(100);
    Duration lease = Duration.ofSeconds(4);
    assertEquals(0, node.session().renewals().count());
    assertEquals(lease, node.session().renewals().leastHeadroom());

    Duration renewEvery = Timing.ofLease(lease).renewEvery();
    pass(2 * renewEvery.toMillis());

    assertEquals(2, node.session().renewals().count());
    assertEquals(Duration.ZERO, node.session().renewals().total());
    assertEquals(lease.minus(renewEvery), node.session().renewals().leastHeadroom());

    store.ignoresWrites = true;
    pass(lease.toMillis());
    assertEquals(Renewals.NONE, node.session().renewals());
  }
}
