package io.primacy.election.node.run;

import io.primacy.election.internal.Internals;
import io.primacy.election.internal.RecoveryControl;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.service.ElectionService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Closes the node of this process once: because its work is finished, or because it has to stop.
 * Only a finished node stays for a session that it cannot close. It does so before the JVM begins
 * to shut down, after which signals would have no effect. Thread-safe.
 */
final class NodeEnding {

  private static final Duration LONGEST_STAY = Duration.ofMinutes(3);

  private final ElectionService service;
  private final EventSink events;
  private boolean hasBegun; // Guarded by this.
  private volatile boolean mustStop;

  /** Completes when the process may exit, with whether it stays for its session. */
  private final CompletableFuture<Boolean> mayExit = new CompletableFuture<>();

  NodeEnding(ElectionService service, EventSink events) {
    this.service = service;
    this.events = events;
  }

  /** Closes the node and exits the process, unless it is already closing. Does not wait. */
  void finish() {
    NodeThreads.start(
        "finish",
        () -> {
          if (begin()) {
            try {
              closePatiently();
            } finally {
              mayExit.complete(false);
              // The shutdown hook replaces this code, unless the node has failed.
              System.exit(ExitCode.SOFTWARE);
            }
          }
        });
  }

  /** Closes the node, or cuts its stay short. Returns whether it has stayed. */
  boolean stop() {
    mustStop = true;
    if (begin()) {
      try {
        events.accept(NodeEvents.closing());
        service.close();
        events.accept(NodeEvents.closed());
      } finally {
        mayExit.complete(false);
      }
    }
    return mayExit.join();
  }

  /** The work can finish at once, but a service must not be closed while it starts. */
  synchronized void holdOffDuring(Runnable start) {
    start.run();
  }

  private synchronized boolean begin() {
    if (hasBegun) {
      return false;
    }
    hasBegun = true;
    return true;
  }

  private void closePatiently() {
    events.accept(NodeEvents.closing());
    service.leave(); // Also frees the HTTP port for the next run.
    RecoveryControl node = Internals.recovery(service.status().elections());
    if (!node.closePatiently(LONGEST_STAY, this::stays).toCompletableFuture().join()) {
      events.accept(NodeEvents.sessionLeftOpen());
    }
    events.accept(NodeEvents.closed());
  }

  private void stays() {
    events.accept(
        mustStop ? NodeEvents.sessionLeftOpen() : NodeEvents.staying(LONGEST_STAY.toMillis()));
    mayExit.complete(true);
  }
}
