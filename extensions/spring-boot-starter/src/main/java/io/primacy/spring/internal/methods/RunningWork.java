package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.internal.text.Plural;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the {@code @LeaderOnly} calls, futures and job runs of one leadership, so that a handover
 * can wait for them or interrupt them. New work must first pass the {@link Gate}, which admits,
 * delays or refuses it, depending on the {@link LeadershipStage} and the kind of caller ({@link
 * Source}).
 *
 * <p>A handover waits in two steps. First it waits for the <em>early</em> work: what was already
 * running, and the futures and {@code @Async} calls that this starts. During that step ({@link
 * LeadershipStage#DRAINING}), the gate still admits calls from other threads, because the early
 * work may depend on them. Only those calls are <em>late</em>. They might never stop coming, so in
 * the second step the gate refuses new calls, and the handover waits for the rest.
 */
public final class RunningWork {

  /* Applications configure the logging of interrupts under this name. */
  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  /*
   * Waiting uses polling, because plain futures and listener containers do not reliably report
   * their end.
   */
  private static final long POLL_MILLIS = 10;

  /* The innermost call that a thread runs, in any election. */
  private static final ThreadLocal<@Nullable Call> INNERMOST = new ThreadLocal<>();

  private final Leadership leadership;
  private final Gate gate;
  private final LogWriter log;
  private final UnfinishedWork earlyFutures;
  private final UnfinishedWork lateFutures;
  private final Map<String, JobCall> jobs = new ConcurrentHashMap<>(); // The latest run of each.

  /* Both change only under this lock. Lock order: first the gate, then this. */
  private final Map<Thread, Call> running = new ConcurrentHashMap<>();
  // Weak, because an executor can discard a task without telling anybody.
  private final Set<Ticket> tickets = Collections.newSetFromMap(new WeakHashMap<>());

  /** A running method. Nested calls on the same thread count as part of it. */
  public final class Call {

    private final Object name;
    private final boolean early;
    private final @Nullable Call outer = INNERMOST.get();
    private volatile @Nullable String interruptReason;

    private Call(Object name, boolean early) {
      this.name = name;
      this.early = early;
    }

    Leadership leadership() {
      return leadership;
    }

    /**
     * Returns the kind of caller that this method counts as if it calls a {@code @LeaderOnly}
     * method of another election.
     */
    Source asSource() {
      return gate.stage().sourceOfNestedCall();
    }

    boolean wasInterrupted() {
      return interruptReason != null;
    }

    /** Treats asynchronous work as part of this call until it completes. */
    void include(Method method, Future<?> work) {
      UnfinishedWork futures = early ? earlyFutures : lateFutures;
      futures.add(method, work);
      String reason = interruptReason;
      if (reason != null) {
        futures.cancel(reason); // The cancellation happened before this work was added.
      }
    }

    /** Makes a handover wait until the outcome of a job has been stored. */
    public void include(String jobName, JobCall job) {
      jobs.put(jobName, job);
      if (wasInterrupted()) {
        job.markInterrupted();
      }
    }

    void end() {
      INNERMOST.set(outer);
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

  /**
   * Holds up a handover for admitted work that is not inside a method: a queued {@code @Async}
   * call, or an HTTP request that has made a call and is not yet complete.
   */
  final class Ticket {

    private final boolean early;

    private Ticket(boolean early) {
      this.early = early;
    }

    /** Stops counting this work as pending. Has no effect if the call has begun. */
    void release() {
      synchronized (RunningWork.this) {
        tickets.remove(this);
      }
    }
  }

  RunningWork(Leadership leadership, Duration maxWait, LogWriter log) {
    this.leadership = leadership;
    this.gate = new Gate(leadership, maxWait);
    this.log = log;
    this.earlyFutures = new UnfinishedWork(log);
    this.lateFutures = new UnfinishedWork(log);
  }

  Leadership leadership() {
    return leadership;
  }

  Gate gate() {
    return gate;
  }

  /** Returns whether no call will be admitted any more, although work may still be running. */
  boolean isOver() {
    return gate.stage() == LeadershipStage.CLOSED || !leadership.isHeld();
  }

  /** Returns the innermost call that this thread runs, in any election. */
  static @Nullable Call innermost() {
    return INNERMOST.get();
  }

  /** Returns the call that this thread runs under this leadership, or null. */
  synchronized @Nullable Call current() {
    return running.get(Thread.currentThread());
  }

  /**
   * Begins a call on this thread, unless it is refused. May wait at the gate.
   *
   * @param name the method or task, for the log
   */
  @Nullable Call begin(Object name, Supplier<Source> source, @Nullable Ticket ticket) {
    synchronized (this) {
      if (ticket != null && leadership.isHeld() && tickets.remove(ticket)) {
        return addCall(name, ticket.early);
      }
    }
    return gate.admit(name, source, stage -> addCall(name, stage != LeadershipStage.DRAINING));
  }

  private synchronized Call addCall(Object name, boolean early) {
    Call call = new Call(name, early);
    running.put(Thread.currentThread(), call);
    INNERMOST.set(call);
    return call;
  }

  /** Admits work that continues later, unless it is refused. May wait at the gate. */
  @Nullable Ticket reserve(Object name, Supplier<Source> source) {
    Call caller = current();
    synchronized (this) {
      if (caller != null && !caller.wasInterrupted() && leadership.isHeld()) {
        return addTicket(caller.early);
      }
    }
    // An interrupted call must not wait at the gate, so it uses Source.OWN.
    Supplier<Source> effectiveSource = caller == null ? source : () -> Source.OWN;
    return gate.admit(name, effectiveSource, stage -> addTicket(stage != LeadershipStage.DRAINING));
  }

  private synchronized Ticket addTicket(boolean early) {
    Ticket ticket = new Ticket(early);
    tickets.add(ticket);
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

  /** Names the running methods and tasks. Takes no lock. */
  Stream<String> names() {
    return running.values().stream()
        .map(call ->
            call.name instanceof Method method
                ? method.getDeclaringClass().getSimpleName() + "." + method.getName()
                : call.name.toString());
  }

  private synchronized boolean hasEarlyCalls() {
    return running.values().stream().anyMatch(call -> call.early)
        || tickets.stream().anyMatch(ticket -> ticket.early);
  }

  private synchronized boolean hasCalls() {
    return !running.isEmpty() || !tickets.isEmpty();
  }

  /**
   * Waits until a condition holds. Checks it without the lock, because a future can run application
   * code.
   */
  void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      synchronized (this) {
        wait(POLL_MILLIS);
      }
    }
  }

  /**
   * Sets the outcome of the running jobs to interrupted, however they end. Their threads are not
   * affected.
   */
  void abandonJobs() {
    jobs.values().forEach(JobCall::markInterrupted);
  }

  /**
   * Interrupts the calls, cancels the futures, and stops waiting for queued calls.
   *
   * @param reason completes the sentence "Interrupted it, because"
   * @param includeInterrupted whether to include calls that were already interrupted, and may be
   *     cleaning up
   */
  void interrupt(String reason, boolean includeInterrupted) {
    // This comes first, so that an exception caused by the interrupt is not recorded as a failure
    // of the job.
    abandonJobs();
    List<Runnable> warnings = new ArrayList<>();
    synchronized (this) {
      running.forEach((thread, call) -> {
        if (includeInterrupted || !call.wasInterrupted()) {
          call.interruptReason = reason;
          thread.interrupt();
          warnings.add(
              () -> warn("Interrupted " + thread.getName() + ", which runs " + call.name, reason));
        }
      });
      int waiting = tickets.size();
      if (waiting > 0) {
        warnings.add(() ->
            warn(
                "Gave up waiting for "
                    + Plural.of(
                        waiting,
                        "request or queued @Async call",
                        "requests or queued @Async calls"),
                reason));
      }
      tickets.clear();
    }
    warnings.forEach(Runnable::run);
    earlyFutures.cancel(reason);
    lateFutures.cancel(reason);
  }

  private void warn(String action, String reason) {
    log.write(() -> LOG.log(Level.WARNING, "{0}, because {1}", action, reason));
  }
}
