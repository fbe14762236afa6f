package io.primacy.election.core.loop;

import io.primacy.election.ElectionException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a node is running, closing, closed or has failed. Each flag is only ever set, and
 * any thread may read it.
 */
public final class NodeLifecycle {

  private final Supplier<String> nodeName;
  private volatile boolean closeRequested;
  private volatile boolean leaving;
  private volatile boolean closing;
  private volatile boolean closed;
  private volatile @Nullable ElectionException failure;

  public NodeLifecycle(Supplier<String> nodeName) {
    this.nodeName = nodeName;
  }

  /**
   * Returns whether the application has called {@code close}. The node leaves its shard groups
   * first.
   */
  public boolean isCloseRequested() {
    return closeRequested;
  }

  public void markCloseRequested() {
    closeRequested = true;
  }

  /** Returns whether the node has started to leave its elections. Stays true once it is closed. */
  public boolean isLeaving() {
    return leaving || closing;
  }

  public void markLeaving() {
    leaving = true;
  }

  /** Returns whether the node rejects all calls, even for locks. Stays true once it is closed. */
  public boolean isClosing() {
    return closing;
  }

  public void markClosing() {
    closing = true;
  }

  /** Returns whether the event loop is closed. */
  public boolean isClosed() {
    return closed;
  }

  public void markClosed() {
    closed = true;
  }

  /**
   * Returns the exception for callers after an error on the event loop, or null if there was none.
   */
  public @Nullable ElectionException failure() {
    return failure;
  }

  public void markFailed(ElectionException exception) {
    failure = exception;
  }

  /** Returns the exception with which to reject calls, or empty while the node is running. */
  public Optional<ElectionException> rejectionIfEnded() {
    return closing ? Optional.of(closedException()) : Optional.ofNullable(failure);
  }

  public ElectionException closedException() {
    return new ElectionException("The elections of node '" + nodeName.get() + "' are closed.");
  }
}
