package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
  void aMemberReturnsEarlyIfNoOtherIsLeft() {
    assertThat(avoidedAfter(20, "n1")).containsExactly("n1");
    assertThat(avoidedAfter(20, "n2")).as("n2 may only be overloaded").isEmpty();
    assertThat(avoidedAfter(20, "n2")).containsExactly("n2");
    members = Set.of("n2");
    assertThat(avoidedAfter(0, "n2")).isEmpty();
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
