package io.primacy.election.core.loop;

import io.primacy.election.ElectionException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node is running, closing, closed or has failed. Each flag is only ever set, and any
 * thread may read it.
 */
public final class NodeLifecycle {

  private final Supplier<String> node;
  private volatile boolean closeRequested;
  private volatile boolean leaving;
  private volatile boolean closing;
  private volatile boolean closed;
  private volatile @Nullable ElectionException failure;

  public NodeLifecycle(Supplier<String> node) {
    this.node = node;
  }

  /** The application has called {@code close}. The node leaves its shard groups first. */
  public boolean isCloseRequested() {
    return closeRequested;
  }

  public void markCloseRequested() {
    closeRequested = true;
  }

  /** The node has started to leave its elections. This stays true once it is closed. */
  public boolean isLeaving() {
    return leaving || closing;
  }

  public void markLeaving() {
    leaving = true;
  }

  /** The node accepts no more calls, not even for locks. This stays true once it is closed. */
  public boolean isClosing() {
    return closing;
  }

  public void markClosing() {
    closing = true;
  }

  /** The event loop is closed. */
  public boolean isClosed() {
    return closed;
  }

  public void markClosed() {
    closed = true;
  }

  /** What callers are told after an error on the event loop, or null if there was none. */
  public @Nullable ElectionException failure() {
    return failure;
  }

  public void markFailed(ElectionException why) {
    failure = why;
  }

  /** Why the node accepts no more calls. Empty while it is running. */
  public Optional<ElectionException> whyEnded() {
    return closing ? Optional.of(closedException()) : Optional.ofNullable(failure);
  }

  public ElectionException closedException() {
    return new ElectionException("The elections of node '" + node.get() + "' are closed.");
  }
}
