package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import java.util.List;

/**
 * A common view of Spring's JMS and Kafka listener containers, which receive messages and pass them
 * to a listener method. It keeps {@link LeaderListeners} independent of those optional libraries.
 */
public interface ListenerContainer {

  /** Lists the containers without {@link LeaderOnly} for one kind of broker. */
  interface Registry {
    List<ListenerContainer> unmanaged();
  }

  /** Returns the name by which users know the listener. Does not block. */
  String name();

  boolean isAutoStartup();

  void start();

  /**
   * Stops the container. Does not wait for the current message, so the listener's own thread may
   * call it.
   */
  void stop();

  boolean isRunning();

  /**
   * Returns whether the container was stopped, but a consumer can still deliver or acknowledge a
   * message.
   */
  boolean isStopping();
}
