package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs an election's {@link LeaderOnly} JMS and Kafka listeners only while this instance leads, so
 * that a standby consumes no messages.
 *
 * <p>The containers of those listeners are <em>managed</em>: this class starts and stops them. All
 * other containers are <em>unmanaged</em>, but if the application stops one during a handover, the
 * handover waits for it too.
 */
public final class LeaderListeners {

  private final List<ManagedListener> managed = new CopyOnWriteArrayList<>();
  private volatile List<ListenerContainer.Registry> registries = List.of();
  private volatile @Nullable Leadership leadership; // Null while no container may run.
  private volatile List<ListenerContainer> stoppedByApplication = List.of();

  /** Sets where to look for containers that the application stops itself. */
  public void watch(List<ListenerContainer.Registry> newRegistries) {
    registries = newRegistries;
  }

  /** Takes over a container that has not started. A lazy bean can add one at any time. */
  public void add(ListenerContainer container, List<Method> methods, boolean autoStartup) {
    ManagedListener listener = new ManagedListener(container, methods, autoStartup, this::leads);
    managed.add(listener);
    if (leads()) {
      listener.start();
    }
  }

  /** Starts all listeners in the background, and returns a future for each first attempt. */
  List<Future<?>> start(Leadership granted) {
    stoppedByApplication = List.of();
    leadership = granted;
    return managed.stream().<Future<?>>map(ManagedListener::start).toList();
  }

  void stop() {
    leadership = null;
    managed.forEach(ManagedListener::stop);
  }

  /** Stops the containers that somebody has started on a standby. */
  public void stopUnlessLeading() {
    managed.forEach(ManagedListener::stopUnlessLeading);
  }

  void stopUnlessLeading(Method method) {
    managed.stream().filter(each -> each.calls(method)).forEach(ManagedListener::stopUnlessLeading);
  }

  private boolean leads() {
    Leadership current = leadership;
    return current != null && current.isHeld();
  }

  /**
   * Makes {@link #haveStopped} also cover the unmanaged containers that are stopping. A listener of
   * {@link LeadershipEvent.Revoked} may have stopped a container without waiting for it.
   */
  void trackContainersStoppedByApplication() {
    stoppedByApplication =
        registries.stream()
            .flatMap(registry -> registry.unmanaged().stream())
            .filter(ListenerContainer::isStopping)
            .toList();
  }

  boolean haveStopped() {
    return managed.stream().noneMatch(ManagedListener::isStopping)
        && stoppedByApplication.stream().noneMatch(ListenerContainer::isStopping);
  }

  /** Returns whether one of the containers is calling this method with a message. */
  boolean isDelivering(Method method) {
    return managed.stream().anyMatch(each -> each.calls(method))
        && CallStack.hasListenerContainer();
  }

  /**
   * Returns whether this thread may be delivering a message from a container that has outlived the
   * leadership.
   */
  boolean isDeliveringLate() {
    return !stoppedByApplication.isEmpty() && CallStack.hasListenerContainer() && !haveStopped();
  }
}
