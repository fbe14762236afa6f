package io.primacy.election.core.node;

import io.primacy.election.ElectionException;
import io.primacy.election.core.election.LocalElection;
import io.primacy.election.core.election.LocalElections;
import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.loop.NodeLifecycle;
import io.primacy.election.core.session.Session;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Ends the lease and all leaderships after an {@link Error} on the event loop, and tells the
 * application. See {@link NodeLoop} for why the node cannot continue.
 */
final class NodeFailure {

  private static final Logger LOG = System.getLogger(NodeScope.LOGGER_NAME);

  private final NodeLifecycle lifecycle;
  private final NodeCalls calls;
  private final LocalElections elections;
  private final Session session;
  private final NodeShutdown shutdown;
  private final Executor callbacks;
  private final CompletableFuture<ElectionException> failed = new CompletableFuture<>();

  NodeFailure(
      NodeLifecycle lifecycle,
      NodeCalls calls,
      LocalElections elections,
      Session session,
      NodeShutdown shutdown,
      Executor callbacks) {
    this.lifecycle = lifecycle;
    this.calls = calls;
    this.elections = elections;
    this.session = session;
    this.shutdown = shutdown;
    this.callbacks = callbacks;
  }

  CompletionStage<ElectionException> failed() {
    return failed.minimalCompletionStage();
  }

  /** Stops the node. The event loop repeats this call until it returns normally. */
  void handle(Error cause) {
    // Fail the session first: that allocates no memory, and makes every isHeld() return false.
    session.fail();
    ElectionException failure = markFailed(cause);
    for (LocalElection election : elections.all()) {
      election.participation().fail(failure);
    }
    String message = String.valueOf(failure.getMessage());
    session.publishFailure(message);
    callbacks.execute(() -> {
      failed.complete(failure);
      calls.failAll(failure);
    });
    if (lifecycle.isCloseRequested()) {
      shutdown.closeResources();
    }
    try {
      LOG.log(Level.ERROR, message, failure);
    } catch (RuntimeException | LinkageError _) {
      // Rethrowing would repeat this method for ever, because a logger class that ran out of memory
      // during its initialization stays broken.
    }
  }

  private ElectionException markFailed(Error cause) {
    ElectionException failure = lifecycle.failure();
    if (failure == null) {
      failure =
          new ElectionException(
              "The elections of node '"
                  + session.node()
                  + "' have failed and stopped: "
                  + cause
                  + ". Close them and open new ones, or restart the process.",
              cause);
      lifecycle.markFailed(failure);
    }
    return failure;
  }
}
