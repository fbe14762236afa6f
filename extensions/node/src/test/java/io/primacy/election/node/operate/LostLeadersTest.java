package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Directives;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.service.internal.ElectionSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostLeadersTest {

  /* Each change is its second, its cause and the new leader. The lease is 10 s. */
  @ParameterizedTest
  @CsvSource({
    "0 claim a; 70 claim b, 80, false",
    "0 claim a; 70 claim b; 100 failback a; 170 claim b, 180, true",
    "0 claim a; 71 claim b; 100 failback a; 170 claim b, 180, false",
    "0 claim a; 70 claim b; 100 failback a; 171 claim b, 180, false",
    "0 claim a; 70 claim b; 100 failback a; 170 claim b, 3670, true",
    "0 claim a; 70 claim b; 100 failback a; 170 claim b, 3671, false",
    "0 claim a; 10 transfer b; 20 failback a; 30 transfer b, 40, false",
    "0 claim a; 10 claim a; 20 claim a, 90, true",
    "0 claim a; 10 claim a; 20 claim a, 91, false",
    "0 claim a; 10 claim a; 20 claim a; 30 handover b, 40, false"
  })
  void aLeaderCountsAsLostOnlyIfTwoShortLeadershipsEndedInAClaim(
      String changes, int now, boolean isLost) {
    List<Transition> history = new ArrayList<>();
    Optional<String> from = Optional.empty();
    for (String change : changes.split("; ", -1)) {
      String[] words = change.split(" ", -1);
      Optional<String> to = Optional.of(words[2]);
      history.add(
          new Transition(
              new FencingToken(1L + history.size()),
              to,
              from,
              words[1],
              Optional.empty(),
              OptionalLong.empty(),
              1_000 * Long.parseLong(words[0])));
      from = to;
    }
    ElectionView view =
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
            history,
            List.of(),
            0);
    NodeView session =
        new NodeView(
            "b",
            true,
            1,
            1,
            true,
            Duration.ofSeconds(10),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Interruptions.NONE);

    LostLeaders lost =
        new LostLeaders(
            ElectionSnapshot.of(view, Map.of("b", session), Instant.ofEpochSecond(now)));

    assertThat(lost.describeAll())
        .hasSize(isLost ? 1 : 0)
        .allMatch(text -> text.startsWith("a was lost"));
  }
}
