package io.primacy.spring;

import static java.util.Objects.requireNonNull;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Runs an election's {@link LeaderOnly} methods while this instance leads, and lets them finish
 * before a handover.
 */
final class LeaderMethods implements Component {

  private static final Logger LOG = System.getLogger(LeaderMethods.class.getName());

  private final String election;
  private final ApplicationEventPublisher events;
  private final StartupWork startupWork = new StartupWork();
  private final UnfinishedWork unfinished;
  // The latest run of each job.
  private final Map<String, JobCall> jobs = new ConcurrentHashMap<>();

  /* All guarded by this. */
  private @Nullable Leadership leadership; // Null while no method may start.
  private final Map<Thread, Call> running = new HashMap<>();

  /** A running method. Nested calls on the same thread count as part of it. */
  private static final class Call {

    private final Leadership leadership;
    private boolean interrupted;

    Call(Leadership leadership) {
      this.leadership = leadership;
    }
  }

  LeaderMethods(String election, ApplicationEventPublisher events) {
    this.election = election;
    this.events = events;
    this.unfinished = new UnfinishedWork(election);
  }

  String election() {
    return election;
  }

  @Override
  public String name() {
    return "methods";
  }

  @Override
  public void start(Activation activation) {
    Leadership granted = activation.leadership();
    try {
      events.publishEvent(new LeadershipEvent.Granted(granted));
    } catch (RuntimeException | Error e) {
      // Other listeners may have started their work.
      events.publishEvent(new LeadershipEvent.Revoked(granted, EndReason.CONTENDER_FAILED));
      throw e;
    }
    synchronized (this) {
      leadership = granted;
    }
  }

  @Override
  public void stop(Activation activation, EndReason reason) {
    synchronized (this) {
      leadership = null;
    }
    LeadershipEvent revoked = new LeadershipEvent.Revoked(activation.leadership(), reason);
    if (reason.isOrderly()) {
      awaitRunning(reason);
      events.publishEvent(revoked);
    } else {
      interruptRunning(reason); // Another instance may already be leading.
      try {
        events.publishEvent(revoked);
      } finally {
        awaitRunning(reason);
      }
    }
  }

  /* This thread is interrupted shortly before the drain limit expires. */
  private void awaitRunning(EndReason reason) {
    while (true) {
      try {
        awaitThreads(); // Wait for the threads first, because they can add unfinished work.
        for (JobCall job : jobs.values()) {
          job.await();
        }
        awaitThreads(); // A job with @Async may have begun meanwhile.
        unfinished.await();
        jobs.clear();
        return;
      } catch (InterruptedException e) {
        interruptRunning(reason);
      }
    }
  }

  private synchronized void awaitThreads() throws InterruptedException {
    while (!running.isEmpty()) {
      wait();
    }
  }

  private void interruptRunning(EndReason reason) {
    // Mark the jobs first, so that an exception caused by the interrupt does not count as a failure
    // of the job.
    jobs.values().forEach(JobCall::interrupt);
    interruptThreads(reason);
    unfinished.cancel();
  }

  private synchronized void interruptThreads(EndReason reason) {
    running.forEach(
        (thread, call) -> {
          LOG.log(
              Level.WARNING,
              "Interrupted {0}, which runs a method with @LeaderOnly, because the leadership of"
                  + " {1} ends: {2}",
              thread.getName(),
              election,
              reason);
          call.interrupted = true;
          thread.interrupt();
        });
  }

  /** The body of a method. */
  interface Body {
    @Nullable Object run(Leadership leadership) throws Exception;
  }

  /**
   * Runs a method. On a standby, a void method is skipped, unless a controller called it: the
   * client would mistake that for success.
   *
   * @param job the job run that the call belongs to. It may start during a handover, because the
   *     store has already recorded its start.
   */
  @Nullable Object run(Method method, @Nullable JobCall job, Body body) throws Exception {
    Call outer = call();
    if (outer != null) {
      return outer.leadership.whileHeld(() -> body.run(outer.leadership));
    }
    Call call = begin(job);
    if (call == null) {
      if (job != null) {
        job.interrupt();
      }
      if (method.getReturnType() == void.class && !ControllerDetector.isInController()) {
        startupWork.skipped(method);
        return null;
      }
      throw NotLeadingException.without(election);
    }
    try {
      return call.leadership.whileHeld(() -> body.run(call.leadership));
    } finally {
      end();
    }
  }

  /**
   * Runs a task as if it were a {@link LeaderOnly} method, if this instance leads. Methods that it
   * calls count as part of it.
   *
   * @return whether it ran
   */
  boolean runIfLeading(Consumer<Leadership> task) {
    Call outer = call();
    Call call = outer != null ? outer : begin(null);
    if (call == null) {
      return false;
    }
    try {
      if (!call.leadership.isHeld()) {
        return false;
      }
      task.accept(call.leadership);
      return true;
    } finally {
      if (outer == null) {
        end();
      }
    }
  }

  /** The leadership of the method that this thread runs. */
  Leadership leadershipOfCall() {
    return requireNonNull(call()).leadership;
  }

  /** Treats asynchronous work as part of the current thread's method until it completes. */
  void include(Method method, Future<?> work) {
    unfinished.add(method, work);
    if (isInterrupted()) {
      unfinished.cancel(); // The cancellation happened before this work was added.
    }
  }

  /**
   * Makes a handover wait until the outcome of the job that this thread is starting has been
   * stored.
   */
  void include(String name, JobCall job) {
    jobs.put(name, job);
    if (isInterrupted()) {
      job.interrupt();
    }
  }

  private synchronized boolean isInterrupted() {
    return requireNonNull(call()).interrupted;
  }

  private synchronized @Nullable Call call() {
    return running.get(Thread.currentThread());
  }

  private synchronized @Nullable Call begin(@Nullable JobCall job) {
    Leadership under = job == null ? leadership : job.hasEnded() ? null : job.leadership();
    if (under == null || !under.isHeld()) {
      return null;
    }
    Call call = new Call(under);
    running.put(Thread.currentThread(), call);
    return call;
  }

  private synchronized void end() {
    Call call = running.remove(Thread.currentThread());
    if (call != null && call.interrupted) {
      // Clear the interrupt, so that it does not affect a pool thread's next task.
      Thread.interrupted();
    }
    notifyAll();
  }
}
