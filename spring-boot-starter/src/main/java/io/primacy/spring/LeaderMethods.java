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
 * Runs the methods with {@link LeaderOnly} of one election while this instance leads. Lets them
 * finish before another instance leads.
 */
final class LeaderMethods implements Component {

  private static final Logger LOG = System.getLogger(LeaderMethods.class.getName());

  private final String election;
  private final ApplicationEventPublisher events;
  private final StartupWork startupWork = new StartupWork();
  private final UnfinishedWork unfinished;
  private final Map<String, JobCall> jobs = new ConcurrentHashMap<>(); // The last run of each.

  /* All guarded by this. */
  private @Nullable Leadership leadership; // Only while methods may begin.
  private final Map<Thread, Call> running = new HashMap<>();

  /** A method that runs. Methods that it calls on the same thread belong to it. */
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
      interruptRunning(reason); // Another instance may lead already.
      try {
        events.publishEvent(revoked);
      } finally {
        awaitRunning(reason);
      }
    }
  }

  /* This thread is interrupted when little of the drain limit is left. */
  private void awaitRunning(EndReason reason) {
    while (true) {
      try {
        awaitThreads(); // First, because only they add unfinished work.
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
    // First, so that the exception of an interrupted job does not count as its own failure.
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
   * Runs a method. If this instance does not lead, leaves out a method without a result, except for
   * a controller: its caller would take that for success.
   *
   * @param job the run of a job that the call belongs to. It may begin during a handover, because
   *     the store already contains its start.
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
   * Runs a task if this instance leads, like a method. The methods that it calls belong to it.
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

  /** Lets work count as a part of the method that this thread runs, until the work is done. */
  void include(Method method, Future<?> work) {
    unfinished.add(method, work);
    if (isInterrupted()) {
      unfinished.cancel(); // The other work was cancelled before this was added.
    }
  }

  /** Lets a handover wait until the store contains the end of the job that this thread begins. */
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
      Thread.interrupted(); // The thread may belong to a pool, and its next task is not concerned.
    }
    notifyAll();
  }
}
