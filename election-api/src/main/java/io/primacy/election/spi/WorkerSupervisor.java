package io.primacy.election.spi;

import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts the worker of a {@link BlockingBackend}, and replaces one that hangs. */
final class WorkerSupervisor {

  private static final Logger LOG = System.getLogger(BlockingBackend.class.getName());

  /* How often the worker is checked per call timeout. */
  private static final int CHECKS_PER_TIMEOUT = 4;

  private static final int MAX_ABANDONED = 20; // Threads that are stuck in the client library.

  private final BlockingStore store;
  private final BackendContext context;
  private final List<Thread> abandoned = new ArrayList<>(); // Confined to the loop.
  private volatile BlockingWorker worker;

  WorkerSupervisor(BlockingStore store) {
    this.store = store;
    this.context = store.context();
    this.worker = BlockingWorker.start(store, "");
    store.queue().handOverTo(worker);
    worker.proceed();
  }

  /** Describes the state of the connection, for the message of a call that gets no response. */
  String describeState() {
    return worker.problem() + worker.replacementReason();
  }

  /** Schedules the next periodic hang check. Without a first call, the worker is never replaced. */
  void scheduleHangCheck() {
    store.loop().schedule(context.callTimeout().dividedBy(CHECKS_PER_TIMEOUT), this::checkWorker);
  }

  /*
   * Replaces the worker if it hangs. A client library without a timeout can wait forever for a
   * server that has disappeared. Checks are counted instead of measuring time, so that a pause of
   * this process does not look like a hang.
   */
  private void checkWorker() {
    if (!store.queue().isActiveConsumer(worker)) { // The backend has closed.
      return;
    }
    scheduleHangCheck();
    if (worker.countHangCheck() > (allowsTwoTimeouts() ? 2 : 1) * CHECKS_PER_TIMEOUT) {
      abandoned.removeIf(thread -> !thread.isAlive());
      if (abandoned.size() < MAX_ABANDONED) {
        replaceWorker();
      }
    }
  }

  /*
   * Returns whether a call may hang for two call timeouts rather than one, and still leave time to
   * renew the session on a new connection.
   */
  private boolean allowsTwoTimeouts() {
    return context.callTimeout().multipliedBy(4).compareTo(context.lease()) <= 0;
  }

  private void replaceWorker() {
    BlockingWorker old = worker;
    String reason =
        "; the client library did not return within "
            + (allowsTwoTimeouts() ? "twice " : "")
            + "the call timeout. Set its timeouts below the call timeout of "
            + context.callTimeout().toMillis()
            + " ms";
    BlockingWorker next;
    try {
      next = BlockingWorker.start(store, reason);
    } catch (OutOfMemoryError noThread) { // The next check tries again.
      old.setProblem("the connection does not respond, and no thread can be created for another");
      return;
    }
    worker = next;
    List<CompletableFuture<?>> unanswered = store.queue().handOverTo(next);
    // Fail these calls before the new worker starts, because no write may be executed twice.
    BackendException failure = new BackendException(store.withStoreName(old.problem() + reason));
    unanswered.forEach(result -> result.completeExceptionally(failure));
    next.proceed();
    abandoned.add(old.thread());
    abortInBackground(old);
    LOG.log(
        old.replacementReason().isEmpty()
            ? Level.WARNING
            : Level.DEBUG, // Warn only once per outage.
        "{0}: replacing a connection that does not respond{1}.",
        store.name(),
        reason);
    if (abandoned.size() >= MAX_ABANDONED) {
      LOG.log(
          Level.WARNING,
          "{0}: {1} threads are stuck in the client library. No connection is replaced until one of them returns.",
          store.name(),
          abandoned.size());
    }
  }

  private void abortInBackground(BlockingWorker old) {
    try {
      abandoned.add(Threads.start(ThreadNames.storeAbort(context.node()), old::abort));
    } catch (OutOfMemoryError noThread) {
      store.loop().schedule(context.callTimeout(), () -> abortInBackground(old));
    }
  }

  /** Waits up to the call timeout for the worker to exit, and aborts it if it does not. */
  void awaitWorker() {
    try {
      worker.thread().join(Math.max(1, context.callTimeout().toMillis()));
      if (worker.thread().isAlive()) {
        worker.abort();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
