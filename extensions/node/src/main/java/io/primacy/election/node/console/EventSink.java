package io.primacy.election.node.console;

import java.util.function.Supplier;

/**
 * Receives a node's events, on any thread. An implementation must not block or throw, because its
 * callers monitor the node, the program and the lease.
 */
@FunctionalInterface
public interface EventSink {

  /** Receives an event. */
  void accept(NodeEvent event);

  /** Sets the source of the node's name, which changes if the node picks a free one. */
  default void setNodeName(Supplier<String> node) {}

  /** Waits for a short time until all events are reported. Call this before the process ends. */
  default void flush() {}
}
