package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.primacy.election.core.shards.Assignment.Place;
import io.primacy.election.core.shards.ShardRules.PlanChange;
import io.primacy.election.core.shards.ShardRules.PlanStep;
import io.primacy.election.core.shards.ShardRules.Planning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** When the planner of a shard group changes the plan. */
class PlanStepTest {

  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration QUIET = Duration.ofSeconds(30);
  private static final Set<String> SHARDS = Set.of("a", "b");

  private static final Map<String, Place> SOUND =
      Map.of(
          "a", new Place("n1", Optional.of("n2")),
          "b", new Place("n2", Optional.of("n1")));
  private static final Map<String, Place> WITHOUT_STANDBYS =
      Map.of("a", new Place("n1", Optional.empty()), "b", new Place("n2", Optional.empty()));

  private static PlanStep after(
      long seconds,
      Optional<Map<String, Place>> places,
      Set<String> members,
      Set<String> failed,
      ShardRules rules) {
    Duration unchanged = Duration.ofSeconds(seconds);
    return rules.next(new Planning(places, SHARDS, members, failed, QUIET, LEASE, unchanged));
  }

  private static PlanStep after(
      long seconds, Map<String, Place> places, Set<String> members, Set<String> failed) {
    return after(seconds, Optional.of(places), members, failed, ShardRules.RULES);
  }

  @Test
  void theFirstPlanWaitsUntilNoMoreMembersArrive() {
    PlanStep early = after(1, Optional.empty(), Set.of("n1"), Set.of(), ShardRules.RULES);
    assertEquals(new PlanStep(PlanChange.NONE, Optional.of(Duration.ofSeconds(2))), early);
    PlanStep later = after(2, Optional.empty(), Set.of("n1"), Set.of(), ShardRules.RULES);
    assertEquals(PlanChange.REBALANCE, later.change());
  }

  @Test
  void theLoadIsBalancedWhenTheGroupIsQuiet() {
    Set<String> joined = Set.of("n1", "n2", "n3");
    assertEquals(PlanChange.NONE, after(14, SOUND, joined, Set.of()).change());
    assertEquals(PlanChange.PREPARE, after(15, SOUND, joined, Set.of()).change());
    assertEquals(PlanChange.REBALANCE, after(30, SOUND, joined, Set.of()).change());
  }

  @Test
  void aShardWithoutAnOwnerDoesNotWait() {
    assertEquals(
        PlanChange.COMPLETE, after(0, SOUND, Set.of("n2"), Set.of()).change(), "it leaves");
    Set<String> rest = Set.of("n2");
    assertEquals(PlanChange.COMPLETE, after(0, WITHOUT_STANDBYS, rest, Set.of("n1")).change());
  }

  @Test
  void newStandbysWaitForOneLease() {
    Set<String> rest = Set.of("n2", "n3");
    assertEquals(PlanChange.NONE, after(9, SOUND, rest, Set.of("n1")).change());
    assertEquals(PlanChange.COMPLETE, after(10, SOUND, rest, Set.of("n1")).change());
  }

  /** In every small group: the plan changes more with time, and exactly at the announced times. */
  @Test
  void thePlannerActsAtTheTimeThatItAnnounces() {
    assertEquals(List.of(), wrongSteps(ShardRules.RULES));
    assertNotEquals(List.of(), wrongSteps(new ForgetsTheNextStep()));
  }

  private static final class ForgetsTheNextStep extends ShardRules {
    @Override
    PlanStep next(Planning group) {
      PlanStep step = super.next(group);
      return new PlanStep(step.change(), step.nextAfter().filter(QUIET::equals));
    }
  }

  private static List<String> wrongSteps(ShardRules rules) {
    List<String> wrong = new ArrayList<>();
    int walked = 0;
    for (Optional<Map<String, Place>> places :
        List.of(
            Optional.<Map<String, Place>>empty(),
            Optional.of(SOUND),
            Optional.of(WITHOUT_STANDBYS))) {
      for (Set<String> members : List.of(Set.of("n1"), Set.of("n2", "n3"), Set.of("n1", "n2"))) {
        for (Set<String> failed : List.of(Set.<String>of(), Set.of("n1"), Set.of("n1", "n2"))) {
          Predicate<String> contradicts = members::contains;
          if (failed.stream().anyMatch(contradicts)) {
            continue;
          }
          PlanStep before = after(0, places, members, failed, rules);
          for (long second = 1; second <= 40; second++) {
            PlanStep now = after(second, places, members, failed, rules);
            boolean announced = before.nextAfter().equals(Optional.of(Duration.ofSeconds(second)));
            if (now.change().compareTo(before.change()) < 0
                || (now.change() != before.change() && !announced)) {
              wrong.add(members + " without " + failed + " after " + second + " s: " + now);
            }
            before = now;
            walked++;
          }
        }
      }
    }
    assertThat(walked).as("only a few situations").isGreaterThan(400);
    return wrong;
  }
}
