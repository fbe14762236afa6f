package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.LowMemory;
import io.primacy.election.internal.admin.TimeLimited;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts components in order and stops them in the reverse order, each within a limit. A call that
 * does not return is interrupted, then abandoned and reported as stuck; until it has returned, no
 * component starts, and a planned handover waits.
 *
 * <p>If the process halts because of such a call ({@link WhenStuck#HALT}), all components together
 * must stop before the drain limit expires, or before the lease of a lost leadership does.
 */
final class ComponentRunner implements LeaderWork, WorkReports {

  private static final Logger LOG = System.getLogger(ComponentRunner.class.getName());
  private static final Duration LEASE_CHECK_INTERVAL = Duration.ofMillis(10);
  private static final String NO_MEMORY = "there is no memory to stop the components";

  private final List<Component> components;
  private final Supplier<LifecycleSettings> settings;
  private final Timing timing;
  private final Halt halt;
  private final LogWriter log;
  private final ThreadFactory threads;

  // The running components, latest first. Needs no lock, because calls never overlap.
  private final ArrayDeque<Component> started = new ArrayDeque<>();
  // The call that is stopping the first of these, kept so that a retry does not stop it twice.
  private @Nullable ComponentCall stopCall;
  // Warnings about interrupted stops. Each log line can delay a halt, so they are logged together
  // at the end, or with the report of a stuck component.
  private final List<String> interruptWarnings = new ArrayList<>();
  // For each stuck component, the token of the leadership in which it got stuck.
  private final Map<String, Long> stuck = new ConcurrentSkipListMap<>();

  // The components that are inside start or stop, by name.
  private final Map<String, Component> inCall = new ConcurrentSkipListMap<>();

  ComponentRunner(
      List<Component> components,
      Supplier<LifecycleSettings> settings,
      Timing timing,
      Halt halt,
      LogWriter log,
      ThreadFactory threads) {
    this.components = List.copyOf(components);
    this.settings = settings;
    this.timing = timing;
    this.halt = halt;
    this.log = log;
    this.threads = threads;
  }

  @Override
  public String start(Activation activation, Reports reports) throws StartFailedException {
    refuseWhileStuck();
    for (Component component : components) {
      if (activation.isCancelled()) {
        break;
      }
      int number = started.size() + 1;
      reports.progress("starting " + component.name() + ", " + number + " of " + components.size());
      start(component, activation, reports);
    }
    return components.isEmpty() ? "nothing to start" : started.size() + " started";
  }

  @Override
  public WorkReports workReports() {
    return this;
  }

  @Override
  public boolean hasStuckWork() {
    return !stuck.isEmpty();
  }

  @Override
  public String describeWork() {
    return inCall.entrySet().stream()
        .map(each ->
            each.getValue() instanceof TimeLimited own && !own.runningWork().isEmpty()
                ? own.runningWork()
                : "the component " + each.getKey())
        .reduce((first, second) -> first + ", " + second)
        .orElse("a component");
  }

  @Override
  public boolean hasStartLimit() {
    return true;
  }

  @Override
  public void stop(Activation activation, EndReason reason, Reports reports) {
    while (!started.isEmpty()) {
      Component component = started.element();
      try {
        reports.progress("stopping " + component.name() + ", " + (started.size() - 1) + " left");
        stop(component, activation, reason, reports);
        started.pop();
        stopCall = null;
      } catch (OutOfMemoryError _) { // Nobody else would stop the components, so this is retried.
        if (haltsWhenStuck()) {
          halt.now(NO_MEMORY, Duration.ZERO);
        }
        LowMemory.pause();
      }
    }
    if (!interruptWarnings.isEmpty()) {
      String warning = takeInterruptWarnings();
      log.write(() -> LOG.log(Level.WARNING, warning));
    }
  }

  private void refuseWhileStuck() throws StartFailedException {
    Optional<Map.Entry<String, Long>> first = stuck.entrySet().stream().findFirst();
    if (first.isPresent()) {
      throw new StartFailedException(
          first.get().getKey() + " has not stopped since token " + first.get().getValue(), null);
    }
  }

  private void start(Component component, Activation activation, Reports reports)
      throws StartFailedException {
    Duration limit = settings.get().startLimit();
    announceTimeLimit(limit, component);
    ComponentCall call = begin("start", component, activation, () -> component.start(activation));
    boolean inTime = call.await(limit, activation.cancelled());
    if (!inTime) {
      call.interrupt();
      if (!activation.isCancelled()) {
        String warning =
            interruptMessage(
                "start", component, activation, describeLifecycleLimit("start", limit));
        log.write(() -> LOG.log(Level.WARNING, warning));
      }
      if (!awaitReturn(call, stopLimit(activation), activation)) {
        abandon(
            call,
            component,
            activation,
            reports,
            "did not return from start",
            /* starting= */ true);
        throwUnlessCancelled(
            activation, startTimeoutMessage(component, limit) + ", and did not return", null);
        return;
      }
    }
    Optional<Throwable> thrown = call.thrown();
    if (thrown.isEmpty()) {
      started.push(component);
    }
    if (!inTime) {
      throwUnlessCancelled(activation, startTimeoutMessage(component, limit), thrown.orElse(null));
    } else if (thrown.isPresent()) {
      String problem = component.name() + " did not start: " + thrown.get();
      throwUnlessCancelled(activation, problem, thrown.get());
    }
  }

  private static void announceTimeLimit(Duration limit, Component component) {
    if (component instanceof TimeLimited limited) {
      limited.setNextCallTimeout(limit);
    }
  }

  private static String startTimeoutMessage(Component component, Duration limit) {
    return component.name() + " did not start within " + limit.toMillis() + " ms";
  }

  /* A start that fails because the leadership ends is not a failure of this node. */
  private static void throwUnlessCancelled(
      Activation activation, String problem, @Nullable Throwable cause)
      throws StartFailedException {
    if (!activation.isCancelled()) {
      throw new StartFailedException(problem, cause);
    }
  }

  private void stop(Component component, Activation activation, EndReason reason, Reports reports) {
    Duration limit = stopLimit(activation);
    announceTimeLimit(limit, component);
    Duration beforeInterrupt = nineTenths(limit);
    long startNanos = System.nanoTime();
    ComponentCall call;
    try {
      call =
          stopCall != null
              ? stopCall
              : begin(
                  "stop",
                  component,
                  activation,
                  () -> component.stop(activation, effectiveReason(activation, reason)));
      stopCall = call;
    } catch (OutOfMemoryError _) { // This is how Java reports that it cannot create a thread.
      if (haltsWhenStuck()) {
        halt.now(
            "no thread can be created to stop " + component.name() + " in " + activation,
            timeLeft(activation));
      }
      // Stop the component on this thread. Only the drain limit then bounds the call.
      stopOnCurrentThread(component, activation, reason);
      return;
    }
    if (!awaitReturn(call, beforeInterrupt, activation)) {
      call.interrupt();
      // The wait ends before its timeout only if the lease is about to expire.
      boolean leaseEnds = System.nanoTime() - startNanos < beforeInterrupt.toNanos();
      boolean returned = awaitReturn(call, limit.minus(beforeInterrupt), activation);
      boolean late = System.nanoTime() - startNanos >= limit.toNanos();
      interruptWarnings.add(
          interruptMessage(
              "stop", component, activation, describeStopLimit(limit, leaseEnds, activation)));
      if (!returned) {
        String problem =
            "did not stop "
                + (late ? "within " + limit.toMillis() + " ms" : "before the lease ended");
        abandon(call, component, activation, reports, problem, /* starting= */ false);
        return;
      }
    }
    call.thrown().ifPresent(thrown -> warn(component, activation, thrown));
  }

  /** Describes the setting that limited the time for a stop; see {@link #stopLimit}. */
  private String describeStopLimit(Duration limit, boolean leaseEnds, Activation activation) {
    Duration perComponent = settings.get().stopLimit();
    if (leaseEnds) {
      return describeSetting("election.timing.lease", timing.lease());
    } else if (limit.equals(perComponent) && !perComponent.equals(timing.drainLimit())) {
      return describeLifecycleLimit("stop", perComponent);
    } else if (haltsWhenStuck() && wasLost(activation)) {
      return describeSetting("election.timing.margin", timing.margin());
    }
    return describeSetting("election.timing.drain-limit", timing.drainLimit())
        + (sourceOfLimits().isPresent() ? "" : ", which also limits primacy.lifecycle.stop-limit");
  }

  private String describeLifecycleLimit(String call, Duration value) {
    return sourceOfLimits()
        .map(source ->
            "the " + call + " limit (" + value.toMillis() + " ms). Raise it with " + source)
        .orElseGet(() -> describeSetting("lifecycle." + call + "-limit", value));
  }

  /*
   * Returns where the user sets the limits, if a component says so. The Spring Boot starter's
   * component does, and its answer also applies to the application's own components.
   */
  private Optional<String> sourceOfLimits() {
    return components.stream()
        .filter(TimeLimited.class::isInstance)
        .map(component -> ((TimeLimited) component).sourceOfLimits())
        .findFirst();
  }

  private static String describeSetting(String key, Duration value) {
    return "primacy." + key + " (" + value.toMillis() + " ms)";
  }

  private static String interruptMessage(
      String call, Component component, Activation activation, String setting) {
    return "Interrupted the %s of %s in %s, because it took too long for %s"
        .formatted(call, component.name(), activation, setting);
  }

  private String takeInterruptWarnings() {
    String all = String.join(". ", interruptWarnings);
    interruptWarnings.clear();
    return all;
  }

  /*
   * Replaces an orderly reason once the leadership is no longer held, because that reason would
   * tell the component that it may still finish its work.
   */
  private static EndReason effectiveReason(Activation activation, EndReason original) {
    return original.isOrderly() && !activation.leadership().isHeld()
        ? EndReason.LEASE_EXPIRED
        : original;
  }

  private boolean haltsWhenStuck() {
    return settings.get().whenStuck() == WhenStuck.HALT;
  }

  /*
   * Returns how long the next component may take to stop. With HALT, all components share nine
   * tenths of the drain limit, because another node takes over when it expires. After a sudden loss
   * of leadership, they share only the safety margin that other nodes add to the lease.
   */
  private Duration stopLimit(Activation activation) {
    Duration perComponent = settings.get().stopLimit();
    if (!haltsWhenStuck()) {
      return perComponent;
    }
    Duration sharedLimit = wasLost(activation) ? timing.margin() : nineTenths(timing.drainLimit());
    Duration left = sharedLimit.minus(activation.sinceCancelled());
    return left.isNegative()
        ? Duration.ZERO
        : left.compareTo(perComponent) < 0 ? left : perComponent;
  }

  /* Returns the time until the lease or the drain limit expires, and another node may take over. */
  private Duration timeLeft(Activation activation) {
    Duration lease = activation.leadership().remaining();
    Duration drain = timing.drainLimit().minus(activation.sinceCancelled());
    return lease.compareTo(drain) < 0 ? lease : drain;
  }

  private static Duration nineTenths(Duration all) {
    return all.multipliedBy(9).dividedBy(10);
  }

  private static boolean wasLost(Activation activation) {
    return activation.reason().filter(reason -> !reason.isOrderly()).isPresent();
  }

  /*
   * Waits for a call, and returns whether it has returned. With HALT, the wait also ends just
   * before the lease expires, as it will if the store is unreachable.
   */
  private boolean awaitReturn(ComponentCall call, Duration limit, Activation activation) {
    if (!haltsWhenStuck() || wasLost(activation)) {
      return call.await(limit);
    }
    long until = System.nanoTime() + limit.toNanos();
    while (activation.leadership().remaining().compareTo(LEASE_CHECK_INTERVAL) > 0) {
      Duration left = Duration.ofNanos(until - System.nanoTime());
      if (left.compareTo(LEASE_CHECK_INTERVAL) <= 0) {
        return call.await(left);
      }
      if (call.await(LEASE_CHECK_INTERVAL)) {
        return true;
      }
    }
    return call.await(Duration.ZERO);
  }

  /** Gives up waiting for a call, and reports its component as stuck until the call returns. */
  private void abandon(
      ComponentCall call,
      Component component,
      Activation activation,
      Reports reports,
      String problem,
      boolean starting) {
    String message = component.name() + " " + problem;
    String where =
        call.topStackFrames() + (interruptWarnings.isEmpty() ? "" : ". " + takeInterruptWarnings());
    log.write(() -> LOG.log(Level.WARNING, "{0} in {1}; it is at {2}", message, activation, where));
    stuck.put(component.name(), activation.token().value());
    reports.stuck(component.name(), problem);
    if (haltsWhenStuck()) {
      halt.now(message + " in " + activation, timeLeft(activation));
    }
    call.whenReturned(thrown -> {
      // The start succeeded after it was abandoned, so nothing else will stop the component.
      if (starting && thrown.isEmpty()) {
        EndReason reason = activation.reason().orElse(EndReason.CONTENDER_FAILED);
        stopOnCurrentThread(component, activation, reason);
      }
      stuck.remove(component.name());
      reports.freed(component.name());
    });
  }

  private void stopOnCurrentThread(Component component, Activation activation, EndReason reason) {
    try {
      component.stop(activation, effectiveReason(activation, reason));
    } catch (Exception | Error e) {
      warn(component, activation, e);
    }
  }

  private void warn(Component component, Activation activation, Throwable thrown) {
    try {
      String message =
          component.name()
              + " threw an exception while stopping in "
              + activation
              + ". It counts as stopped, but its work may still be running";
      log.write(() -> LOG.log(Level.WARNING, message, thrown));
    } catch (OutOfMemoryError _) {
      // Drop the warning. Throwing would cause a retry, which could stop the component twice.
    }
  }

  private ComponentCall begin(
      String action, Component component, Activation activation, ComponentCall.Body body) {
    String name = activation.election() + "-" + activation.token();
    String key = String.valueOf(component.name());
    return ComponentCall.begin(
        action + "-" + key + "-" + name,
        () -> {
          inCall.put(key, component);
          try {
            body.run();
          } finally {
            inCall.remove(key);
          }
        },
        threads);
  }
}
