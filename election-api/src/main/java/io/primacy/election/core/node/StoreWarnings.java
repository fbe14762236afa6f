package io.primacy.election.core.node;

import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.loop.NodeLifecycle;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Asks the store once a day for warnings about its setup, and logs the new ones. Confined to the
 * event loop.
 */
final class StoreWarnings {

  private static final Logger LOG = System.getLogger(NodeScope.LOGGER_NAME);

  private static final Duration CHECK_INTERVAL = Duration.ofDays(1);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final Supplier<String> node;
  private final NodeLifecycle lifecycle;
  private final CoreContext context;
  private boolean started;
  private boolean failureLogged;
  private List<String> loggedWarnings = List.of();

  StoreWarnings(Supplier<String> node, NodeLifecycle lifecycle, CoreContext context) {
    this.node = node;
    this.lifecycle = lifecycle;
    this.context = context;
  }

  /**
   * Starts the daily check. Call this only after a session has opened, because the check examines
   * records that the session creates.
   */
  void startOnce() {
    if (!started) {
      started = true;
      check();
    }
  }

  private void check() {
    context
        .store()
        .warnings(
            node.get(),
            warnings -> {
              warnings.stream()
                  .filter(warning -> !loggedWarnings.contains(warning))
                  .forEach(warning -> LOG.log(Level.WARNING, warning));
              loggedWarnings = warnings;
              context.loop().schedule(CHECK_INTERVAL, this::check);
            },
            failure -> {
              if (!failureLogged && !lifecycle.isClosing()) {
                failureLogged = true;
                LOG.log(Level.WARNING, failure.getMessage() + " Retrying until it succeeds.");
              }
              context.loop().schedule(RETRY_DELAY, this::check);
            });
  }
}
