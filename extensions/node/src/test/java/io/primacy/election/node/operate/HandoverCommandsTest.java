package io.primacy.election.node.operate;

import static io.primacy.election.HandoverOutcome.ALREADY_LEADER;
import static io.primacy.election.HandoverOutcome.DRAIN_TOO_LONG;
import static io.primacy.election.HandoverOutcome.HANDED_OVER;
import static io.primacy.election.HandoverOutcome.NOT_LEADER;
import static io.primacy.election.HandoverOutcome.OVERTAKEN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Directives;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.FencingToken;
import io.primacy.election.HandoverOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The result of a drill in which n1 hands over to n2, and n2 back to n1. */
class HandoverCommandsTest {

  @Test
  void theOtherNodeHandsBackOrFailbackDoes() {
    assertEquals(HANDED_OVER, wayBack(HANDED_OVER, "n1 handover n2", "n2 handover n1"));
    assertEquals(DRAIN_TOO_LONG, wayBack(DRAIN_TOO_LONG, "n1 handover n2", "n2 handover n1"));
    assertEquals(HANDED_OVER, wayBack(ALREADY_LEADER, "n1 handover n2", "n2 failback n1"));
    assertEquals(HANDED_OVER, wayBack(OVERTAKEN, "n1 handover n2", "n2 failback n1"));
    assertEquals(NOT_LEADER, wayBack(NOT_LEADER, "n1 handover n2", "n2 release -"));
  }

  @Test
  void eachOtherChangeShowsThatTheOtherNodeFailed() {
    assertEquals(OVERTAKEN, wayBack(ALREADY_LEADER, "n1 handover n2", "n2 transfer n1"));
    assertEquals(OVERTAKEN, wayBack(ALREADY_LEADER, "n1 handover n2", "n2 claim n1"));
    assertEquals(OVERTAKEN, wayBack(HANDED_OVER, "n2 claim n3", "n3 handover n1"));
    assertEquals(
        OVERTAKEN,
        wayBack(
            HANDED_OVER, "n1 handover n2", "n2 transfer n1", "n1 failback n2", "n2 handover n1"));
    assertEquals(OVERTAKEN, wayBack(OVERTAKEN, "n1 handover n2", "n2 transfer n1"));
    assertEquals(OVERTAKEN, wayBack(OVERTAKEN, "n1 handover n2", "n2 handover n1"));
    assertEquals(OVERTAKEN, wayBack(ALREADY_LEADER), "the record was deleted");
  }

  private static HandoverOutcome wayBack(HandoverOutcome answer, String... changes) {
    List<Transition> transitions = new ArrayList<>();
    for (String change : changes) {
      String[] words = change.split(" ", -1);
      transitions.add(
          new Transition(
              new FencingToken(1 + transitions.size()),
              Optional.of(words[2]).filter(node -> !node.equals("-")),
              Optional.of(words[0]),
              words[1],
              Optional.empty(),
              OptionalLong.empty(),
              0));
    }
    ElectionView after =
        new ElectionView(
            "ledger",
            true,
            9,
            Optional.empty(),
            true,
            Optional.empty(),
            List.of(),
            Directives.NONE,
            Optional.empty(),
            transitions,
            List.of(),
            0);
    return DrillCommand.handBackOutcome(answer, after, "n1", "n2");
  }
}
