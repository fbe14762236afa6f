package io.primacy.election.spi.embedded;

import io.primacy.election.Names;
import io.primacy.election.internal.text.Excerpt;
import java.util.regex.Pattern;

/**
 * The configured id and address of a voter.
 *
 * @param host the host name or IP address, without brackets if it is an IPv6 address
 * @param port the port on which it listens for the other voters
 */
public record VoterAddress(String id, String host, int port) {

  private static final int MAX_PORT = 65535;

  /* Matches a host name, an IPv4 address, or an IPv6 address with an optional zone, but no URL. */
  private static final Pattern HOST =
      Pattern.compile("[\\p{L}\\p{N}._-]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(?:%[\\w.-]+)?");

  /**
   * Parses {@code id=host:port}, where the host can be {@code [::1]}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static VoterAddress parse(String text) {
    int equals = text.indexOf('=');
    if (equals <= 0) {
      throw new IllegalArgumentException("write id=host:port, not " + Excerpt.of(text));
    }
    String id = text.substring(0, equals).strip();
    Names.requireValid("id", id);
    return at(id, text.substring(equals + 1).strip());
  }

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static VoterAddress at(String id, String address) {
    int colon = address.lastIndexOf(':');
    String host = colon > 0 ? address.substring(0, colon).strip() : "";
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    int port;
    try {
      port = Integer.parseInt(address.substring(colon + 1).strip());
    } catch (NumberFormatException _) {
      port = 0;
    }
    if (!HOST.matcher(host).matches() || port <= 0 || port > MAX_PORT) {
      throw new IllegalArgumentException("write host:port, not " + Excerpt.of(address));
    }
    return new VoterAddress(id, host, port);
  }

  /** Returns the address as {@code host:port}. */
  public String where() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  @Override
  public String toString() {
    return id + "=" + where();
  }
}
