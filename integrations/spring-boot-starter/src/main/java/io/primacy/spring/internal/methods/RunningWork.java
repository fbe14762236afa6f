package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.spring.internal.methods.Admission.Source;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls, futures and job runs of one leadership. Work is <em>early</em> if it began before the
 * drain, or was started by such work. A drain cannot wait for the rest until admission is closed,
 * because new calls may never stop coming.
 */
public final class RunningWork {

  /* Applications configure the logging of interrupts under this name. */
  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  /* Plain futures and listener containers do not reliably report their end. */
  private static final long POLL_MILLIS = 10;

  private final Leadership leadership;
  private final long since = System.nanoTime();
  private final UnfinishedWork earlyFutures = new UnfinishedWork();
  private final UnfinishedWork lateFutures = new UnfinishedWork();
  private final Map<String, JobCall> jobs = new ConcurrentHashMap<>(); // The latest run of each.

  /* All guarded by this. */
  private Admission admission = Admission.STARTING;
  private final Map<Thread, Call> running = new HashMap<>();
  // Weak, because an executor can discard a task without telling anybody.
  private final Set<Ticket> queued = Collections.newSetFromMap(new WeakHashMap<>());

  /** A running method. Nested calls on the same thread count as part of it. */
  public final class Call {

    private final Object name;
    private final boolean early;
    private volatile @Nullable String interruptedBecause;

    private Call(Object name, boolean early) {
      this.name = name;
      this.early = early;
    }

    Leadership leadership() {
      return leadership;
    }

    boolean wasInterrupted() {
      return interruptedBecause != null;
    }

    /** Treats asynchronous work as part of this call until it completes. */
    void include(Method method, Future<?> work) {
      UnfinishedWork futures = early ? earlyFutures : lateFutures;
      futures.add(method, work);
      String why = interruptedBecause;
      if (why != null) {
        futures.cancel(why); // The cancellation happened before this work was added.
      }
    }

    /** Makes a handover wait until the outcome of a job has been stored. */
    public void include(String jobName, JobCall job) {
      jobs.put(jobName, job);
      if (wasInterrupted()) {
        job.interrupt();
      }
    }

    void end() {
      synchronized (RunningWork.this) {
        running.remove(Thread.currentThread());
        if (wasInterrupted()) {
          // Clear the interrupt, so that it does not affect a pool thread's next task.
          Thread.interrupted();
        }
        RunningWork.this.notifyAll();
      }
    }
  }

  /** Admitted work outside a method: a queued {@code @Async} call, or the rest of a request. */
  final class Ticket {

    private final boolean early;

    private Ticket(boolean early) {
      this.early = early;
    }

    /** Has no effect if the call has begun. */
    void release() {
      synchronized (RunningWork.this) {
        queued.remove(this);
      }
    }
  }

  RunningWork(Leadership leadership) {
    this.leadership = leadership;
  }

  Leadership leadership() {
    return leadership;
  }

  synchronized void enter(Admission next) {
    admission = next;
  }

  /** Whether the leadership is still starting, and has been for less than the limit. */
  synchronized boolean isStarting(Duration limit) {
    return admission == Admission.STARTING
        && leadership.isHeld()
        && System.nanoTime() - since < limit.toNanos();
  }

  /** Whether no call will be admitted any more. */
  synchronized boolean isOver() {
    return admission == Admission.CLOSED || !leadership.isHeld();
  }

  /** The call that this thread runs. */
  synchronized @Nullable Call current() {
    return running.get(Thread.currentThread());
  }

  /**
   * Begins a call on this thread, unless it is refused.
   *
   * @param name the method or task, for the log
   */
  synchronized @Nullable Call begin(Object name, Supplier<Source> source, @Nullable Ticket ticket) {
    if (!leadership.isHeld()) {
      return null;
    }
    Call call;
    if (ticket != null && queued.remove(ticket)) {
      call = new Call(name, ticket.early);
    } else if (admission.admits(source)) {
      call = new Call(name, admission != Admission.DRAINING);
    } else {
      return null;
    }
    running.put(Thread.currentThread(), call);
    return call;
  }

  /** Admits work that continues later, unless it is refused. */
  synchronized @Nullable Ticket reserve(Supplier<Source> source) {
    Call caller = current();
    boolean continues = caller != null && !caller.wasInterrupted();
    if (!leadership.isHeld() || !(continues || admission.admits(source))) {
      return null;
    }
    Ticket ticket =
        new Ticket((caller != null && continues) ? caller.early : admission != Admission.DRAINING);
    queued.add(ticket);
    return ticket;
  }

  /* Checks the calls first, because they can add futures and jobs. */
  boolean hasEarlyWorkEnded() {
    return !hasEarlyCalls()
        && earlyFutures.isDone()
        && jobs.values().stream().allMatch(JobCall::isSettled);
  }

  boolean hasEnded() {
    return !hasCalls() && hasEarlyWorkEnded() && lateFutures.isDone();
  }

  private synchronized boolean hasEarlyCalls() {
    return running.values().stream().anyMatch(call -> call.early)
        || queued.stream().anyMatch(ticket -> ticket.early);
  }

  private synchronized boolean hasCalls() {
    return !running.isEmpty() || !queued.isEmpty();
  }

  /** Checks the condition without the lock, because a future can run application code. */
  void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      synchronized (this) {
        wait(POLL_MILLIS);
      }
    }
  }

  /** Records the running jobs as unfinished, however they end. */
  void abandonJobs() {
    jobs.values().forEach(JobCall::interrupt);
  }

  /**
   * Interrupts the calls, cancels the futures, and stops waiting for queued calls.
   *
   * @param why completes the sentence "Interrupted it, because"
   * @param again whether to include calls that were already interrupted, and may be cleaning up
   */
  void interrupt(String why, boolean again) {
    abandonJobs(); // First, so that an exception caused by the interrupt is no failure of the job.
    List<Runnable> warnings = new ArrayList<>();
    synchronized (this) {
      running.forEach(
          (thread, call) -> {
            if (again || !call.wasInterrupted()) {
              call.interruptedBecause = why;
              thread.interrupt();
              warnings.add(
                  () -> warn("Interrupted " + thread.getName() + ", which runs " + call.name, why));
            }
          });
      int waiting = queued.size();
      if (waiting > 0) {
        warnings.add(
            () -> warn("Gave up waiting for " + waiting + " requests or queued @Async calls", why));
      }
      queued.clear();
    }
    warnings.forEach(Runnable::run);
    earlyFutures.cancel(why);
    lateFutures.cancel(why);
  }

  private static void warn(String what, String why) {
    LOG.log(Level.WARNING, "{0}, because {1}", what, why);
  }
}
