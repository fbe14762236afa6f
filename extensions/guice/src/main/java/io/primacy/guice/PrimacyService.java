package io.primacy.guice;

import com.google.inject.Inject;
import com.google.inject.Provider;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeStatus;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Starts and closes an injector's elections. Thread-safe.
 *
 * <p>These methods work before {@link #start}, so the application's constructors can call them:
 *
 * <ul>
 *   <li>on the injected {@link Elections}: {@code config}, {@code node}, {@code election}, {@code
 *       locks} and {@code failed};
 *   <li>on a {@link LeaderElection}: {@code name}, {@code leadership}, {@code view}, {@code
 *       observe} and {@code raiseAbove}.
 * </ul>
 *
 * <p>No returned stage completes before the start, and all other methods throw {@link
 * IllegalStateException}.
 */
public final class PrimacyService implements AutoCloseable {

  private enum State {
    NEW,
    STARTING,
    RUNNING,
    CLOSED
  }

  private final Provider<ServiceParts> parts; // Lazy, so that a component can inject this service.
  private final DeferredElections deferredElections;
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private volatile @Nullable ElectionService service;

  @Inject
  PrimacyService(Provider<ServiceParts> parts, DeferredElections deferredElections) {
    this.parts = parts;
    this.deferredElections = deferredElections;
  }

  /**
   * Opens the store, and makes this node a candidate in its elections. Does not wait for the store
   * to answer. If it fails, nothing is left open.
   *
   * @throws IllegalStateException if this service was already started or closed
   * @throws io.primacy.election.spi.BackendException if the store cannot work with its settings
   */
  public void start() {
    if (!state.compareAndSet(State.NEW, State.STARTING)) {
      throw new IllegalStateException(
          "PrimacyService was already started or closed. To start again, create a new injector.");
    }
    ElectionService opened = parts.get().open();
    service = opened;
    boolean running = false;
    try {
      deferredElections.connect(opened.status().elections());
      if (state.get() == State.STARTING) {
        opened.start();
        running = state.compareAndSet(State.STARTING, State.RUNNING);
      }
    } finally {
      if (!running) { // The start failed, or close() was called during it.
        opened.close();
      }
    }
  }

  /**
   * Returns the state of this node, its elections and its health checks.
   *
   * @throws IllegalStateException before {@link #start}
   */
  public NodeStatus status() {
    ElectionService opened = service;
    if (opened == null) {
      throw DeferredElections.notStarted("PrimacyService.status");
    }
    return opened.status();
  }

  /**
   * Stops the components, hands over, and closes the store, the health checks and the extensions.
   * Idempotent. Before {@link #start}, it closes nothing, and only prevents a later start. The
   * elections also {@linkplain Elections#open hand over by themselves} when the JVM shuts down.
   */
  @Override
  public void close() {
    State before = state.getAndSet(State.CLOSED);
    ElectionService opened = service;
    if (opened == null) {
      return;
    }
    if (before == State.RUNNING) {
      opened.close();
    } else {
      // A concurrent start() or an earlier close() closes the service. Close its Elections instance
      // (which only the status exposes) here too, so that this caller also waits for the handover.
      opened.status().elections().close();
    }
  }
}
