package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Rules that a user picks in an IDE, and rules that a build skips by accident. */
class PickedRulesTest {

  private static final String RULE = "aMissingRecordIsCreated";

  @TempDir Path reports;

  static class Kit extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      return new SimulatedHarness(VirtualTime.seeded(1));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "READ-1"})
  void aRuleCanBeRerunWhateverThePomSelects(String rules) {
    TestPlan plan = LauncherFactory.create().discover(request(selectClass(Kit.class)).build());
    String id =
        plan.getRoots().stream()
            .flatMap(root -> plan.getDescendants(root).stream())
            .filter(test -> test.getUniqueId().contains(RULE))
            .findFirst()
            .orElseThrow()
            .getUniqueId();

    requirePartial(1, request(selectUniqueId(id)).configurationParameter("tck.rules", rules));
  }

  @Test
  void aMethodOrAChapterCanBePicked() {
    List<Class<?>> kit = List.of(Kit.class);
    requirePartial(
        1,
        request(selectNestedMethod(kit, ElectionTck.Writes.class, RULE, TckCluster.class))
            .configurationParameter("tck.rules", "*"));
    requirePartial(7, request(selectNestedClass(kit, ElectionTck.Versions.class)));
  }

  @Test
  void aPickedChapterRunsCompletelyIfThePomSelectsOneOfItsRules() {
    requirePartial(
        7,
        request(selectNestedClass(List.of(Kit.class), ElectionTck.Versions.class))
            .configurationParameter("tck.rules", "VERSION-1"));
  }

  @Test
  void theWholeKitRunsWhatThePomSelects() {
    requirePartial(
        1, request(selectClass(Kit.class)).configurationParameter("tck.rules", "READ-1"));
  }

  @Test
  void aBuildThatSkipsSelectedRulesFails() {
    for (var request :
        List.of(
            filtered("Versions"),
            filtered(RULE),
            filtered(RULE).configurationParameter("tck.rules", "*"))) {
      assertThat(run(request).getFailures())
          .singleElement()
          .satisfies(failure ->
              assertThat(failure.getException()).hasMessageStartingWith("No verdict for "));
    }
  }

  private LauncherDiscoveryRequestBuilder filtered(String kept) {
    PostDiscoveryFilter filter =
        test -> FilterResult.includedIf(test.getUniqueId().toString().contains(kept));
    return request(selectClass(Kit.class)).filters(filter);
  }

  private LauncherDiscoveryRequestBuilder request(DiscoverySelector selector) {
    return LauncherDiscoveryRequestBuilder.request()
        .enableImplicitConfigurationParameters(false)
        .configurationParameter("tck.reports", reports.toString())
        .selectors(selector);
  }

  private void requirePartial(int passed, LauncherDiscoveryRequestBuilder request) {
    assertThat(run(request).getFailures()).isEmpty();
    assertThat(reports.resolve("simulated.md"))
        .content()
        .contains("PARTIAL (certifies nothing): " + passed + " passed");
  }

  private static TestExecutionSummary run(LauncherDiscoveryRequestBuilder request) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    return listener.getSummary();
  }
}
