package io.primacy.election.node.run;

import io.primacy.election.ElectionException;
import io.primacy.election.SessionView;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.ElectionBackend;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reports why a node cannot become a candidate, if that takes longer than two call timeouts.
 * Reports each reason once. It runs on the main thread for the node's whole life, so it also covers
 * a lost session and runs the {@link ApplicationWarning}.
 */
final class StartupMonitor {

  private static final Logger LOG = System.getLogger(StartupMonitor.class.getName());

  private static final long CHECK_INTERVAL_MILLIS = 250;
  private static final int MAX_REASONS = 20;

  private final NodeStatus node;
  private final NodeConfig config;
  private final EventSink events;
  private final long reportAfterNanos;
  private final ApplicationWarning applications;

  // All confined to the thread that waits.
  private boolean failing;
  private boolean hadSession;
  private long waitStartNanos = System.nanoTime();
  private SessionView.State reportedState = SessionView.State.NONE;
  // The reasons already reported, with their changing numbers masked.
  private final Set<String> reportedReasons = new HashSet<>();

  StartupMonitor(NodeStatus node, NodeConfig config, EventSink events) {
    this.node = node;
    this.config = config;
    this.events = events;
    this.applications = new ApplicationWarning(node, events);
    Duration twoCalls = config.elections().timing().callTimeout().multipliedBy(2);
    this.reportAfterNanos = twoCalls.toNanos();
  }

  /** Waits until the node can never lead again. */
  ElectionException awaitFailure() throws InterruptedException {
    CompletableFuture<ElectionException> failed = node.elections().failed().toCompletableFuture();
    while (true) {
      try {
        return failed.get(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        checkSafely();
      } catch (ExecutionException e) {
        throw new IllegalStateException("Elections.failed() never completes exceptionally", e);
      }
    }
  }

  /* This thread keeps the process alive. A temporary lack of threads or memory must not end it. */
  private void checkSafely() throws InterruptedException {
    try {
      applications.check();
      checkSession();
      failing = false;
    } catch (RuntimeException | Error e) {
      if (!failing) {
        LOG.log(Level.WARNING, "The state of the node cannot be checked now; trying again", e);
      }
      failing = true;
    }
  }

  /** Reports a refused session once, and each new reason why opening a session takes too long. */
  private void checkSession() throws InterruptedException {
    SessionView session = node.session();
    long now = System.nanoTime();
    hadSession |= session.state() == SessionView.State.OPEN;
    if (session.state() == SessionView.State.REFUSED) {
      if (reportedState != session.state()) {
        reportedState = session.state();
        events.accept(NodeEvents.waiting("It waits: " + session.detail() + "."));
      }
    } else if (session.state() != SessionView.State.OPENING) {
      waitStartNanos = now;
      reportedState = SessionView.State.NONE;
      reportedReasons.clear();
    } else if (now - waitStartNanos > reportAfterNanos
        && reportedReasons.size() < MAX_REASONS
        && reportedReasons.add(withoutNumbers(session.detail()))) {
      waitStartNanos = now;
      reportedState = session.state();
      String detail = session.detail().replaceFirst("\\.$", "");
      String reason = whyNoSession().orElse("It is " + detail + ".");
      // The session may have opened while the store was being probed.
      if (node.session().state() == SessionView.State.OPENING
          && reportedReasons.add(withoutNumbers(reason))) {
        events.accept(NodeEvents.waiting(reason));
      }
    }
  }

  /**
   * Probes the store for the reason. Tries the node's own connection first, because it may refuse a
   * server based on what it saw earlier, whereas a new connection would accept that server.
   */
  private Optional<String> whyNoSession() throws InterruptedException {
    if (hadSession && config.elections().moveFrom().isEmpty()) {
      ElectionBackend nodeBackend =
          Internals.administration(node.elections()).rawBackends().store();
      Optional<String> reason = StoreProbe.whyUnavailable(nodeBackend, config.elections());
      if (reason.isPresent()) {
        return reason;
      }
    }
    return StoreProbe.whyNoSession(config.clientConfig());
  }

  private static String withoutNumbers(String text) {
    return text.replaceAll("[0-9]+", "0");
  }
}
