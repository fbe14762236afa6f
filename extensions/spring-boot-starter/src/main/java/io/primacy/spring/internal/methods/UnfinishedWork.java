package io.primacy.spring.internal.methods;

import io.primacy.election.internal.text.LogWriter;
import io.primacy.spring.LeaderOnly;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * The futures and subscriptions that have outlived their {@link LeaderOnly} methods. A handover
 * waits for them, and cancels those that take too long. This class uses no lock, because a future
 * can run application code.
 */
final class UnfinishedWork {

  private static final Logger LOG = System.getLogger("io.primacy.spring.UnfinishedWork");

  private final Set<Entry> entries = ConcurrentHashMap.newKeySet();
  private final LogWriter logWriter;

  /*
   * This is not a record, because entries need identity: several calls can return the same future,
   * and its class may override equals.
   */
  private static final class Entry {

    private final Method method;
    private final Future<?> work;

    Entry(Method method, Future<?> work) {
      this.method = method;
      this.work = work;
    }
  }

  UnfinishedWork(LogWriter logWriter) {
    this.logWriter = logWriter;
  }

  void add(Method method, Future<?> work) {
    Entry entry = new Entry(method, work);
    entries.add(entry);
    if (work instanceof CompletableFuture<?> completable) {
      completable.whenComplete((_, _) -> entries.remove(entry));
    } else {
      // Other futures have no completion callback, so finished entries are purged here.
      entries.removeIf(each -> each.work.isDone());
    }
  }

  boolean isDone() {
    return entries.stream().allMatch(entry -> entry.work.isDone());
  }

  /**
   * Cancels and forgets all work. This cannot wait for the tasks to stop, because a cancelled
   * future counts as done while its task still runs.
   *
   * @param reason the text that follows "because" in the warning, including its full stop
   */
  void cancel(String reason) {
    for (Entry entry : List.copyOf(entries)) {
      if (entries.remove(entry) && !entry.work.isDone()) {
        cancel(entry.method, entry.work, reason);
      }
    }
  }

  private void cancel(Method method, Future<?> work, String reason) {
    logWriter.write(() ->
        LOG.log(
            Level.WARNING,
            "Cancelled the work of {0}, because {1} A task that ignores"
                + " cancellation, as that of a CompletableFuture does, keeps running.",
            method,
            reason));
    try {
      work.cancel(/* mayInterruptIfRunning= */ true);
    } catch (RuntimeException e) {
      logWriter.write(() ->
          LOG.log(Level.WARNING, "The future of " + method + " refused the cancellation.", e));
    }
  }
}
