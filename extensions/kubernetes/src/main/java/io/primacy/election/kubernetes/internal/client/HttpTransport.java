package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;

/**
 * Sends the requests of one store. It replaces its HTTP client when the certificates or the proxy
 * change, and after a failed request: the other pooled connections may be dead too, and each would
 * fail one more request. A replaced client is closed once its last request has ended. Thread-safe.
 */
final class HttpTransport {

  /**
   * What an HTTP client is built for.
   *
   * @param proxy empty for the JVM's default proxy, which is usually none
   */
  record Setup(KubernetesTls tls, Optional<InetSocketAddress> proxy) {}

  private static final class Client {

    final Setup setup;
    final HttpClient http;
    int openRequests; // Guarded by the transport.
    volatile boolean hasSucceeded; // Until then, it has no pooled connections.
    volatile boolean isSuspect;

    Client(Setup setup, HttpClient http) {
      this.setup = setup;
      this.http = http;
    }
  }

  private final URI server; // Only for messages.

  // Both guarded by this.
  private final List<Client> clients = new ArrayList<>(); // The last one takes new requests.
  private boolean closed;

  /**
   * Creates the first client, so that a later lack of threads does not prevent all requests.
   *
   * @throws BackendException if the certificates cannot be used
   */
  HttpTransport(URI server, KubernetesTls tls) {
    this.server = server;
    clients.add(create(new Setup(tls, Optional.empty())));
  }

  /**
   * Loads certificates.
   *
   * @throws BackendException if they cannot be used
   */
  SSLContext load(KubernetesTls tls) {
    try {
      return tls.context();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new BackendException(
          "The certificates for Kubernetes at %s cannot be used: %s. Correct the kubeconfig."
              .formatted(server, e.getMessage()),
          e);
    }
  }

  /**
   * Sends a request from another thread. The client's {@code sendAsync} is avoided because it
   * completes on the common pool, which the application can block. Cancelling the result aborts the
   * request, or prevents it if it still waits for a thread.
   */
  CompletableFuture<HttpResponse<byte[]>> send(
      HttpRequest request, Setup setup, BodyHandler<byte[]> body) {
    CompletableFuture<HttpResponse<byte[]>> response = new CompletableFuture<>();
    CompletableFuture<Client> chosen = new CompletableFuture<>();
    FutureTask<Boolean> call =
        new FutureTask<>(() -> {
          try {
            Client client = acquire(setup);
            chosen.complete(client);
            return response.complete(sendAndRelease(client, request, body));
          } catch (Exception | Error e) {
            return response.completeExceptionally(e);
          }
        });
    response.whenComplete((_, _) -> {
      if (response.isCancelled()) {
        // The caller may try again before the interrupted thread has noticed.
        chosen.thenAccept(HttpTransport::recordFailure);
        call.cancel(/* mayInterruptIfRunning= */ true);
      }
    });
    KubernetesThreads.SHARED.execute(call);
    return response;
  }

  private HttpResponse<byte[]> sendAndRelease(
      Client client, HttpRequest request, BodyHandler<byte[]> body)
      throws IOException, InterruptedException {
    try {
      HttpResponse<byte[]> response = client.http.send(request, body);
      client.hasSucceeded = true;
      return response;
    } catch (IOException e) {
      recordFailure(client);
      throw e;
    } finally {
      release(client);
    }
  }

  private static void recordFailure(Client client) {
    if (client.hasSucceeded) {
      client.isSuspect = true;
    }
  }

  private synchronized Client acquire(Setup setup) throws IOException {
    if (closed) {
      throw new IOException("the store is closed.");
    }
    Client previous = clients.getLast();
    if (previous.isSuspect || !previous.setup.equals(setup)) {
      try {
        clients.add(create(setup));
        closeIfReplacedAndIdle(previous);
      } catch (OutOfMemoryError | UncheckedIOException e) {
        // The system is out of threads or file descriptors, so keep the old client if it fits.
        if (!previous.setup.equals(setup)) {
          throw new IOException("no HTTP client can be created (" + e + "). Check the process.");
        }
      }
    }
    Client client = clients.getLast();
    client.openRequests++;
    return client;
  }

  private synchronized void release(Client client) {
    client.openRequests--;
    closeIfReplacedAndIdle(client);
  }

  private void closeIfReplacedAndIdle(Client client) {
    if (client.openRequests == 0 && !client.equals(clients.getLast())) {
      clients.remove(client);
      client.http.shutdownNow();
    }
  }

  private Client create(Setup setup) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            // With HTTP/2, the JDK would keep sending requests on a dead connection.
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(load(setup.tls()))
            .executor(KubernetesThreads.HTTP);
    setup.proxy().map(ProxySelector::of).ifPresent(builder::proxy);
    return new Client(setup, builder.build());
  }

  /** Aborts all requests, and closes all connections. Does not wait. */
  synchronized void close() {
    closed = true;
    clients.forEach(client -> client.http.shutdownNow());
  }
}
