package io.primacy.election.internal.stores;

import static java.util.stream.Collectors.joining;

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

  /** Matches MySQL's forms {@code (host=db,port=1)} and {@code address=(host=db)(port=1)}. */
  private static final Pattern WITH_KEYS = Pattern.compile("(?:address=)?(?:\\([^()]*\\))++");

  private static final Pattern HOST = Pattern.compile("[(,] *host=([^,)]*)");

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
    if (!servers.lookingAt()) {
      return false;
    }
    String addresses =
        WITH_KEYS
            .matcher(servers.group(1))
            .replaceAll(keys -> Matcher.quoteReplacement(host(keys.group())));
    return Arrays.stream(addresses.split(",", -1)).allMatch(Loopback::isAddress);
  }

  private static String host(String keys) {
    return HOST.matcher(keys).results().map(found -> found.group(1)).collect(joining(","));
  }
}
