package io.primacy.election.tck;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.nio.file.Path;
import java.util.List;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Runs the kit inside a test. */
final class KitRuns {

  private KitRuns() {}

  /** Runs the rules one after the other, because their order affects the timing of each rule. */
  static EngineExecutionResults run(Class<?> kit, String rules, Path reports) {
    return EngineTestKit.engine("junit-jupiter")
        .configurationParameter("tck.rules", rules)
        .configurationParameter("tck.reports", reports.toString())
        .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
        .selectors(selectClass(kit))
        .execute();
  }

  static EngineExecutionResults run(BackendHarness harness, String rules, Path reports) {
    Given.harness = harness;
    return run(Given.class, rules, reports);
  }

  /** Not a test of its own. */
  static final class Given extends ElectionTck {
    private static BackendHarness harness;

    @Override
    protected BackendHarness harness() {
      return harness;
    }
  }

  /** Runs the rules, and returns the messages of those that fail. */
  static List<String> failures(Class<?> kit, String rules, Path reports) {
    return run(kit, rules, reports).testEvents().failed().stream()
        .flatMap(event -> event.getPayload().stream())
        .map(String::valueOf)
        .toList();
  }
}
