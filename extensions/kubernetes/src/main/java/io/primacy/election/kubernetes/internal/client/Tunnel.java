package io.primacy.election.kubernetes.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.kubernetes.internal.config.Route;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Provides the routes that the JDK's HTTP client does not support: through SOCKS, through a proxy
 * with TLS or a password, or to a server whose certificate has a different name.
 *
 * <p>To the client, this is a plain proxy on the loopback interface. It only relays encrypted bytes
 * to and from the one API server, and only for a client that knows its random key.
 */
final class Tunnel {

  /** Carries the key. The JDK's client sends headers that begin with "Proxy-" only to its proxy. */
  static final String KEY_HEADER = "Proxy-Primacy-Key";

  private static final int HANDSHAKE_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_SOCKETS = 512;

  private final Route route;
  private final Supplier<KubernetesTls> tls;
  private final ServerSocket listener;
  private final String key = UUID.randomUUID().toString();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile Optional<Exception> failure = Optional.empty();

  /**
   * @param tls the cluster's certificates which, as in {@code kubectl}, also apply to a proxy with
   *     TLS
   */
  Tunnel(Route route, Supplier<KubernetesTls> tls) throws IOException {
    this.route = route;
    this.tls = tls;
    this.listener = new ServerSocket(0, MAX_SOCKETS, InetAddress.getLoopbackAddress());
    KubernetesThreads.SHARED.execute(this::accept);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
  }

  String key() {
    return key;
  }

  boolean isClosed() {
    return listener.isClosed();
  }

  /** Returns why the last connection failed. The HTTP client itself sees only status 502. */
  Optional<Exception> failure() {
    return failure;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        if (sockets.size() < MAX_SOCKETS) {
          KubernetesThreads.SHARED.execute(() -> serve(client));
        } else {
          close(client);
        }
      }
    } catch (IOException _) {
      close(); // If the store is still open, its next request creates a new tunnel.
    }
  }

  private void serve(Socket client) {
    Socket upstream = new Socket();
    sockets.add(client);
    sockets.add(upstream);
    try (client;
        upstream) {
      client.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
      if (isClosed() || !ProxyHandshake.readHead(client.getInputStream()).contains(key)) {
        return;
      }
      Socket server;
      try {
        server = connect(upstream);
        failure = Optional.empty();
      } catch (IOException | GeneralSecurityException e) {
        failure = Optional.of(e);
        sendStatus(client, "502 Bad Gateway\r\nContent-Length: 0");
        return;
      }
      sendStatus(client, "200 OK");
      client.setTcpNoDelay(true);
      client.setSoTimeout(0); // The client has its own timeouts and closes its side.
      server.setSoTimeout(0);
      KubernetesThreads.SHARED.execute(() -> copy(client, server, upstream));
      copy(server, client, client);
    } catch (IOException _) {
      // The client has given up, and reports that itself.
    } finally {
      sockets.remove(client);
      sockets.remove(upstream);
    }
  }

  private Socket connect(Socket upstream) throws IOException, GeneralSecurityException {
    String host = route.proxy().orElse(route.server()).getHost();
    int port = route.proxy().map(URI::getPort).orElse(route.port());
    upstream.connect(new InetSocketAddress(host, port), HANDSHAKE_TIMEOUT_MILLIS);
    upstream.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
    upstream.setTcpNoDelay(true);
    if (route.proxy().isEmpty()) {
      return upstream;
    }
    Socket socket = upstream;
    if (route.proxy().get().getScheme().equals("https")) {
      SSLSocket secure =
          (SSLSocket)
              tls.get()
                  .context()
                  .getSocketFactory()
                  .createSocket(upstream, host, port, /* autoClose= */ true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      socket = secure;
    }
    ProxyHandshake.connect(socket, route.proxy().get(), route.server().getHost(), route.port());
    return socket;
  }

  private static void sendStatus(Socket client, String status) throws IOException {
    client.getOutputStream().write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(ISO_8859_1));
  }

  private static void copy(Socket from, Socket to, Socket closedAfterwards) {
    try (closedAfterwards) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed; closing the other socket passes that on.
    }
  }

  void close() {
    close(listener);
    sockets.forEach(Tunnel::close);
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // Nothing more can be done with the socket.
    }
  }
}
