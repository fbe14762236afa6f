package io.primacy.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DynamicTest;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the kit's basic rules on records and hints, which need no faults and take only seconds. It
 * uses a launcher of its own, so that the other rules do not count as skipped tests, and the report
 * does not replace a certificate.
 */
public final class KitSample {

  private static final List<String> RULES =
      List.of(
          """
          WRITE-1 WRITE-2 WRITE-3 WRITE-4 WRITE-5 WRITE-6 WRITE-7 WRITE-8 VERSION-1 VERSION-2
          READ-1 READ-2 READ-3 READ-4 READ-5 KEY-1 KEY-2 KEY-3 KEY-4 KEY-5
          HINT-1 HINT-2 HINT-3 HINT-5 HINT-6 HINT-7 HINT-10 HINT-12
          """
              .split("\\s"));

  private KitSample() {}

  /** Returns a test with the outcome of each rule, and one for any failure outside the rules. */
  public static List<DynamicTest> run(Class<?> kit) {
    Outcomes outcomes = new Outcomes();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(kit))
                .configurationParameter("tck.rules", String.join(",", RULES))
                .configurationParameter("tck.reports", "target/tck-sample")
                .build(),
            outcomes);
    if (!outcomes.hasFailed) {
      assertEquals(RULES.size(), outcomes.tests.size(), "the rules that ran");
    }
    return outcomes.tests;
  }

  private static final class Outcomes implements TestExecutionListener {
    final List<DynamicTest> tests = new CopyOnWriteArrayList<>();
    volatile boolean hasFailed;

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        hasFailed = true;
      } else if (!test.isTest()) {
        return;
      }
      tests.add(
          dynamicTest(
              test.getDisplayName(),
              () -> {
                if (result.getThrowable().isPresent()) {
                  throw result.getThrowable().get();
                }
              }));
    }
  }
}
