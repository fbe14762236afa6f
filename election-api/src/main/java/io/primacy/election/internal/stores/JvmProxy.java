package io.primacy.election.internal.stores;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;

/**
 * Describes the proxy that the JVM chooses for a connection, for error messages. The user may not
 * know about a proxy that comes from JAVA_TOOL_OPTIONS or the operating system, and the client
 * library's own error blames the server even if only the proxy is unreachable.
 */
public final class JvmProxy {

  private JvmProxy() {}

  /**
   * Returns a phrase to append to the address in an error message; empty for a direct connection.
   *
   * @param target an HTTP URL, or {@code socket://HOST:PORT} for a plain socket
   */
  public static String describe(String target) {
    ProxySelector selector = ProxySelector.getDefault();
    Proxy.Type proxyType = target.startsWith("socket:") ? Proxy.Type.SOCKS : Proxy.Type.HTTP;
    try {
      List<Proxy> chosen = selector == null ? List.of() : selector.select(URI.create(target));
      return !chosen.isEmpty()
              && chosen.getFirst().type() == proxyType
              && chosen.getFirst().address() instanceof InetSocketAddress proxy
          ? " through the JVM's "
              + proxyType
              + " proxy "
              + proxy.getHostString()
              + ":"
              + proxy.getPort()
          : "";
    } catch (IllegalArgumentException noHost) {
      return "";
    }
  }
}
