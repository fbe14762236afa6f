package io.primacy.election.kubernetes;

import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The connections of all stores of this process that use the same certificates and proxy. Java 17
 * cannot close its HTTP client: the thread ends after the garbage collector has found that nobody
 * uses the client. So a store uses the one that exists, instead of leaving another thread behind.
 */
final class SharedHttpClient {

  private static final List<WeakReference<SharedHttpClient>> SHARED =
      new ArrayList<>(); // Guarded by it.

  private final KubernetesTls tls;
  private final Optional<InetSocketAddress> proxy;
  private final HttpClient client;
  private volatile boolean haveWorked;
  private volatile boolean haveFailed;

  private SharedHttpClient(URI server, KubernetesTls tls, Optional<InetSocketAddress> proxy) {
    this.tls = tls;
    this.proxy = proxy;
    try {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              // After a lost connection, HTTP/2 of the JDK would send further requests into it.
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(tls.context())
              .executor(KubernetesThreads.SHARED);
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
   * The present connections with these certificates.
   *
   * @param server only for messages
   * @param proxy empty for that of the JVM, which usually has none
   * @throws BackendException if the certificates cannot be used
   */
  static SharedHttpClient with(URI server, KubernetesTls tls, Optional<InetSocketAddress> proxy) {
    synchronized (SHARED) {
      for (Iterator<WeakReference<SharedHttpClient>> all = SHARED.iterator(); all.hasNext(); ) {
        SharedHttpClient one = all.next().get();
        if (one == null || one.haveFailed) {
          all.remove();
        } else if (one.areFor(tls, proxy)) {
          return one;
        }
      }
      SharedHttpClient created = new SharedHttpClient(server, tls, proxy);
      SHARED.add(new WeakReference<>(created));
      return created;
    }
  }

  boolean areFor(KubernetesTls otherTls, Optional<InetSocketAddress> otherProxy) {
    return tls.equals(otherTls) && proxy.equals(otherProxy);
  }

  HttpClient client() {
    return client;
  }

  void worked() {
    haveWorked = true;
  }

  /**
   * A request has failed, so the other kept connections may be dead, too, and each would cost a
   * request. Without a success before, there are none.
   */
  void failed() {
    if (haveWorked) {
      haveFailed = true;
    }
  }
}
