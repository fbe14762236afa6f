package io.primacy.election.internal;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces the URLs in a message to their scheme, host and port. Any other part can be a secret: a
 * token as the user, a webhook's path, or a signature in the query.
 */
final class UrlRedaction {

  /*
   * Matches the "://" after a scheme. JSON may escape the slashes, and a URL that was normalized as
   * a file path has only one slash.
   */
  private static final String SLASHES = "((?<=\\w):(?:\\\\?/){2}|(?<=(?i:https?)):/(?!/))";

  private static final Pattern URL = Pattern.compile(SLASHES + "(\\S*)");

  /* Matches "user:password@", unless a second @ makes it unclear where the login ends. */
  private static final Pattern LOGIN = Pattern.compile("[^/?#;,\"]*@(?![^@]*+@)");

  /*
   * Matches an ambiguous login. In "first.last:12/34@broker", what looks like a host and a port is
   * the start of a login.
   */
  private static final Pattern POSSIBLE_LOGIN = Pattern.compile("[^/:]*+:[^@]*+@");

  /* SQL Server's URLs have no login, but often an @ in a property. */
  private static final String SQL_SERVER = "jdbc:sqlserver";

  /* Matches a host name or a bracketed IPv6 address, with an optional port. */
  private static final String SERVER = "(?:\\[[\\w:.%]++]|[\\p{L}\\p{N}_.-]++)(?::\\d{1,5}+)?+";
  /* Matches a comma-separated list of servers that ends at a delimiter. */
  private static final Pattern SERVERS =
      Pattern.compile(SERVER + "(?:," + SERVER + "){0,32}(?=[/\\\\?#;,\"')\\]}>]|[.:]*+$|:\\*)");
  private static final Pattern PUNCTUATION = Pattern.compile("[\"')\\]}>.,:;]{1,4}$");

  /*
   * Matches a query that the URL pattern misses, because the URL has no scheme or contains a space.
   */
  private static final Pattern QUERY = Pattern.compile("([?&][\\w.%-]++=)\\S+");

  private UrlRedaction() {}

  /** Removes the user and password from each URL. Pass the result on to {@link #reduce}. */
  static String withoutLogins(String text) {
    return URL.matcher(text)
        .replaceAll(url -> Matcher.quoteReplacement(url.group(1) + withoutLogin(url, text)));
  }

  private static String withoutLogin(MatchResult url, String text) {
    String address = url.group(2);
    Matcher login = LOGIN.matcher(address);
    if (login.lookingAt()) {
      return address.substring(login.end());
    }
    boolean isAmbiguous =
        POSSIBLE_LOGIN.matcher(address).lookingAt()
            && !text.startsWith(SQL_SERVER, url.start() - SQL_SERVER.length());
    // An ambiguous address is only marked here, and reduce() removes it later. Removing it here
    // could cut off the start of a quoted credential that continues after a space.
    return isAmbiguous ? "***" + address : address;
  }

  /**
   * Reduces each URL to its scheme, hosts and ports. Call {@link #withoutLogins} first, or a URL
   * with a login loses its host too.
   */
  static String reduce(String text) {
    String reduced =
        URL.matcher(text)
            .replaceAll(url -> Matcher.quoteReplacement(url.group(1) + serversOf(url.group(2))));
    return QUERY.matcher(reduced).replaceAll("$1***");
  }

  private static String serversOf(String address) {
    Matcher servers = SERVERS.matcher(address);
    // In "t0ken/x@host", what looks like a host is the start of a token.
    if (servers.lookingAt() && (!address.contains("@") || servers.group().contains("."))) {
      return servers.group() + punctuationOf(address.substring(servers.end()));
    }
    return (address.isEmpty() || address.startsWith("/") ? "" : "***") + punctuationOf(address);
  }

  /*
   * Returns the trailing punctuation, which is kept because it belongs to the surrounding sentence.
   */
  private static String punctuationOf(String text) {
    Matcher end = PUNCTUATION.matcher(text);
    return end.find() ? end.group() : "";
  }
}
