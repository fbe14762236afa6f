package io.primacy.lab.demo;

import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Timeline;
import java.time.Duration;
import java.util.List;

/**
 * The result of the demo.
 *
 * @param store its title
 * @param scenarios all that were played; the demo ends after the first failure
 * @param ledger the checks of the complete ledger
 */
record DemoResult(
    String store,
    List<ScenarioResult> scenarios,
    List<Check> ledger,
    List<Timeline.Event> events,
    Duration duration) {

  boolean held() {
    List<Scenario> played = scenarios.stream().map(ScenarioResult::scenario).toList();
    return (played.equals(Scenario.FAULTS) || played.equals(Scenario.OF_A_MOVE))
        && scenarios.stream().allMatch(ScenarioResult::held)
        && ledger.stream().allMatch(Check::held);
  }
}
