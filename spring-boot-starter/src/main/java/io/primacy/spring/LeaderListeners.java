package io.primacy.spring;

import io.primacy.election.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the containers of an election's {@link LeaderOnly} message listeners while this instance
 * leads. It uses no lock, because containers call the broker and the application.
 */
final class LeaderListeners {

  private static final Logger LOG = System.getLogger(LeaderListeners.class.getName());

  private final String election;
  private final List<Managed> managed = new CopyOnWriteArrayList<>();
  private volatile List<ListenerContainer.Registry> registries = List.of();
  private volatile @Nullable Leadership leadership; // Null while no container may run.
  private volatile List<ListenerContainer> stopping = List.of();

  private static final class Managed {

    final ListenerContainer container;
    final List<Method> methods;
    final boolean autoStartup;

    /* Without auto-startup, a container continues as the application left it. */
    volatile boolean resumes;
    volatile boolean startedWithGranted;

    Managed(ListenerContainer container, List<Method> methods, boolean autoStartup) {
      this.container = container;
      this.methods = methods;
      this.autoStartup = autoStartup;
    }

    boolean isWanted() {
      return autoStartup || resumes;
    }

    void pause() {
      try {
        if (container.isRunning() && !startedWithGranted) {
          resumes = true;
        }
        container.stop();
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "Cannot stop the listener " + methods.get(0), e);
      }
    }
  }

  LeaderListeners(String election) {
    this.election = election;
  }

  /** Sets where to look for containers that the application stops itself. */
  void watch(List<ListenerContainer.Registry> all) {
    registries = all;
  }

  /** Takes over a container that has not started. A lazy bean can add one at any time. */
  void add(ListenerContainer container, List<Method> methods, boolean autoStartup) {
    managed.add(new Managed(container, methods, autoStartup));
    if (autoStartup && leads()) {
      container.start();
      stopUnlessLeading();
    }
  }

  void start(Leadership granted) {
    stopping = List.of();
    leadership = granted;
    for (Managed each : managed) {
      each.startedWithGranted = each.container.isRunning();
      if (each.isWanted()) {
        each.resumes = false;
        each.container.start();
      } else if (!each.startedWithGranted) {
        LOG.log(
            Level.WARNING,
            "This instance leads {0}, but does not start the listener {1}, because its auto-startup"
                + " is off. To start it with each leadership, remove that setting.",
            election,
            each.methods.get(0));
      }
    }
  }

  void stop() {
    leadership = null;
    stopping = managed.stream().map(each -> each.container).toList();
    managed.forEach(Managed::pause);
  }

  /** Stops the containers after a loss of the lease, or if somebody started them on a standby. */
  void stopUnlessLeading() {
    for (Managed each : managed) {
      if (!leads()) {
        each.pause();
        if (leads() && each.isWanted()) {
          each.container.start(); // A leadership began in between.
        }
      }
    }
  }

  private boolean leads() {
    Leadership present = leadership;
    return present != null && present.isHeld();
  }

  /** A listener of {@link LeadershipEvent.Revoked} may not have waited for its container. */
  void includeThoseStoppedByTheApplication() {
    Stream<ListenerContainer> all =
        registries.stream().flatMap(registry -> registry.containers().stream());
    stopping = Stream.concat(stopping.stream(), all).filter(ListenerContainer::isStopping).toList();
  }

  boolean haveStopped() {
    return stopping.stream().noneMatch(ListenerContainer::isStopping);
  }

  /** Whether one of the containers is calling this method with a message. */
  boolean isDelivering(Method method) {
    return managed.stream().anyMatch(each -> each.methods.contains(method))
        && CallStack.hasListenerContainer();
  }

  /** Whether this thread may have a message of a container that has outlived the leadership. */
  boolean isDeliveringLate() {
    return !haveStopped() && CallStack.hasListenerContainer();
  }
}
