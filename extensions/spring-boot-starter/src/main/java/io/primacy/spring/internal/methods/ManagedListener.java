package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.StarterThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Starts and stops the container of a {@link LeaderOnly} listener on a thread of its own. Any call
 * of a container can block while its broker is down, and that must not hold up the election.
 */
final class ManagedListener {

  private static final Logger LOG = System.getLogger("io.primacy.spring.ManagedListener");

  private static final long POLL_MILLIS = 10;
  private static final long FIRST_RETRY_MILLIS = 500;
  private static final long MAX_RETRY_MILLIS = 30_000;
  private static final long SLOW_START_SECONDS = 15;

  private final ListenerContainer container;
  private final List<Method> methods;
  private final boolean autoStartup;
  private final BooleanSupplier leads;
  private final ScheduledExecutorService executor = StarterThreads.onDemand("listener");

  private volatile Future<?> attempt = CompletableFuture.completedFuture(null);
  private volatile Future<?> stopped = CompletableFuture.completedFuture(null);
  private volatile boolean connecting;

  /*
   * A container without auto-startup is restarted only if it was running when Primacy stopped it,
   * and had not been started by a listener of Granted.
   */
  private volatile boolean shouldResume;
  private volatile boolean startedByGrantedListener;

  ManagedListener(
      ListenerContainer container,
      List<Method> methods,
      boolean autoStartup,
      BooleanSupplier leads) {
    this.container = container;
    this.methods = methods;
    this.autoStartup = autoStartup;
    this.leads = leads;
  }

  String name() {
    return container.name();
  }

  boolean calls(Method method) {
    return methods.contains(method);
  }

  /**
   * Starts the container, and retries for as long as this instance leads. The result is that of the
   * first attempt.
   */
  synchronized Future<?> start() {
    attempt = executor.submit(this::startIfWanted);
    return attempt;
  }

  private void startIfWanted() {
    startedByGrantedListener = container.isRunning();
    if (autoStartup || shouldResume) {
      connect(FIRST_RETRY_MILLIS);
    } else if (!startedByGrantedListener) {
      warn(
          "does not start although this instance leads, because its auto-startup is off. To start"
              + " it with each leadership, remove that setting.");
    }
  }

  private void connect(long retryMillis) {
    if (!leads.getAsBoolean()) {
      return;
    }
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    returned
        .completeOnTimeout(false, SLOW_START_SECONDS, TimeUnit.SECONDS)
        .thenAccept(inTime -> {
          if (!inTime) {
            warn("has not started yet. Check that its broker can be reached.");
          }
        });
    connecting = true;
    try {
      container.start();
      shouldResume = false;
    } catch (RuntimeException | Error e) {
      LOG.log(
          Level.WARNING,
          "Cannot start the listener " + name() + ". Primacy retries while it leads.",
          e);
      stopOnCurrentThread(); // Kafka's container counts as running after a failed start.
      retryIn(retryMillis);
    } finally {
      connecting = false;
      returned.complete(true);
    }
  }

  private synchronized void retryIn(long millis) {
    long next = Math.min(2 * millis, MAX_RETRY_MILLIS);
    attempt = executor.schedule(() -> connect(next), millis, TimeUnit.MILLISECONDS);
  }

  synchronized void stop() {
    attempt.cancel(/* mayInterruptIfRunning= */ true);
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    stopped = result;
    executor.execute(() -> {
      stopOnCurrentThread();
      completeWhenStopped(result);
    });
  }

  private void completeWhenStopped(CompletableFuture<Boolean> result) {
    if (container.isStopping()) {
      executor.schedule(() -> completeWhenStopped(result), POLL_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      result.complete(true);
    }
  }

  /**
   * Returns whether the stopped container may still be processing a message. A container that is
   * still connecting to its broker has no message.
   */
  boolean isStopping() {
    return !stopped.isDone() && !connecting;
  }

  /** Stops the container before this thread can receive another message. */
  void stopUnlessLeading() {
    if (!leads.getAsBoolean()) {
      stopOnCurrentThread();
      if (leads.getAsBoolean()) {
        start(); // A leadership began in between.
      }
    }
  }

  private void stopOnCurrentThread() {
    try {
      if (container.isRunning() && !startedByGrantedListener) {
        shouldResume = true;
      }
      container.stop();
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "Cannot stop the listener " + name(), e);
    }
  }

  private void warn(String problem) {
    LOG.log(Level.WARNING, "The listener {0} {1}", name(), problem);
  }
}
