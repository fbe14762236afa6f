package io.primacy.election.core.node;

import io.primacy.election.ElectionException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node is running, closing, closed or has failed. Each flag is only ever set, and any
 * thread may read it.
 */
final class NodeLifecycle {

  private final Supplier<String> node;
  private volatile boolean closeRequested;
  private volatile boolean leaving;
  private volatile boolean closing;
  private volatile boolean closed;
  private volatile @Nullable ElectionException failure;

  NodeLifecycle(Supplier<String> node) {
    this.node = node;
  }

  /** The application has called {@code close}. The node leaves its shard groups first. */
  boolean isCloseRequested() {
    return closeRequested;
  }

  void markCloseRequested() {
    closeRequested = true;
  }

  /** The node has started to leave its elections. This stays true once it is closed. */
  boolean isLeaving() {
    return leaving || closing;
  }

  void markLeaving() {
    leaving = true;
  }

  /** The node accepts no more calls, not even for locks. This stays true once it is closed. */
  boolean isClosing() {
    return closing;
  }

  void markClosing() {
    closing = true;
  }

  /** The event loop is closed. */
  boolean isClosed() {
    return closed;
  }

  void markClosed() {
    closed = true;
  }

  /** What callers are told after an error on the event loop, or null if there was none. */
  @Nullable ElectionException failure() {
    return failure;
  }

  void markFailed(ElectionException why) {
    failure = why;
  }

  /** Why the node accepts no more calls. Empty while it is running. */
  Optional<ElectionException> whyEnded() {
    return closing ? Optional.of(closedException()) : Optional.ofNullable(failure);
  }

  ElectionException closedException() {
    return new ElectionException("The elections of node '" + node.get() + "' are closed.");
  }
}
