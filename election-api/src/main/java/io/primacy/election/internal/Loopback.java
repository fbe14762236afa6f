package io.primacy.election.internal;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the addresses that never leave this machine. No name is looked up: a machine's own
 * name can resolve to loopback there, while other machines reach the same server by it.
 */
public final class Loopback {

  private static final Pattern SERVERS = Pattern.compile("[^/?]*//([^/?]*)");

  private Loopback() {}

  /** Returns whether {@code host} or {@code host:port} is localhost or a loopback address. */
  public static boolean isAddress(String address) {
    String host = address.strip().replaceFirst(":\\d+$", "");
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  /** Returns whether that holds for each server in a URL. */
  public static boolean isUrl(String url) {
    Matcher servers = SERVERS.matcher(url);
    return servers.lookingAt()
        && Arrays.stream(servers.group(1).split(",", -1)).allMatch(Loopback::isAddress);
  }
}
