package io.primacy.election.kubernetes.internal;

import java.net.InetAddress;
import java.util.Optional;

/** Parses IP addresses without a DNS lookup. */
public final class IpAddress {

  private IpAddress() {}

  /** Returns whether the text is an IPv4 or IPv6 address without brackets. */
  public static boolean isLiteral(String text) {
    return !text.startsWith("[") && parse(text).isPresent();
  }

  /** Returns whether the host of a URL is on the loopback interface. */
  public static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || host.matches("127[.][.0-9]+")
        || parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Parses an address, with or without the brackets of a URL. Returns empty for a host name. */
  public static Optional<InetAddress> parse(String text) {
    try {
      // Java also accepts 10.1 and 010.0.0.1, which Kubernetes does not.
      return Optional.of(InetAddress.ofLiteral(text))
          .filter(address -> text.contains(":") || address.getHostAddress().equals(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
