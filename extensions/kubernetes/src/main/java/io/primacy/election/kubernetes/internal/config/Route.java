package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.internal.stores.JvmProxy;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/**
 * How the API server is reached, either directly or through a proxy.
 *
 * @param server the server's URL, without a trailing slash
 * @param proxy the proxy's URL, with a port, and possibly with a password
 * @param serverName the name in the server's certificate, if it is not the host of the address
 */
public record Route(URI server, Optional<URI> proxy, Optional<String> serverName) {

  public static Route to(URI server) {
    return new Route(server, Optional.empty(), Optional.empty());
  }

  public Route through(URI proxyUrl) {
    return new Route(server, Optional.of(proxyUrl), serverName);
  }

  public int port() {
    return server.getPort() >= 0 ? server.getPort() : isTls() ? 443 : 80;
  }

  boolean isTls() {
    return server.getScheme().equals("https");
  }

  /**
   * Returns whether this route needs a {@code Tunnel}, a local relay for what the JDK's HTTP client
   * does not support: a different certificate name, SOCKS, or a proxy with TLS or a password.
   */
  public boolean needsTunnel() {
    return serverName.isPresent()
        || proxy.filter(p -> !p.getScheme().equals("http") || p.getUserInfo() != null).isPresent();
  }

  /** Returns the prefix of request URLs. The client verifies the certificate against its host. */
  public String baseUrl() {
    return serverName
        .map(name -> name.contains(":") ? "[" + name + "]" : name)
        .map(host -> "https://" + host + ":" + port() + server.getRawPath())
        .orElse(server.toString());
  }

  /** Parses a proxy URL; empty if it is invalid. */
  static Optional<URI> parseProxy(String text) {
    try {
      URI proxy = URI.create(text.strip());
      String scheme = String.valueOf(proxy.getScheme()).toLowerCase(Locale.ROOT);
      int defaultPort =
          switch (scheme) {
            case "http" -> 80;
            case "https" -> 443;
            case "socks5", "socks5h" -> 1080;
            default -> 0;
          };
      if (defaultPort == 0 || proxy.getHost() == null || proxy.getPort() > 0xffff) {
        return Optional.empty();
      }
      String user = proxy.getRawUserInfo() == null ? "" : proxy.getRawUserInfo() + "@";
      int port = proxy.getPort() < 0 ? defaultPort : proxy.getPort();
      return Optional.of(URI.create(scheme + "://" + user + proxy.getHost() + ":" + port));
    } catch (IllegalArgumentException _) {
      // The exception's message contains the password, so it is dropped.
      return Optional.empty();
    }
  }

  /** Returns a sentence, with a leading space, to end the message of a failure; or nothing. */
  public String proxyAdvice() {
    return proxy.isEmpty()
        ? ""
        : " If the server needs no proxy, add "
            + server.getHost()
            + " to NO_PROXY, or remove proxy-url from the kubeconfig.";
  }

  /** Omits the proxy's password. */
  @Override
  public String toString() {
    return server
        + proxy
            .map(p -> " through the proxy " + p.getHost() + ":" + p.getPort())
            .orElseGet(() ->
                JvmProxy.describe(
                    // A tunnel opens a plain socket, so the JVM's SOCKS proxy applies.
                    needsTunnel() ? "socket://" + server.getAuthority() : server.toString()));
  }
}
