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
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(10);

  /** The headers of one request, and the HTTP client that must send it. */
  record Prepared(Route route, HttpRequest.Builder request, SharedHttpClient connections) {

    /** Sets the path and query, relative to the server's address. */
    HttpRequest.Builder at(String path) {
      return request.uri(URI.create(route.base() + path));
    }
  }

  /** The result of trying a route. */
  private record Probe(Route route, Optional<String> problem) {}

  private final Supplier<Access> source;
  private final SharedRun<Access> renewal = new SharedRun<>(this::renew);
  private final AtomicBoolean isStale = new AtomicBoolean();
  private final Map<Route, Tunnel> tunnels = new ConcurrentHashMap<>();
  private volatile Access access;
  // Keeps the client from being garbage collected, since the shared cache refers to it weakly.
  private volatile SharedHttpClient connections;
  private volatile boolean hasReportedMove;
  private volatile boolean closed;

  /**
   * Reads the configuration.
   *
   * @throws BackendException if it cannot be used
   */
  ServerLink(Supplier<Access> source) {
    this.source = source;
    this.access = source.get();
    this.connections = SharedHttpClient.with(access.server(), access.tls(), Optional.empty());
  }

  Access access() {
    return access;
  }

  /** Prepares a request. This may read files, run an exec plugin and probe routes. */
  Prepared prepare() throws IOException {
    // Several routes mean that none has been chosen yet.
    Access now = isStale.get() || access.routes().size() > 1 ? renewal.get() : access;
    Optional<String> token = now.credentials().token();
    Prepared prepared = prepare(now.routes().get(0), now.credentials().tls(now.tls()));
    now.headers().forEach(header -> prepared.request.header(header.getKey(), header.getValue()));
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
    SharedHttpClient chosen = connections;
    try {
      chosen = SharedHttpClient.with(route.server(), tls, proxy);
      connections = chosen;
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
  void failed() {
    isStale.set(true);
  }

  /** Makes the next request get new credentials, after the server has rejected the current ones. */
  void rejected() {
    access.credentials().rejected();
    isStale.set(true);
  }

  private Access renew() throws IOException, InterruptedException {
    if (isStale.getAndSet(false)) {
      reload();
    }
    if (access.routes().size() > 1) {
      Route chosen = choose(access.routes());
      if (!chosen.equals(access.routes().get(0))) {
        LOG.log(Level.INFO, "Kubernetes answers at {0}, not at {1}", chosen, access.server());
      }
      access = access.with(List.of(chosen), access.credentials());
    }
    return access;
  }

  private void reload() {
    Access old = access;
    Access read;
    try {
      read = source.get();
      if (!read.tls().equals(old.tls())) {
        connections = SharedHttpClient.with(read.server(), read.tls(), Optional.empty());
      }
    } catch (BackendException e) { // A file may be half written. The next failure tries again.
      LOG.log(Level.DEBUG, "The previous credentials stay in use: {0}", e.getMessage());
      return;
    }
    if (read.namespace().equals(old.namespace())
        && read.routes().stream().map(Route::server).anyMatch(old.server()::equals)) {
      boolean isSame = old.credentials().isSameAs(read.credentials());
      access = read.with(old.routes(), isSame ? old.credentials() : read.credentials());
      if (!isSame) {
        old.credentials().close();
      }
    } else if (!hasReportedMove) {
      hasReportedMove = true;
      LOG.log(
          Level.WARNING,
          "The configuration now names {0}. This process keeps using {1} until it is restarted.",
          read,
          old);
    }
  }

  /* Returns the first route on which a server with the right certificate answers. */
  private Route choose(List<Route> routes) throws IOException, InterruptedException {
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
            results.poll((isLast ? PROBE_LIMIT : HEAD_START).toNanos(), TimeUnit.NANOSECONDS);
        if (result == null && isLast) {
          problems.add("no answer on the rest of " + routes);
          break;
        } else if (result != null && result.problem.isEmpty()) {
          return result.route;
        } else if (result != null) {
          problems.add(result.route + ": " + result.problem.get().replaceFirst("\\.$", ""));
        }
      }
    } finally {
      started.forEach(probe -> probe.cancel(true));
    }
    throw new IOException("no route works (" + String.join("; ", problems) + ")");
  }

  private CompletableFuture<?> probe(Route route, BlockingQueue<Probe> results) throws IOException {
    Prepared prepared = prepare(route, access.tls());
    CompletableFuture<HttpResponse<byte[]>> sent =
        prepared.connections.send(prepared.at("/version").build(), h -> new LimitedBody(null));
    sent.whenComplete(
        (answer, failure) -> {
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
  BackendException problem(Throwable failure) {
    Route route = access.routes().get(0);
    String what = describe(route, failure);
    return new BackendException(
        "Kubernetes at "
            + route
            + " cannot be used: "
            + what
            + (what.endsWith(".") ? "" : ". Check its address, and that it is running."),
        failure);
  }

  private String describe(Route route, Throwable failure) {
    String what = failure.getClass().getSimpleName();
    // The innermost cause is the most specific.
    for (Throwable each = failure; each != null; each = each.getCause()) {
      what = each.getMessage() == null ? what : each.getMessage();
      if (each instanceof CertificateException) {
        return "its certificate is not trusted ("
            + each.getMessage()
            + "). Check certificate-authority in the kubeconfig, and the name of the server.";
      } else if (each instanceof UnresolvedAddressException
          || each instanceof UnknownHostException) {
        what = "its host name cannot be resolved";
      } else if (each instanceof ConnectException && each.getMessage() == null) {
        what = "it does not accept connections";
      }
    }
    // A 502 from our own tunnel hides the real cause, so report the tunnel's failure.
    Optional<Exception> inTunnel = Optional.ofNullable(tunnels.get(route)).flatMap(Tunnel::failure);
    return what.contains("502") && inTunnel.isPresent() && !inTunnel.get().equals(failure)
        ? describe(route, inTunnel.get())
        : what;
  }

  void close() {
    closed = true;
    access.credentials().close();
    synchronized (tunnels) {
      tunnels.values().forEach(Tunnel::close);
    }
  }
}
