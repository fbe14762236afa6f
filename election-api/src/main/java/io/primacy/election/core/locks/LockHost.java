package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.SessionView;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Peer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What locks need of their node. Only for the event loop, unless a method says otherwise. */
public interface LockHost {

  /** This node while its session is open and its lease is valid. */
  record OwnSession(Holder holder, Lease lease, long recordVersion) {}

  /** Watches the sessions of other nodes for one bucket. */
  interface SessionWatch {

    /** Replaces the watched nodes. */
    void watch(Set<String> nodes);
  }

  /** Opens a session if there is none, now and after each loss. */
  void wantSession();

  Optional<OwnSession> ownSession();

  SessionView sessionView();

  /**
   * Creates a watch of no node.
   *
   * @param changed called when the {@link #status} of a watched node may have changed
   */
  SessionWatch newWatch(Runnable changed);

  /** What is known about a session. Only while there is an {@link #ownSession}. */
  Peer.Status status(Holder holder);

  /** What this process has observed of a watched node. */
  Peer peer(String node);

  /** Closes a watched session that has expired, or arranges to look again when it will have. */
  void closeIfExpired(Holder holder, Peer.Status status);

  /** No request is left. */
  void becameIdle();

  /** Why no call can succeed any more, if that is so. From any thread. */
  Optional<ElectionException> whyEnded();

  /**
   * Runs a task on the event loop, which completes the result. The result fails if the node is
   * closed or fails first. From any thread.
   */
  <T> CompletionStage<T> callUntilClosed(Consumer<CompletableFuture<T>> task);
}
