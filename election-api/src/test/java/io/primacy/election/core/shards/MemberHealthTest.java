package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberHealthTest {

  private MemberHealth health = MemberHealth.initial(Duration.ofMinutes(1));
  private Set<String> members = Set.of("n1", "n2");
  private long now = Long.MAX_VALUE - 30_000_000_000L; // The monotonic clock can overflow.

  @BeforeEach
  void allPassAtFirst() {
    assertThat(avoidedAfter(0)).isEmpty();
  }

  @Test
  void aMemberThatWasOnlyWarmingUpReturnsAtOnce() {
    members = Set.of("n1", "n2", "n3");
    assertThat(avoidedAfter(30, "n3")).containsExactly("n3");
    assertThat(avoidedAfter(0)).isEmpty();
  }

  @Test
  void aMemberIsAvoidedAfter20SecondsUntilItHasPassedForTheQuietPeriod() {
    assertThat(avoidedAfter(19, "n1")).isEmpty();
    assertThat(avoidedAfter(1, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(59)).containsExactly("n1");
    assertThat(avoidedAfter(1)).isEmpty();
    assertThat(health.nextChange(now)).isEmpty();
  }

  @Test
  void briefFailuresDoNotAddUp() {
    for (int i = 0; i < 5; i++) {
      assertThat(avoidedAfter(19, "n1")).isEmpty();
      assertThat(avoidedAfter(1)).isEmpty();
    }
  }

  @Test
  void afterASharedOutageTheOthersHave20SecondsToRecover() {
    assertThat(avoidedAfter(600, "n1", "n2")).isEmpty();
    assertThat(avoidedAfter(19, "n2")).isEmpty();
    assertThat(avoidedAfter(1, "n2")).containsExactly("n2");
  }

  @Test
  void aSharedOutageBringsNoMemberBack() {
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(600, "n1", "n2")).containsExactly("n1");
  }

  @Test
  void recoveringFirstFromAFailureThatBeganWithoutShardsAppliesNoBrake() {
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    avoidedAfter(10);
    avoidedAfter(60, "n1", "n2");
    avoidedAfter(10, "n2");
    assertThat(avoidedAfter(60)).isEmpty();

    assertThat(avoidedAfter(20, "n2")).containsExactly("n2");
  }

  @Test
  void aMemberReturnsEarlyIfNoOtherIsLeft() {
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(20, "n2")).as("n2 may only be overloaded").isEmpty();
    assertThat(avoidedAfter(20, "n2")).containsExactly("n2");
    members = Set.of("n2");
    assertThat(avoidedAfter(0, "n2")).isEmpty();
  }

  @Test
  void eachTimeTheFailureFollowsTheShardsItMustLastLonger() {
    String busy = "n1";
    assertThat(avoidedAfter(20, busy)).containsExactly(busy);
    for (int seconds : new int[] {40, 120, 600, 600}) {
      busy = busy.equals("n1") ? "n2" : "n1";
      assertThat(avoidedAfter(seconds - 1, busy)).isEmpty();
      assertThat(avoidedAfter(1, busy)).containsExactly(busy);
    }
  }

  @Test
  void theShardsAreSpreadEvenlyAlthoughAThirdMemberIsWell() {
    members = Set.of("n1", "n2", "n3");
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(20, "n2")).isEmpty();
  }

  @Test
  void membersThatFailTogetherAreAllAvoidedAfter20Seconds() {
    members = Set.of("n1", "n2", "n3");
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(20, "n1", "n2")).containsExactly("n1", "n2");
  }

  @ParameterizedTest
  @CsvSource({"119, 40", "120, 20"})
  void passingWithShardsForTwoMinutesReleasesTheBrake(int passes, int mustFail) {
    avoidedAfter(20, "n1");
    avoidedAfter(20, "n2");
    avoidedAfter(passes);
    assertThat(avoidedAfter(mustFail - 1, "n1")).isEmpty();
    assertThat(avoidedAfter(1, "n1")).containsExactly("n1");
  }

  @ParameterizedTest
  @CsvSource({"119, 40", "120, 20"})
  void failingWithoutShardsForTwoMinutesReleasesTheBrake(int fails, int mustFail) {
    avoidedAfter(20, "n1");
    avoidedAfter(40 + fails, "n2");
    assertThat(avoidedAfter(150)).as("n2 has had shards for only 90 s").isEmpty();
    assertThat(avoidedAfter(mustFail - 1, "n2")).isEmpty();
    assertThat(avoidedAfter(1, "n2")).containsExactly("n2");
  }

  /** Decides now, and then only when the rule asks for it. */
  private Set<String> avoidedAfter(int seconds, String... failing) {
    long end = now + Duration.ofSeconds(seconds).toNanos();
    for (Optional<Long> due = Optional.of(now);
        due.isPresent() && due.get() - end <= 0;
        due = health.nextChange(due.get())) {
      health = health.next(members, Set.of(failing), due.get());
    }
    now = end;
    return health.avoided();
  }
}
