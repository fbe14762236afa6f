package io.primacy.lab.demo;

import io.primacy.lab.cluster.Check;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of one scenario.
 *
 * @param begin since the start of the cluster, like {@code end}
 * @param failure why the scenario was not completed; empty if it was
 */
record ScenarioResult(
    Scenario scenario,
    Duration begin,
    Duration end,
    ScenarioEvents events,
    List<Check> checks,
    Optional<String> failure) {

  boolean held() {
    return failure.isEmpty() && checks.stream().allMatch(Check::held);
  }
}
