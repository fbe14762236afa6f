package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import java.util.List;

/** The container of a JMS or Kafka listener. */
public interface ListenerContainer {

  /** Knows the containers without {@link LeaderOnly} for one kind of broker. */
  interface Registry {
    List<ListenerContainer> unmanaged();
  }

  void start();

  /** Does not wait for the current message, so the listener's own thread may call it. */
  void stop();

  boolean isRunning();

  /** Whether it was stopped, but a consumer can still deliver or acknowledge a message. */
  boolean isStopping();
}
