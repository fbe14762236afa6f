package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an election's {@link LeaderOnly} JMS and Kafka listeners only while this instance leads, so
 * that a standby consumes no messages.
 *
 * <p>The containers of those listeners are <em>managed</em>: this class starts and stops them. All
 * other containers are <em>unmanaged</em>, but if the application stops one during a handover, the
 * handover waits for it too. An unmanaged container becomes managed if its listener fails because
 * of a refused call (see {@link Refusals}).
 */
public final class LeaderListeners {

  private static final Logger LOG = System.getLogger("io.primacy.spring.ManagedListener");

  private final String election;
  private final List<ManagedListener> managed = new CopyOnWriteArrayList<>();
  private final Map<ListenerContainer, ManagedListener> adopted = new ConcurrentHashMap<>();
  private volatile List<ListenerContainer.Registry> registries = List.of();
  private volatile @Nullable Leadership leadership; // Null while no container may run.
  private volatile List<ListenerContainer> stoppedByApplication = List.of();

  LeaderListeners(String election) {
    this.election = election;
  }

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

  /**
   * Stops a container whose listener was refused, and from now on runs it only while this instance
   * leads. If it stayed stopped, nobody would consume its messages after a failover.
   */
  void adopt(ListenerContainer container) {
    ManagedListener listener =
        new ManagedListener(container, List.of(), /* autoStartup= */ true, this::leads);
    ManagedListener earlier = adopted.putIfAbsent(container, listener);
    if (earlier != null) {
      earlier.stopUnlessLeading();
      return;
    }
    managed.add(listener);
    listener.stopUnlessLeading();
    // Without auto-startup, the application already follows the leadership events.
    if (container.isAutoStartup()) {
      LOG.log(
          Level.ERROR,
          "Stopped the listener {0} until this instance leads {1}, because it has failed with a"
              + " NotLeadingException from a @LeaderOnly method. Put @LeaderOnly on the listener"
              + " itself. If every instance receives its own copy of each message, catch the"
              + " exception in the listener instead.",
          container.name(),
          election);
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
    return havePlainListenersStopped() && managed.stream().noneMatch(ManagedListener::isStopping);
  }

  /**
   * Returns whether the stopped listeners without {@link LeaderOnly} have finished their messages.
   * The work of the others counts as a call, and their containers may be waiting for a broker.
   */
  boolean havePlainListenersStopped() {
    stoppedByApplication =
        stoppedByApplication.stream().filter(ListenerContainer::isStopping).toList();
    return busyPlainListeners().findAny().isEmpty();
  }

  /** Names the listeners for which {@link #havePlainListenersStopped} waits. Does not block. */
  Stream<String> busyPlainListeners() {
    return Stream.concat(
        stoppedByApplication.stream().map(ListenerContainer::name),
        adopted.values().stream().filter(ManagedListener::isStopping).map(ManagedListener::name));
  }

  /** Returns whether one of the containers is calling this method with a message. */
  boolean isDelivering(Method method) {
    return managed.stream().anyMatch(each -> each.calls(method))
        && CallStack.hasListenerContainer();
  }
}
