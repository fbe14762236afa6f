package io.primacy.election.atomix;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Answers the clients' open requests with an error when this voter stops leading. Thread-safe.
 *
 * <p>Atomix fails only the requests that already wait for its followers. It never answers a request
 * that is still queued for one of its threads, or a read that waits for an entry of the next
 * leader.
 *
 * <p>The next leader may still commit such a write. That is safe, because {@link VoterClient}
 * treats every error as an unknown outcome, and never resends a write.
 */
final class OpenRequests {

  private final Set<Request<?>> open = ConcurrentHashMap.newKeySet();
  private boolean isLeader; // Confined to the Raft thread.

  private record Request<R extends RaftResponse>(
      CompletableFuture<R> answer, Supplier<RaftResponse.Builder<?, R>> response) {

    void fail() {
      answer.complete(
          response
              .get()
              .withStatus(RaftResponse.Status.ERROR)
              .withError(RaftError.Type.NO_LEADER)
              .build());
    }
  }

  /** Passes a request to Atomix, and returns its answer or the error, whichever is first. */
  <R extends RaftResponse> CompletableFuture<R> track(
      Supplier<CompletableFuture<R>> handler, Supplier<RaftResponse.Builder<?, R>> response) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    Request<R> request = new Request<>(answer, response);
    // Register the request before Atomix sees it, because the leader may step down at once.
    open.add(request);
    answer.whenComplete((_, error) -> open.remove(request));
    handler
        .get()
        .whenComplete((value, error) -> {
          if (error == null) {
            answer.complete(value);
          } else {
            answer.completeExceptionally(error);
          }
        });
    return answer;
  }

  /** Starts listening for role changes. Must be called before the voter can become the leader. */
  void watch(RaftContext raft) {
    raft.addRoleChangeListener(role -> {
      if (isLeader) {
        failSoon(List.copyOf(open), raft);
      }
      isLeader = role == Role.LEADER;
    });
  }

  /*
   * Queues the failure behind the Raft thread and the state machine's executor. A committed write
   * passes through the same two queues first, so it still gets its real response.
   */
  private static void failSoon(List<Request<?>> requests, RaftContext raft) {
    Runnable fail = () -> requests.forEach(Request::fail);
    raft.getThreadContext().execute(() -> raft.getServiceManager().executor().execute(fail));
  }
}
