package io.primacy.election.kubernetes;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the API server. Each one is sent at most once, and not after its deadline.
 *
 * <p>The state belongs to the event loop, where all futures complete. Tokens are read on other
 * threads, because that can take long.
 */
final class ApiServer {

  /* HTTP/1.1 uses a connection for each open request. */
  private static final int MOST_CONNECTIONS = 32;

  /* The longest time that a server accepts. */
  private static final long MOST_MILLIS = 60_000;

  private final Supplier<Access> source;
  private final EventLoop loop;
  private final TimeSource time;
  private final Duration longestPause;
  private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
  private final Set<Sent> underWay = ConcurrentHashMap.newKeySet();
  private volatile Access access;
  private Connections connections;
  private int open; // Requests that are under way.
  private long notBefore; // The server wants to be left alone until then.
  private volatile boolean closed;

  /** What the client of the JDK does for a request. Compared by identity. */
  private static final class Sent {

    final CompletableFuture<HttpResponse<byte[]>> response;

    Sent(CompletableFuture<HttpResponse<byte[]>> response) {
      this.response = response;
    }
  }

  /** A request that has not ended. */
  private static final class Exchange {

    final String method;
    final String path;
    final byte @Nullable [] body;
    final long deadline;
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    @Nullable CompletableFuture<?> sent;
    @Nullable Connections used; // Since it was sent.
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
   * @param source reads the configuration again, to notice new certificates
   * @param longestPause how long requests wait at most if the server is busy
   */
  ApiServer(Supplier<Access> source, EventLoop loop, TimeSource time, Duration longestPause) {
    this.source = source;
    this.loop = loop;
    this.time = time;
    this.longestPause = longestPause;
    this.access = source.get();
    this.connections = Connections.with(access);
    this.notBefore = time.nanoTime();
  }

  Access access() {
    return access;
  }

  /**
   * Sends a request about one object, or a list of them.
   *
   * @param path behind the address of the server, with a query
   * @param deadline in the time of the clock. If there is no answer until then, the future fails
   * @return fails with a {@link BackendException} whose message is a clause and one that says what
   *     to do
   */
  CompletableFuture<Answer> send(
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
    while (open < MOST_CONNECTIONS && !waiting.isEmpty() && !closed) {
      long pause = notBefore - time.nanoTime();
      if (pause > 0) {
        Registration unused = loop.schedule(Duration.ofNanos(pause), this::next);
        return;
      }
      Exchange exchange = waiting.remove();
      if (!exchange.answer.isDone()) {
        open++;
        exchange.isOpen = true;
        begin(exchange, connections);
      }
    }
  }

  private void begin(Exchange exchange, Connections used) {
    Connections.THREADS.execute(
        () -> {
          try {
            HttpRequest request = request(exchange);
            loop.execute(
                () -> {
                  if (!exchange.answer.isDone()) { // The token can have taken too long.
                    transmit(exchange, request, used);
                  }
                });
          } catch (IOException | BackendException e) {
            loop.execute(() -> end(exchange, () -> fail(exchange, e)));
          }
        });
  }

  private HttpRequest request(Exchange exchange) throws IOException {
    long left = (exchange.deadline - time.nanoTime()) / 1_000_000;
    String separator = exchange.path.indexOf('?') < 0 ? "?" : "&";
    // The server gives up a little earlier: otherwise, a write could take effect a minute later.
    long limit = Math.max(1, Math.min(left * 7 / 8, MOST_MILLIS));
    HttpRequest.Builder request = builder(exchange.path + separator + "timeout=" + limit + "ms");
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
    return request.build();
  }

  private HttpRequest.Builder builder(String path) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(access.server() + path))
            .header("Accept", "application/json")
            .header("User-Agent", "primacy");
    access.credentials().token().ifPresent(token -> authorize(request, token));
    return request;
  }

  private static void authorize(HttpRequest.Builder request, String token) {
    try {
      request.header("Authorization", "Bearer " + token);
    } catch (IllegalArgumentException e) { // Its message contains the token.
      throw new BackendException("The token for Kubernetes has several lines. Check its file.");
    }
  }

  private void transmit(Exchange exchange, HttpRequest request, Connections used) {
    CompletableFuture<HttpResponse<byte[]>> sent =
        send(request, used, head -> new LimitedBody(null));
    exchange.sent = sent;
    exchange.used = used;
    CompletableFuture<?> unused =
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
                                replace(used, failure);
                                fail(exchange, failure);
                              }
                            })));
  }

  private CompletableFuture<HttpResponse<byte[]>> send(
      HttpRequest request, Connections used, BodyHandler<byte[]> body) {
    CompletableFuture<HttpResponse<byte[]>> sent = used.client().sendAsync(request, body);
    Sent one = new Sent(sent);
    underWay.add(one);
    CompletableFuture<?> unused = sent.whenComplete((answer, failure) -> underWay.remove(one));
    if (closed) {
      sent.cancel(true);
    }
    return sent;
  }

  private void answered(Exchange exchange, HttpResponse<byte[]> response) {
    String retryAfter = response.headers().firstValue("Retry-After").orElse("");
    Answer answer = Answer.of(response.statusCode(), response.body(), retryAfter);
    if (answer.status() == 401) {
      access.credentials().rejected();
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
      IOException failure = new IOException("there was no answer in time. Check the network.");
      end(
          exchange,
          () -> {
            if (exchange.sent != null && exchange.used != null) {
              exchange.sent.cancel(true);
              replace(exchange.used, failure);
            }
            fail(exchange, failure);
          });
    }
  }

  /* Frees the place of a request, whatever happens first. */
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
    exchange.answer.completeExceptionally(problem(failure));
  }

  /** Explains why there is no answer. */
  BackendException problem(Throwable failure) {
    String what = failure.getClass().getSimpleName();
    for (Throwable each = failure;
        each != null;
        each = each.getCause()) { // The last one says most.
      what = each.getMessage() == null ? what : each.getMessage();
      if (each instanceof CertificateException) {
        what =
            "its certificate is not trusted ("
                + each.getMessage()
                + "). Check certificate-authority in the kubeconfig, and the name of the server.";
        break;
      } else if (each instanceof UnresolvedAddressException) {
        what = "the name of its host is unknown";
      } else if (each instanceof ConnectException && each.getMessage() == null) {
        what = "it accepts no connection";
      }
    }
    return new BackendException(
        "Kubernetes at "
            + access.server()
            + " cannot be used: "
            + what
            + (what.endsWith(".") ? "" : ". Check its address, and that it runs."),
        failure);
  }

  /* A failure of TLS can mean that the certificates in the files are new. */
  private void replace(Connections used, Throwable failure) {
    boolean isTls = failure instanceof SSLException || failure.getCause() instanceof SSLException;
    if (closed || used != connections || !(used.failed() || isTls)) {
      return;
    }
    Connections.THREADS.execute(
        () -> {
          try {
            Access now = source.get();
            Connections next = Connections.with(now);
            loop.execute(
                () -> {
                  if (used == connections) {
                    access = now;
                    connections = next;
                  }
                });
          } catch (BackendException e) {
            // A file is being replaced. The next failure tries again.
          }
        });
  }

  /**
   * Starts a request whose answer has a line for each event, and no end.
   *
   * @param line called on other threads, one line after the other
   * @return completes on the loop at the end of the answer, with a body if it is an error. To
   *     cancel it ends the request
   */
  CompletableFuture<Answer> follow(String path, Consumer<byte[]> line) {
    CompletableFuture<Answer> end = new CompletableFuture<>();
    Connections.THREADS.execute(
        () -> {
          try {
            HttpRequest request = builder(path).GET().build();
            loop.execute(() -> follow(request, line, end));
          } catch (IOException | BackendException e) {
            loop.execute(() -> end.completeExceptionally(problem(e)));
          }
        });
    return end;
  }

  private void follow(HttpRequest request, Consumer<byte[]> line, CompletableFuture<Answer> end) {
    if (closed || end.isDone()) {
      return;
    }
    CompletableFuture<HttpResponse<byte[]>> sent =
        send(request, connections, head -> new LimitedBody(head.statusCode() == 200 ? line : null));
    CompletableFuture<?> unused =
        end.whenComplete(
            (answer, failure) -> {
              if (end.isCancelled()) {
                sent.cancel(true);
              }
            });
    unused =
        sent.whenComplete(
            (response, failure) ->
                loop.execute(
                    () -> {
                      if (failure == null) {
                        end.complete(Answer.of(response.statusCode(), response.body(), ""));
                      } else {
                        end.completeExceptionally(problem(failure));
                      }
                    }));
  }

  /** Ends all requests. */
  void close() {
    closed = true;
    underWay.forEach(sent -> sent.response.cancel(true));
  }
}
