package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.View;
import org.junit.jupiter.api.Test;

/** Tests which voter coordinates after a merge. Only the witness w reaches both sites, a and b. */
final class MergeOrderTest {

  private final Address a1 = LoneVoter.address("a1");
  private final Address a2 = LoneVoter.address("a2");
  private final Address b1 = LoneVoter.address("b1");
  private final Address b2 = LoneVoter.address("b2");
  private final Address w = LoneVoter.address("w");

  @Test
  void theLargestGroupCoordinatesAndAmongEqualsNotTheLeaderOfTheMerge() {
    assertThat(MergeOrder.merge(List.of(List.of(a1), List.of(w, b1)), Map.of(), w))
        .containsExactly(w, b1, a1);
    assertThat(
            MergeOrder.merge(List.of(List.of(b1), List.of(), List.of(w), List.of(w)), Map.of(), b1))
        .containsExactly(w, b1);
  }

  @Test
  void aVoterThatIsTakenFromAnUnreachableCoordinatorCoordinates() {
    Map<Address, View> views = Map.of(b1, view(b1, b2), w, view(a1, a2, w));

    assertThat(MergeOrder.merge(List.of(List.of(b1, b2), List.of(w)), views, b1))
        .containsExactly(w, b1, b2);
  }

  @Test
  void theWitnessStaysTheCoordinatorWhenALargerGroupJoins() {
    Map<Address, View> views = Map.of(w, view(w, b1), a1, view(a1, a2, b2, w));

    assertThat(MergeOrder.merge(List.of(List.of(a1, a2, b2), List.of(w, b1)), views, w))
        .containsExactly(w, b1, a1, a2, b2);
  }

  private static View view(Address... members) {
    return View.create(members[0], 1, members);
  }
}
