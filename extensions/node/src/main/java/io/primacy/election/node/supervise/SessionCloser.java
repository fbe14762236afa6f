package io.primacy.election.node.supervise;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.ReapOutcome;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.node.console.EventSink;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Closes the sessions of dead processes. The connection to the store is opened in advance, so that
 * closing takes one read and one write. If the session cannot be read, the connection is replaced,
 * at most once per lease: after the store was wiped or replaced, an old connection rejects the
 * store's responses. Used only by the thread that supervises, except for the callbacks of the
 * store.
 */
final class SessionCloser implements AutoCloseable {

  private static final Logger LOG = System.getLogger(SessionCloser.class.getName());

  private final ElectionsConfig clientConfig;
  private final EventSink events;
  private final Duration probeInterval;
  private final Function<ElectionsConfig, Elections> connect;
  private Elections elections;
  private boolean readable = true; // Assumed until the first failure.
  private CompletableFuture<Boolean> lastProbe = CompletableFuture.completedFuture(true);
  private CompletableFuture<Void> lastClose = CompletableFuture.completedFuture(null);
  private volatile boolean closed;
  private long nextProbe = System.nanoTime();

  /**
   * Opens the connection without waiting for the store.
   *
   * @param clientConfig the configuration of a client that is not a member of the store
   * @param connect opens each connection
   */
  SessionCloser(
      ElectionsConfig clientConfig,
      EventSink events,
      Function<ElectionsConfig, Elections> connect) {
    this.clientConfig = clientConfig;
    this.connect = connect;
    this.elections = connect.apply(clientConfig);
    this.events = events;
    this.probeInterval = clientConfig.timing().lease();
  }

  /**
   * Opens a connection that leaves it to the nodes to inspect a store that may have lost writes. An
   * inspection loads all records, and those of a large store would not fit into the supervisor's
   * heap.
   */
  static Elections connect(ElectionsConfig clientConfig) {
    Elections opened = Elections.open(clientConfig);
    Internals.administration(opened).recoveryControl().skipInspections();
    return opened;
  }

  /** Tests the connection once per lease, so that a broken one is replaced in time. */
  void keepWarm() {
    long now = System.nanoTime();
    if (lastProbe.isDone() && now - nextProbe >= 0) {
      nextProbe = now + probeInterval.toNanos();
      onProbeResult(lastProbe.join());
      lastProbe =
          elections
              .operations()
              .node(clientConfig.node())
              .handle((session, failure) -> failure == null)
              .toCompletableFuture();
    }
  }

  private void onProbeResult(boolean answered) {
    if (answered != readable) {
      readable = answered;
      events.accept(
          answered ? SupervisorEvents.sessionReadable() : SupervisorEvents.sessionUnreadable());
    }
    if (!answered && lastClose.isDone()) {
      replaceConnection();
    }
  }

  private void replaceConnection() {
    Elections next;
    try {
      next = connect.apply(clientConfig);
    } catch (RuntimeException e) {
      // For example, a key file is temporarily unreadable. That must not stop the node.
      LOG.log(
          Level.WARNING,
          "Cannot reconnect to the store; keeping the old connection for another lease",
          e);
      return;
    }
    elections.closeAsync();
    elections = next;
  }

  /** Starts to close the session of a dead process, and reports the result as an event. */
  void reap(String node, String runId, long pid) {
    long deathNanos = System.nanoTime();
    lastClose =
        elections
            .operations()
            .reap(node, runId)
            .handle((outcome, failure) -> {
              report(pid, deathNanos, outcome, failure);
              return (Void) null;
            })
            .toCompletableFuture();
  }

  /** Waits until the last session is closed, or the timeout expires. */
  void await(Duration timeout) throws InterruptedException {
    try {
      lastClose.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      // The other nodes wait for the lease instead.
    } catch (ExecutionException e) {
      throw new IllegalStateException("the outcome handler failed", e);
    }
  }

  @Override
  public void close() {
    closed = true;
    elections.close();
  }

  private void report(long pid, long deathNanos, ReapOutcome outcome, Throwable failure) {
    events.accept(
        failure == null
            ? SupervisorEvents.sessionClosed(
                pid, outcome, (System.nanoTime() - deathNanos) / 1_000_000)
            : SupervisorEvents.sessionNotClosed(pid, describe(failure)));
  }

  /* Closing the connection fails a pending call, with a message that would hide the real cause. */
  private String describe(Throwable failure) {
    return closed ? "The store did not answer in time." : String.valueOf(failure.getMessage());
  }
}
