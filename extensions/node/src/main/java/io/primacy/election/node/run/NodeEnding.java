package io.primacy.election.node.run;

import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.RecoveryControl;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.service.ElectionService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Closes the node of this process exactly once, either because its work has finished or because the
 * process must stop. Thread-safe.
 *
 * <p>If the work has finished but the store is unavailable, the process <em>stays</em>: it keeps
 * running for a while, and retries closing its session. This happens before the JVM begins to shut
 * down, so that a signal can still end the wait.
 */
final class NodeEnding {

  private static final Duration MAX_STAY = Duration.ofMinutes(3);

  private final ElectionService service;
  private final EventSink events;
  private boolean isClosing; // Guarded by this.
  private volatile boolean mustStop;

  /** Completes when a stop need not wait any longer. The value is whether the process stays. */
  private final CompletableFuture<Boolean> closeResult = new CompletableFuture<>();

  NodeEnding(ElectionService service, EventSink events) {
    this.service = service;
    this.events = events;
  }

  /** Closes the node and exits the process, unless it is already closing. Does not wait. */
  void finish() {
    NodeThreads.start(
        "finish",
        () -> {
          if (tryBeginClosing()) {
            try {
              closePatiently();
            } finally {
              closeResult.complete(false);
              // The shutdown hook replaces this exit code, unless the node has failed.
              System.exit(ExitCode.SOFTWARE);
            }
          }
        });
  }

  /**
   * Closes the node, or cuts a stay short.
   *
   * @return whether a supervisor has nothing left to do for the session, because the session is
   *     closed or the process has stayed
   */
  boolean stop() {
    mustStop = true;
    if (tryBeginClosing()) {
      try {
        events.accept(NodeEvents.closing());
        service.close();
        events.accept(NodeEvents.closed());
      } finally {
        closeResult.complete(false);
      }
    }
    return closeResult.join() || node().hasClosedSession();
  }

  /**
   * Runs the start-up, and delays any closing until it returns. The work can finish immediately,
   * but the service must not be closed while it starts.
   */
  synchronized void deferClosingDuring(Runnable start) {
    start.run();
  }

  private synchronized boolean tryBeginClosing() {
    if (isClosing) {
      return false;
    }
    isClosing = true;
    return true;
  }

  private void closePatiently() {
    events.accept(NodeEvents.closing());
    service.leave(); // Also frees the HTTP port for the next run.
    if (!node().closePatiently(MAX_STAY, this::onCloseDelayed).toCompletableFuture().join()) {
      events.accept(NodeEvents.sessionLeftOpen());
    }
    events.accept(NodeEvents.closed());
  }

  private RecoveryControl node() {
    return Internals.administration(service.status().elections()).recoveryControl();
  }

  private void onCloseDelayed() {
    events.accept(
        mustStop
            ? NodeEvents.sessionLeftOpen()
            : NodeEvents.waitingToCloseSession(MAX_STAY.toMillis()));
    closeResult.complete(true);
  }
}
