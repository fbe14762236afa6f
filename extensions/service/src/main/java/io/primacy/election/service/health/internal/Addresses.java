package io.primacy.election.service.health.internal;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses addresses of the form {@code host:port} or {@code [::1]:port}. */
final class Addresses {

  private static final int MAX_PORT = 65_535;

  /*
   * Matches a host name or a bracketed IPv6 address, and a port. java.net.URI is not used, because
   * it rejects host names that contain '_' or end with ".1a".
   */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+(?:%[\\w.-]+)?]):([0-9]{1,5})");

  private Addresses() {}

  static InetSocketAddress parse(String text) {
    Matcher address = HOST_AND_PORT.matcher(text);
    int port = address.matches() ? Integer.parseInt(address.group(2)) : 0;
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException("write host:port, the port from 1 to " + MAX_PORT);
    }
    return InetSocketAddress.createUnresolved(address.group(1), port);
  }

  static String format(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
