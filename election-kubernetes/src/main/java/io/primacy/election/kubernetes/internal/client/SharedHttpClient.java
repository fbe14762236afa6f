package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/**
 * An HTTP client shared by all stores in this process that use the same certificates and proxy. It
 * is never closed, because another store may still use it. Its thread exits after the client is
 * garbage collected, so reusing a client avoids leaving threads behind.
 */
final class SharedHttpClient {

  // Guarded by itself.
  private static final List<WeakReference<SharedHttpClient>> SHARED = new ArrayList<>();

  private final KubernetesTls tls;
  private final Optional<InetSocketAddress> proxy;
  private final HttpClient client;
  private volatile boolean hasSucceeded;
  private volatile boolean isRetired;

  private SharedHttpClient(URI server, KubernetesTls tls, Optional<InetSocketAddress> proxy) {
    this.tls = tls;
    this.proxy = proxy;
    try {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              // With HTTP/2, the JDK would keep sending requests on a dead connection.
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(tls.context())
              .executor(KubernetesThreads.HTTP);
      proxy.map(ProxySelector::of).ifPresent(builder::proxy);
      this.client = builder.build();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new BackendException(
          "The certificates for Kubernetes at "
              + server
              + " cannot be used: "
              + e.getMessage()
              + ". Correct the kubeconfig.",
          e);
    }
  }

  /**
   * Returns the current client for these certificates, creating it if necessary.
   *
   * @param server only for messages
   * @param proxy empty for the JVM's default proxy, which is usually none
   * @throws BackendException if the certificates cannot be used
   */
  static SharedHttpClient getOrCreate(
      URI server, KubernetesTls tls, Optional<InetSocketAddress> proxy) {
    synchronized (SHARED) {
      for (Iterator<WeakReference<SharedHttpClient>> all = SHARED.iterator(); all.hasNext(); ) {
        SharedHttpClient cached = all.next().get();
        if (cached == null || cached.isRetired) {
          all.remove();
        } else if (cached.isFor(tls, proxy)) {
          return cached;
        }
      }
      SharedHttpClient created = new SharedHttpClient(server, tls, proxy);
      SHARED.add(new WeakReference<>(created));
      return created;
    }
  }

  boolean isFor(KubernetesTls otherTls, Optional<InetSocketAddress> otherProxy) {
    return tls.equals(otherTls) && proxy.equals(otherProxy);
  }

  /**
   * Sends a request from another thread. The client's {@code sendAsync} is avoided because it
   * completes on the common pool, which the application can block. Cancelling the result aborts the
   * request, or prevents it if it still waits for a thread.
   */
  CompletableFuture<HttpResponse<byte[]>> send(HttpRequest request, BodyHandler<byte[]> body) {
    CompletableFuture<HttpResponse<byte[]>> response = new CompletableFuture<>();
    FutureTask<Boolean> call =
        new FutureTask<>(() -> {
          try {
            return response.complete(client.send(request, body));
          } catch (Exception | Error e) {
            return response.completeExceptionally(e);
          }
        });
    response.whenComplete((answer, _) -> {
      if (response.isCancelled()) {
        call.cancel(/* mayInterruptIfRunning= */ true);
      }
    });
    KubernetesThreads.SHARED.execute(call);
    return response;
  }

  void recordSuccess() {
    hasSucceeded = true;
  }

  /**
   * Retires this client after a failed request, because its other pooled connections may be dead
   * too, and each would fail one more request. A client that has never succeeded has no pooled
   * connections, so it is kept.
   */
  void recordFailure() {
    if (hasSucceeded) {
      isRetired = true;
    }
  }
}
