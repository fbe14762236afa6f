package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.kubernetes.internal.SharedRun;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.kubernetes.internal.config.Route;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each request to the API server its {@link Route}, credentials and HTTP client. Thread-safe;
 * only {@link #prepare} blocks.
 *
 * <p>Credentials and certificates are read again after a failure. The route and the namespace never
 * change, whatever the files say later: a node that moved could lead at the same time as one of its
 * former peers.
 */
final class ServerLink {

  private static final Logger LOG = System.getLogger("io.primacy.election.kubernetes.ServerLink");

  /** The headers of one request, and what its connection needs. */
  record Prepared(Route route, HttpRequest.Builder request, HttpTransport.Setup setup) {

    /** Sets the path and query, relative to the server's address. */
    HttpRequest.Builder withPath(String path) {
      return request.uri(URI.create(route.baseUrl() + path));
    }
  }

  private final Supplier<Access> source;
  private final HttpTransport transport;
  private final SharedRun<Access> accessRefresh = new SharedRun<>(this::refreshAccess);
  private final AtomicBoolean needsConfigReload = new AtomicBoolean();
  private final Object tunnelLock = new Object();
  private volatile @Nullable Tunnel tunnel; // Replaced only under the lock.
  private volatile Access access;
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
    this.transport = new HttpTransport(access.server(), access.tls());
  }

  Access access() {
    return access;
  }

  HttpTransport transport() {
    return transport;
  }

  /** Prepares a request. This may read files and run an exec plugin. */
  Prepared prepare() throws IOException {
    Access current = needsConfigReload.get() ? accessRefresh.get() : access;
    Optional<String> token = current.credentials().token();
    Prepared prepared = prepare(current.route(), current.credentials().tls(current.tls()));
    current
        .headers()
        .forEach(header -> prepared.request.header(header.getKey(), header.getValue()));
    try {
      token.ifPresent(text -> prepared.request.setHeader("Authorization", "Bearer " + text));
    } catch (IllegalArgumentException _) {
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
      Tunnel open = openTunnel();
      request.header(Tunnel.KEY_HEADER, open.key());
      proxy = Optional.of(open.address());
    }
    return new Prepared(route, request, new HttpTransport.Setup(tls, proxy));
  }

  private Tunnel openTunnel() throws IOException {
    synchronized (tunnelLock) {
      if (closed) {
        throw new IOException("the store is closed.");
      }
      Tunnel open = tunnel;
      if (open == null || open.isClosed()) {
        open = new Tunnel(access.route(), () -> access.tls());
        tunnel = open;
      }
      return open;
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

  private Access refreshAccess() {
    if (needsConfigReload.getAndSet(false)) {
      reload();
    }
    return access;
  }

  private void reload() {
    Access old = access;
    Access reloaded;
    try {
      reloaded = source.get();
      if (!reloaded.tls().equals(old.tls())) {
        transport.load(reloaded.tls());
      }
    } catch (BackendException e) { // A file may be half written. The next failure tries again.
      LOG.log(Level.DEBUG, "The previous credentials stay in use: {0}", e.getMessage());
      return;
    }
    if (reloaded.namespace().equals(old.namespace()) && reloaded.server().equals(old.server())) {
      access = old.renewedBy(reloaded);
      if (!access.credentials().equals(old.credentials())) {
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

  /** Returns an exception that explains why a request got no response. */
  BackendException toException(Throwable failure) {
    Route route = access.route();
    String reason = describe(failure);
    return new BackendException(
        "Kubernetes at "
            + route
            + " cannot be used: "
            + reason
            + (reason.endsWith(".") ? "" : ". Check its address, and that it is running.")
            + route.proxyAdvice(),
        failure);
  }

  private String describe(Throwable failure) {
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
    Optional<Exception> inTunnel = Optional.ofNullable(tunnel).flatMap(Tunnel::failure);
    return reason.contains("502") && inTunnel.isPresent() && !inTunnel.get().equals(failure)
        ? describe(inTunnel.get())
        : reason;
  }

  void close() {
    closed = true;
    transport.close();
    access.credentials().close();
    synchronized (tunnelLock) {
      Optional.ofNullable(tunnel).ifPresent(Tunnel::close);
    }
  }
}
