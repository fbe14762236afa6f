package io.primacy.election.kubernetes.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Parses IP addresses without a DNS lookup. */
public final class IpAddress {

  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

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
    String plain = text.replaceFirst("^\\[(.*)]$", "$1");
    try {
      if (plain.matches(OCTET + "(\\." + OCTET + "){3}")) {
        return Optional.of(InetAddress.getByName(plain));
      }
      return plain.matches("[0-9a-fA-F]*:[0-9a-fA-F:.]+")
          ? Optional.of(InetAddress.getByName("[" + plain + "]"))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
