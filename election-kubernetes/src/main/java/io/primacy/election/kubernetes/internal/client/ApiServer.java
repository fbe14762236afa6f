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
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the API server. Each one is sent at most once, and not after its deadline.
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
  private final Duration longestPause;
  private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
  private final Set<Sent> underWay = ConcurrentHashMap.newKeySet();
  private final List<Registration> reservedThreads;
  private int open; // How many of the MAX_CONNECTIONS slots are taken.
  private long notBefore; // The server has asked us to back off until then.
  private volatile boolean closed;

  /** A request in flight in the JDK's HTTP client. Compared by identity. */
  private static final class Sent {

    final CompletableFuture<HttpResponse<byte[]>> response;

    Sent(CompletableFuture<HttpResponse<byte[]>> response) {
      this.response = response;
    }
  }

  /** A request that is queued or in flight. */
  private static final class Exchange {

    final String method;
    final String path;
    final byte @Nullable [] body;
    final long deadline;
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    @Nullable CompletableFuture<?> sent;
    @Nullable SharedHttpClient used; // Set once the request is sent.
    @Nullable Registration timer;
    boolean isOpen;

    Exchange(String method, String path, byte @Nullable [] body, long deadline) {
      this.method = method;
      this.path = path;
      this.body = body;
      this.deadline = deadline;
    }
  }

  /**
   * @param source rereads the configuration, to pick up new credentials
   * @param longestPause the maximum backoff when the server is busy
   */
  public ApiServer(
      Supplier<Access> source, EventLoop loop, TimeSource time, Duration longestPause) {
    this.link = new ServerLink(source);
    this.loop = loop;
    this.time = time;
    this.longestPause = longestPause;
    this.notBefore = time.nanoTime();
    // The watch and a renewal each block one thread, and the HTTP client needs one to answer them.
    this.reservedThreads =
        List.of(KubernetesThreads.SHARED.reserve(2), KubernetesThreads.HTTP.reserve(1));
  }

  public Access access() {
    return link.access();
  }

  /** Returns what an operator should check, for the message of a request that has timed out. */
  public String delay() {
    return access().credentials().delay().orElse("check " + access().routes().get(0) + ".");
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
    loop.execute(
        () -> {
          Duration left = Duration.ofNanos(Math.max(0, deadline - time.nanoTime()));
          exchange.timer = loop.schedule(left, () -> late(exchange));
          waiting.add(exchange);
          next();
        });
    return exchange.answer;
  }

  private void next() {
    while (open < MAX_CONNECTIONS && !waiting.isEmpty() && !closed) {
      long pause = notBefore - time.nanoTime();
      if (pause > 0) {
        loop.schedule(Duration.ofNanos(pause), this::next);
        return;
      }
      Exchange exchange = waiting.remove();
      if (!exchange.answer.isDone()) {
        open++;
        exchange.isOpen = true;
        begin(exchange);
      }
    }
  }

  private void begin(Exchange exchange) {
    KubernetesThreads.SHARED.execute(
        () -> {
          try {
            ServerLink.Prepared prepared = prepare(exchange);
            HttpRequest request = prepared.request().build();
            loop.execute(
                () -> {
                  if (!exchange.answer.isDone()) { // Getting the token may have taken too long.
                    transmit(exchange, request, prepared.connections());
                  }
                });
          } catch (IOException | BackendException | LinkageError e) {
            link.failed();
            loop.execute(() -> end(exchange, () -> fail(exchange, e)));
          }
        });
  }

  private ServerLink.Prepared prepare(Exchange exchange) throws IOException {
    ServerLink.Prepared prepared = link.prepare();
    long left = (exchange.deadline - time.nanoTime()) / 1_000_000;
    String separator = exchange.path.indexOf('?') < 0 ? "?" : "&";
    // Make the server give up slightly earlier; otherwise a write could take effect a minute later.
    long limit = Math.max(1, Math.min(left * 7 / 8, MAX_TIMEOUT_MILLIS));
    HttpRequest.Builder request =
        prepared.at(exchange.path + separator + "timeout=" + limit + "ms");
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

  private void transmit(Exchange exchange, HttpRequest request, SharedHttpClient used) {
    CompletableFuture<HttpResponse<byte[]>> sent =
        send(request, used, head -> new LimitedBody(null));
    exchange.sent = sent;
    exchange.used = used;
    sent.whenComplete(
        (response, failure) ->
            loop.execute(
                () ->
                    end(
                        exchange,
                        () -> {
                          if (failure == null) {
                            used.worked();
                            answered(exchange, response);
                          } else {
                            failed(used);
                            fail(exchange, failure);
                          }
                        })));
  }

  private CompletableFuture<HttpResponse<byte[]>> send(
      HttpRequest request, SharedHttpClient used, BodyHandler<byte[]> body) {
    CompletableFuture<HttpResponse<byte[]>> sent = used.send(request, body);
    Sent one = new Sent(sent);
    underWay.add(one);
    sent.whenComplete((answer, failure) -> underWay.remove(one));
    if (closed) {
      sent.cancel(true);
    }
    return sent;
  }

  private void answered(Exchange exchange, HttpResponse<byte[]> response) {
    String retryAfter = response.headers().firstValue("Retry-After").orElse("");
    String date = response.headers().firstValue("Date").orElse("");
    Answer answer = Answer.of(response.statusCode(), response.body(), retryAfter, date);
    if (answer.status() == 401) {
      link.rejected();
    }
    if (answer.kind(false) == Answer.Kind.BUSY) {
      Duration pause = answer.retryAfter();
      notBefore =
          time.nanoTime() + (pause.compareTo(longestPause) > 0 ? longestPause : pause).toNanos();
    }
    exchange.answer.complete(answer);
  }

  private void late(Exchange exchange) {
    if (!exchange.answer.isDone()) {
      IOException failure =
          new IOException(
              access()
                  .credentials()
                  .delay()
                  .orElse("there was no answer in time. Check the network."));
      end(
          exchange,
          () -> {
            if (exchange.sent != null && exchange.used != null) {
              exchange.sent.cancel(true);
              failed(exchange.used);
            }
            fail(exchange, failure);
          });
    }
  }

  /*
   * Ends a request and frees its slot, exactly once, whether the response or the timeout comes
   * first.
   */
  private void end(Exchange exchange, Runnable action) {
    if (exchange.answer.isDone()) {
      return;
    }
    if (exchange.timer != null) {
      exchange.timer.close();
    }
    try {
      action.run();
    } finally {
      if (exchange.isOpen) {
        open--;
        next();
      } else {
        waiting.remove(exchange);
      }
    }
  }

  private void fail(Exchange exchange, Throwable failure) {
    exchange.answer.completeExceptionally(link.problem(failure));
  }

  private void failed(SharedHttpClient used) {
    if (!closed) { // Closing aborts the requests, which says nothing about the shared connections.
      used.failed();
      link.failed();
    }
  }

  /**
   * Starts a streaming request whose response has one line per event.
   *
   * @param line called on other threads, one line at a time
   * @return completes on the loop when the response ends, with a body if it is an error. Cancelling
   *     it aborts the request
   */
  public CompletableFuture<Answer> follow(String path, Consumer<byte[]> line) {
    CompletableFuture<Answer> end = new CompletableFuture<>();
    KubernetesThreads.SHARED.execute(
        () -> {
          try {
            ServerLink.Prepared prepared = link.prepare();
            HttpRequest request = prepared.at(path).GET().build();
            loop.execute(() -> follow(request, prepared.connections(), line, end));
          } catch (IOException | BackendException | LinkageError e) {
            loop.execute(() -> end.completeExceptionally(link.problem(e)));
          }
        });
    return end;
  }

  private void follow(
      HttpRequest request,
      SharedHttpClient used,
      Consumer<byte[]> line,
      CompletableFuture<Answer> end) {
    if (closed || end.isDone()) {
      return;
    }
    CompletableFuture<HttpResponse<byte[]>> sent =
        send(request, used, head -> new LimitedBody(head.statusCode() == 200 ? line : null));
    end.whenComplete(
        (answer, failure) -> {
          if (end.isCancelled()) {
            sent.cancel(true);
          }
        });
    sent.whenComplete(
        (response, failure) ->
            loop.execute(
                () -> {
                  if (failure == null) {
                    if (response.statusCode() == 401) {
                      link.rejected();
                    }
                    end.complete(Answer.of(response.statusCode(), response.body(), "", ""));
                  } else {
                    end.completeExceptionally(link.problem(failure));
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
    underWay.forEach(sent -> sent.response.cancel(true));
  }
}
