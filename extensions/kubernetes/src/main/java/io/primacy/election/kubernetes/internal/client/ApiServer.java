package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client for the Kubernetes API server. It parses each HTTP response into an {@link Answer}.
 * Each request is sent at most once, and not after its deadline.
 *
 * <p>The state is confined to the event loop, where all futures complete. Requests are prepared on
 * other threads, because getting the credentials can block.
 */
public final class ApiServer {

  /* HTTP/1.1 uses a connection for each open request. */
  private static final int MAX_CONNECTIONS = 32;

  /*
   * The longest request timeout that a server accepts.
   */
  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  private final ServerLink link;
  private final EventLoop loop;
  private final TimeSource time;
  private final Duration maxBackoff;
  private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
  private final List<Registration> reservedThreads;
  private int usedSlots; // How many of the MAX_CONNECTIONS slots are taken.
  private long backoffEndNanos; // The server has asked us to back off until then.
  private volatile boolean closed;

  /** A request that is queued or in flight. */
  private static final class Exchange {

    final String method;
    final String path;
    final byte @Nullable [] body;
    final long deadline;
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    @Nullable CompletableFuture<?> pendingResponse; // Set once the request is sent.
    @Nullable Registration timer;
    boolean holdsSlot;

    Exchange(String method, String path, byte @Nullable [] body, long deadline) {
      this.method = method;
      this.path = path;
      this.body = body;
      this.deadline = deadline;
    }
  }

  /**
   * @param source rereads the configuration, to pick up new credentials
   * @param maxBackoff the maximum backoff when the server is busy
   */
  public ApiServer(Supplier<Access> source, EventLoop loop, TimeSource time, Duration maxBackoff) {
    this.link = new ServerLink(source);
    this.loop = loop;
    this.time = time;
    this.maxBackoff = maxBackoff;
    this.backoffEndNanos = time.nanoTime();
    // HttpTransport blocks a thread per request. In case the system runs out of threads, reserve
    // one for ChangeWatch, one for renewing the node's session, and one for the JDK client's tasks.
    this.reservedThreads =
        List.of(KubernetesThreads.SHARED.reserve(2), KubernetesThreads.HTTP.reserve(1));
  }

  public Access access() {
    return link.access();
  }

  /** Returns what an operator should check, for the message of a request that has timed out. */
  public String timeoutAdvice() {
    return access()
        .credentials()
        .describePendingLogin()
        .orElse("check " + access().route() + "." + access().route().proxyAdvice());
  }

  /**
   * Sends a request about one object, or a list of them.
   *
   * @param path relative to the server's address; may include a query
   * @param deadline on the monotonic clock; the future fails if there is no response by then
   * @return the response, or a failure with a {@link BackendException} that states the problem and
   *     the remedy
   */
  public CompletableFuture<Answer> send(
      String method, String path, byte @Nullable [] body, long deadline) {
    Exchange exchange = new Exchange(method, path, body, deadline);
    loop.execute(() -> {
      Duration remaining = Duration.ofNanos(Math.max(0, deadline - time.nanoTime()));
      exchange.timer = loop.schedule(remaining, () -> onTimeout(exchange));
      waiting.add(exchange);
      dispatchWaiting();
    });
    return exchange.answer;
  }

  private void dispatchWaiting() {
    while (usedSlots < MAX_CONNECTIONS && !waiting.isEmpty() && !closed) {
      long pause = backoffEndNanos - time.nanoTime();
      if (pause > 0) {
        loop.schedule(Duration.ofNanos(pause), this::dispatchWaiting);
        return;
      }
      Exchange exchange = waiting.remove();
      if (!exchange.answer.isDone()) {
        usedSlots++;
        exchange.holdsSlot = true;
        prepareAndTransmit(exchange);
      }
    }
  }

  private void prepareAndTransmit(Exchange exchange) {
    KubernetesThreads.SHARED.execute(() -> {
      try {
        ServerLink.Prepared prepared = prepare(exchange);
        HttpRequest request = prepared.request().build();
        loop.execute(() -> {
          if (!exchange.answer.isDone()) { // Getting the token may have taken too long.
            transmit(exchange, request, prepared.setup());
          }
        });
      } catch (IOException | BackendException | LinkageError e) {
        link.requestConfigReload();
        loop.execute(() -> finish(exchange, () -> fail(exchange, e)));
      }
    });
  }

  private ServerLink.Prepared prepare(Exchange exchange) throws IOException {
    ServerLink.Prepared prepared = link.prepare();
    long remaining = (exchange.deadline - time.nanoTime()) / 1_000_000;
    String separator = exchange.path.indexOf('?') < 0 ? "?" : "&";
    // Make the server give up slightly earlier; otherwise a write could take effect a minute later.
    long serverTimeoutMillis = Math.clamp(remaining * 7 / 8, 1, MAX_TIMEOUT_MILLIS);
    HttpRequest.Builder request =
        prepared.withPath(exchange.path + separator + "timeout=" + serverTimeoutMillis + "ms");
    if (exchange.body == null) {
      request.method(exchange.method, BodyPublishers.noBody());
    } else {
      request
          .method(exchange.method, BodyPublishers.ofByteArray(exchange.body))
          .header(
              "Content-Type",
              exchange.method.equals("PATCH")
                  ? "application/merge-patch+json"
                  : "application/json");
    }
    return prepared;
  }

  private void transmit(Exchange exchange, HttpRequest request, HttpTransport.Setup setup) {
    CompletableFuture<HttpResponse<byte[]>> pendingResponse =
        link.transport().send(request, setup, _ -> new LimitedBody(null));
    exchange.pendingResponse = pendingResponse;
    pendingResponse.whenComplete((response, failure) ->
        loop.execute(() ->
            finish(
                exchange,
                () -> {
                  if (failure == null) {
                    onResponse(exchange, response);
                  } else {
                    link.requestConfigReload();
                    fail(exchange, failure);
                  }
                })));
  }

  private void onResponse(Exchange exchange, HttpResponse<byte[]> response) {
    String retryAfter = response.headers().firstValue("Retry-After").orElse("");
    String date = response.headers().firstValue("Date").orElse("");
    Answer answer = Answer.of(response.statusCode(), response.body(), retryAfter, date);
    if (answer.status() == 401) {
      link.onCredentialsRejected();
    }
    if (answer.classify(/* isCreation= */ false) == Answer.Kind.BUSY) {
      Duration pause = answer.retryAfter();
      backoffEndNanos =
          time.nanoTime() + (pause.compareTo(maxBackoff) > 0 ? maxBackoff : pause).toNanos();
    }
    exchange.answer.complete(answer);
  }

  private void onTimeout(Exchange exchange) {
    if (!exchange.answer.isDone()) {
      IOException failure =
          new IOException(
              access()
                  .credentials()
                  .describePendingLogin()
                  .orElse("there was no answer in time. Check the network."));
      finish(
          exchange,
          () -> {
            if (exchange.pendingResponse != null) {
              exchange.pendingResponse.cancel(/* mayInterruptIfRunning= */ true);
              link.requestConfigReload();
            }
            fail(exchange, failure);
          });
    }
  }

  /*
   * Ends a request and frees its slot, exactly once, whether the response or the timeout comes
   * first.
   */
  private void finish(Exchange exchange, Runnable action) {
    if (exchange.answer.isDone()) {
      return;
    }
    if (exchange.timer != null) {
      exchange.timer.close();
    }
    try {
      action.run();
    } finally {
      if (exchange.holdsSlot) {
        usedSlots--;
        dispatchWaiting();
      } else {
        waiting.remove(exchange);
      }
    }
  }

  private void fail(Exchange exchange, Throwable failure) {
    exchange.answer.completeExceptionally(link.toException(failure));
  }

  /**
   * Starts a streaming request whose response has one line per event.
   *
   * @param lineConsumer called on other threads, one line at a time
   * @return completes on the loop when the response ends, with a body if it is an error. Cancelling
   *     it aborts the request
   */
  public CompletableFuture<Answer> stream(String path, Consumer<byte[]> lineConsumer) {
    CompletableFuture<Answer> completion = new CompletableFuture<>();
    KubernetesThreads.SHARED.execute(() -> {
      try {
        ServerLink.Prepared prepared = link.prepare();
        HttpRequest request = prepared.withPath(path).GET().build();
        loop.execute(() -> stream(request, prepared.setup(), lineConsumer, completion));
      } catch (IOException | BackendException | LinkageError e) {
        loop.execute(() -> completion.completeExceptionally(link.toException(e)));
      }
    });
    return completion;
  }

  private void stream(
      HttpRequest request,
      HttpTransport.Setup setup,
      Consumer<byte[]> lineConsumer,
      CompletableFuture<Answer> completion) {
    if (closed || completion.isDone()) {
      return;
    }
    CompletableFuture<HttpResponse<byte[]>> pendingResponse =
        link.transport()
            .send(
                request,
                setup,
                head -> new LimitedBody(head.statusCode() == 200 ? lineConsumer : null));
    completion.whenComplete((answer, _) -> {
      if (completion.isCancelled()) {
        pendingResponse.cancel(/* mayInterruptIfRunning= */ true);
      }
    });
    pendingResponse.whenComplete((response, failure) ->
        loop.execute(() -> {
          if (failure == null) {
            if (response.statusCode() == 401) {
              link.onCredentialsRejected();
            }
            completion.complete(Answer.of(response.statusCode(), response.body(), "", ""));
          } else {
            completion.completeExceptionally(link.toException(failure));
          }
        }));
  }

  /** Aborts all requests. */
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    reservedThreads.forEach(Registration::close);
    link.close();
  }
}
