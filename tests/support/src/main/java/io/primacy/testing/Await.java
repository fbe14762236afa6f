package io.primacy.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Awaitility with the defaults of this project.
 *
 * <pre>{@code
 * await("n2 leads").until(() -> second.isLeader());
 * await().atMost(LEASE).untilAsserted(() -> assertThat(events).contains("revoked"));
 * }</pre>
 *
 * <p>The condition is checked at once and then every 5 ms, for at most two minutes, because the
 * machine may be busy. It runs on the calling thread, so it may read objects that are not
 * thread-safe. Exceptions of other threads do not end the wait, because many tests provoke them.
 */
public final class Await {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration INTERVAL = Duration.ofMillis(5);

  private Await() {}

  /** Begins a wait. */
  public static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(INTERVAL)
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /** Begins a wait whose failure names what was expected. */
  public static ConditionFactory await(String expected) {
    return await().alias(expected);
  }
}
