package io.primacy.ledger;

import static io.primacy.testing.Await.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;
import org.slf4j.LoggerFactory;

/** Logs the steps of a run, with times that can be compared with the instances' logs. */
final class Timeline {

  private Timeline() {}

  static void note(String step) {
    LoggerFactory.getLogger(Timeline.class).info(step);
  }

  /** Polls slowly, because each check costs a query or a request. */
  static ConditionFactory waitFor(String expected) {
    note("  waiting until " + expected);
    return await(expected).pollInterval(Duration.ofMillis(200));
  }
}
