package io.primacy.election.node.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Answers the requests for a report, such as {@code /metrics}, on at most one thread.
 *
 * <p>A report can take a second with thousands of elections. If each request took a thread, a few
 * of them would leave none for {@code /live}. Here they wait without a thread, and all equal
 * requests that are waiting share the next response. So forty scrapes at once cost as much as two,
 * and no response is older than its request. Thread-safe.
 */
final class ReportQueue {

  /** More than the open connections, because a request stays here after its client has left. */
  static final int MAX_WAITING = 2 * ConnectionLimits.MAX_OPEN;

  private record Waiter(Endpoint.Request request, CompletableFuture<Endpoint.Response> response) {}

  private final Endpoint report;
  private final Executor threads;

  // Both guarded by this.
  private final List<Waiter> waiting = new ArrayList<>();
  private boolean isRunning;

  ReportQueue(Endpoint report, Executor threads) {
    this.report = report;
    this.threads = threads;
  }

  synchronized CompletionStage<Endpoint.Response> submit(Endpoint.Request request) {
    if (waiting.size() >= MAX_WAITING) {
      return CompletableFuture.completedStage(
          Endpoint.Response.problem(
              Endpoint.Response.UNAVAILABLE, "Too many requests wait for this path. Try again."));
    }
    if (!isRunning) {
      threads.execute(this::answerAll); // Comes first, so that nothing changes if it throws.
      isRunning = true;
    }
    Waiter waiter = new Waiter(request, new CompletableFuture<>());
    waiting.add(waiter);
    return waiter.response();
  }

  private void answerAll() {
    for (List<Waiter> equal = takeNext(); !equal.isEmpty(); equal = takeNext()) {
      try {
        Endpoint.Response response = report.respond(equal.getFirst().request());
        equal.forEach(waiter -> waiter.response().complete(response));
      } catch (RuntimeException | Error e) {
        equal.forEach(waiter -> waiter.response().completeExceptionally(e));
      }
    }
  }

  /** Removes and returns the oldest request and all equal ones. If there is none, the run ends. */
  private synchronized List<Waiter> takeNext() {
    if (waiting.isEmpty()) {
      isRunning = false;
      return List.of();
    }
    Endpoint.Request oldest = waiting.getFirst().request();
    List<Waiter> equal = waiting.stream().filter(each -> each.request().equals(oldest)).toList();
    waiting.removeIf(each -> each.request().equals(oldest));
    return equal;
  }
}
