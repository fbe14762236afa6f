package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.node.exec.OtherHolders.Reading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtherHoldersTest {

  private static final Holder SELF = new Holder("me", 9);
  private static final Transition OLD_CLAIM = change(1, "a", null, "claim", 500);

  private final OtherHolders others =
      new OtherHolders(reading(session("a", 1, 7), OLD_CLAIM), 1000);

  @Test
  void aSilentHolderIsWaitedOut() {
    assertThat(others.find(others.firstReading(), SELF, false)).isEmpty();
    assertThat(others.find(reading(Optional.empty(), OLD_CLAIM), SELF, false)).isEmpty();
    assertThat(
            others.find(
                reading(session("me", 9, 3), OLD_CLAIM, change(2, "me", "a", "claim", 9000)),
                SELF,
                false))
        .isEmpty();
  }

  @Test
  void aRenewalCountsEvenUnderTheSameName() {
    assertThat(others.find(reading(session("a", 1, 8), OLD_CLAIM), SELF, false)).contains("a");
    assertThat(others.find(reading(session("a", 1, 8), OLD_CLAIM), new Holder("a", 0), false))
        .contains("a");
  }

  @ParameterizedTest
  @CsvSource({
    "b, a, claim, false, b",
    ", a, release, false, a",
    "me, a, transfer, false, a",
    ", me, release, false, me",
    ", me, release, true,",
    ", a, recovery, false,"
  })
  void aNewChangeCountsWhateverItsTimestamp(
      String to, String from, String cause, boolean hasHeld, String expected) {
    Reading now =
        reading(Optional.empty(), OLD_CLAIM, change(to == null ? 1 : 2, to, from, cause, 0));
    assertThat(others.find(now, SELF, hasHeld)).isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @CsvSource({"999, false", "1500, true", "2001, false"})
  void aReleaseBeforeTheFirstReadCountsOnlyDuringStartup(long at, boolean counts) {
    Reading first = reading(Optional.empty(), OLD_CLAIM, change(1, null, "a", "release", at));
    assertThat(new OtherHolders(first, 1000).find(first, SELF, false).isPresent())
        .isEqualTo(counts);
  }

  private static Reading reading(Optional<NodeView> leader, Transition... changes) {
    return new Reading(List.of(changes), leader, 2000);
  }

  private static Optional<NodeView> session(String node, long incarnation, long version) {
    return Optional.of(
        new NodeView(
            node,
            true,
            version,
            incarnation,
            true,
            Duration.ofSeconds(10),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Interruptions.NONE));
  }

  private static Transition change(long token, String to, String from, String cause, long at) {
    return new Transition(
        new FencingToken(token),
        Optional.ofNullable(to),
        Optional.ofNullable(from),
        cause,
        Optional.empty(),
        OptionalLong.empty(),
        at);
  }
}
