package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.kubernetes.internal.SharedRun;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.kubernetes.internal.config.Route;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Gives each request to the API server its {@link Route}, credentials and HTTP client. Thread-safe;
 * only {@link #prepare} blocks.
 *
 * <p>Credentials and certificates are read again after a failure. The server and the namespace
 * never change, whatever the files say later: a node that moved could lead at the same time as one
 * of its former peers.
 */
final class ServerLink {

  private static final Logger LOG = System.getLogger("io.primacy.election.kubernetes.ServerLink");

  /*
   * How long to wait before also trying the next route. Waiting for a failure would be too slow,
   * because firewalls often drop packets silently.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

  /** The headers of one request, and the HTTP client that must send it. */
  record Prepared(Route route, HttpRequest.Builder request, SharedHttpClient httpClient) {

    /** Sets the path and query, relative to the server's address. */
    HttpRequest.Builder withPath(String path) {
      return request.uri(URI.create(route.baseUrl() + path));
    }
  }

  /** The result of trying a route. */
  private record Probe(Route route, Optional<String> failureReason) {}

  private final Supplier<Access> source;
  private final SharedRun<Access> accessRefresh = new SharedRun<>(this::refreshAccess);
  private final AtomicBoolean needsConfigReload = new AtomicBoolean();
  private final Map<Route, Tunnel> tunnels = new ConcurrentHashMap<>();
  private volatile Access access;
  // Keeps the client from being garbage collected, since the shared cache refers to it weakly.
  private volatile SharedHttpClient httpClient;
  private volatile boolean hasWarnedOfChange;
  private volatile boolean closed;

  /**
   * Reads the configuration.
   *
   * @throws BackendException if it cannot be used
   */
  ServerLink(Supplier<Access> source) {
    this.source = source;
    this.access = source.get();
    this.httpClient = SharedHttpClient.getOrCreate(access.server(), access.tls(), Optional.empty());
  }

  Access access() {
    return access;
  }

  /** Prepares a request. This may read files, run an exec plugin and probe routes. */
  Prepared prepare() throws IOException {
    // Several routes mean that none has been chosen yet.
    Access current =
        needsConfigReload.get() || access.routes().size() > 1 ? accessRefresh.get() : access;
    Optional<String> token = current.credentials().token();
    Prepared prepared = prepare(current.routes().get(0), current.credentials().tls(current.tls()));
    current
        .headers()
        .forEach(header -> prepared.request.header(header.getKey(), header.getValue()));
    try {
      token.ifPresent(text -> prepared.request.setHeader("Authorization", "Bearer " + text));
    } catch (IllegalArgumentException e) {
      // The exception's message contains the token, so it is dropped.
      throw new BackendException("The token for Kubernetes has several lines. Check its file.");
    }
    return prepared;
  }

  private Prepared prepare(Route route, KubernetesTls tls) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
            .header("Accept", "application/json")
            .header("User-Agent", "primacy");
    Optional<InetSocketAddress> proxy =
        route.proxy().map(url -> InetSocketAddress.createUnresolved(url.getHost(), url.getPort()));
    if (route.needsTunnel()) {
      Tunnel tunnel = tunnel(route);
      request.header(Tunnel.KEY_HEADER, tunnel.key());
      proxy = Optional.of(tunnel.address());
    }
    SharedHttpClient chosen = httpClient;
    try {
      chosen = SharedHttpClient.getOrCreate(route.server(), tls, proxy);
      httpClient = chosen;
    } catch (OutOfMemoryError | UncheckedIOException e) {
      // The system is out of threads or file descriptors, so keep the old client if it fits.
      if (!chosen.isFor(tls, proxy)) {
        throw new IOException("no HTTP client can be created (" + e + "). Check the process.");
      }
    }
    return new Prepared(route, request, chosen);
  }

  private Tunnel tunnel(Route route) throws IOException {
    synchronized (tunnels) {
      if (closed) {
        throw new IOException("the store is closed.");
      }
      Tunnel tunnel = tunnels.get(route);
      if (tunnel == null || tunnel.isClosed()) {
        tunnel = new Tunnel(route, () -> access.tls());
        tunnels.put(route, tunnel);
      }
      return tunnel;
    }
  }

  /**
   * Makes the next request reload the configuration. Called after a request has failed, because the
   * certificates may have been replaced.
   */
  void requestConfigReload() {
    needsConfigReload.set(true);
  }

  /** Makes the next request get new credentials, after the server has rejected the current ones. */
  void onCredentialsRejected() {
    access.credentials().onRejected();
    needsConfigReload.set(true);
  }

  private Access refreshAccess() throws IOException, InterruptedException {
    if (needsConfigReload.getAndSet(false)) {
      reload();
    }
    if (access.routes().size() > 1) {
      Route chosen = chooseRoute(access.routes());
      if (!chosen.equals(access.routes().get(0))) {
        LOG.log(Level.INFO, "Kubernetes answers at {0}, not at {1}", chosen, access.server());
      }
      access = access.with(List.of(chosen), access.credentials());
    }
    return access;
  }

  private void reload() {
    Access old = access;
    Access reloaded;
    try {
      reloaded = source.get();
      if (!reloaded.tls().equals(old.tls())) {
        httpClient =
            SharedHttpClient.getOrCreate(reloaded.server(), reloaded.tls(), Optional.empty());
      }
    } catch (BackendException e) { // A file may be half written. The next failure tries again.
      LOG.log(Level.DEBUG, "The previous credentials stay in use: {0}", e.getMessage());
      return;
    }
    if (reloaded.namespace().equals(old.namespace())
        && reloaded.routes().stream().map(Route::server).anyMatch(old.server()::equals)) {
      boolean isSame = old.credentials().isSameAs(reloaded.credentials());
      access = reloaded.with(old.routes(), isSame ? old.credentials() : reloaded.credentials());
      if (!isSame) {
        old.credentials().close();
      }
    } else if (!hasWarnedOfChange) {
      hasWarnedOfChange = true;
      LOG.log(
          Level.WARNING,
          "The configuration now names {0}. This process keeps using {1} until it is restarted.",
          reloaded,
          old);
    }
  }

  /* Returns the first route on which a server with the right certificate answers. */
  private Route chooseRoute(List<Route> routes) throws IOException, InterruptedException {
    BlockingQueue<Probe> results = new LinkedBlockingQueue<>();
    List<CompletableFuture<?>> started = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    try {
      while (problems.size() < routes.size() && !closed) {
        if (started.size() < routes.size()) {
          started.add(probe(routes.get(started.size()), results));
        }
        boolean isLast = started.size() == routes.size();
        Probe result =
            results.poll((isLast ? PROBE_TIMEOUT : HEAD_START).toNanos(), TimeUnit.NANOSECONDS);
        if (result == null && isLast) {
          problems.add("no answer on the rest of " + routes);
          break;
        } else if (result != null && result.failureReason.isEmpty()) {
          return result.route;
        } else if (result != null) {
          problems.add(result.route + ": " + result.failureReason.get().replaceFirst("\\.$", ""));
        }
      }
    } finally {
      started.forEach(probe -> probe.cancel(/* mayInterruptIfRunning= */ true));
    }
    throw new IOException("no route works (" + String.join("; ", problems) + ")");
  }

  private CompletableFuture<?> probe(Route route, BlockingQueue<Probe> results) throws IOException {
    Prepared prepared = prepare(route, access.tls());
    CompletableFuture<HttpResponse<byte[]>> sent =
        prepared.httpClient.send(prepared.withPath("/version").build(), h -> new LimitedBody(null));
    sent.whenComplete((answer, failure) -> {
      Optional<String> problem = Optional.empty();
      if (failure != null) {
        problem = Optional.of(describe(route, failure));
      } else if (answer.statusCode() == 407) {
        problem = Optional.of("the proxy requires a password");
      }
      results.add(new Probe(route, problem));
    });
    return sent;
  }

  /** Returns an exception that explains why a request got no response. */
  BackendException toException(Throwable failure) {
    Route route = access.routes().get(0);
    String reason = describe(route, failure);
    return new BackendException(
        "Kubernetes at "
            + route
            + " cannot be used: "
            + reason
            + (reason.endsWith(".") ? "" : ". Check its address, and that it is running."),
        failure);
  }

  private String describe(Route route, Throwable failure) {
    String reason = failure.getClass().getSimpleName();
    // The innermost cause is the most specific.
    for (Throwable each = failure; each != null; each = each.getCause()) {
      reason = each.getMessage() == null ? reason : each.getMessage();
      if (each instanceof CertificateException) {
        return "its certificate is not trusted ("
            + each.getMessage()
            + "). Check certificate-authority in the kubeconfig, and the name of the server.";
      } else if (each instanceof UnresolvedAddressException
          || each instanceof UnknownHostException) {
        reason = "its host name cannot be resolved";
      } else if (each instanceof ConnectException && each.getMessage() == null) {
        reason = "it does not accept connections";
      }
    }
    // A 502 from our own tunnel hides the real cause, so report the tunnel's failure.
    Optional<Exception> inTunnel = Optional.ofNullable(tunnels.get(route)).flatMap(Tunnel::failure);
    return reason.contains("502") && inTunnel.isPresent() && !inTunnel.get().equals(failure)
        ? describe(route, inTunnel.get())
        : reason;
  }

  void close() {
    closed = true;
    access.credentials().close();
    synchronized (tunnels) {
      tunnels.values().forEach(Tunnel::close);
    }
  }
}
