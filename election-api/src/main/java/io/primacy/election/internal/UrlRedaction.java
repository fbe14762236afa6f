package io.primacy.election.internal;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces the URLs in a message to their scheme, host and port. Any other part can be a secret: a
 * token as the user, a webhook's path, or a signature in the query.
 */
final class UrlRedaction {

  /* JSON may escape the slashes, and a URL that was taken for a path has only one. */
  private static final String SLASHES = "((?<=\\w):(?:\\\\?/){2}|(?<=(?i:https?)):/(?!/))";

  private static final Pattern URL = Pattern.compile(SLASHES + "(\\S*)");

  /* With a second @ further on, it is not clear where the login ends. */
  private static final Pattern LOGIN = Pattern.compile("[^/?#;,\"]*@(?![^@]*+@)");

  /* In "first.last:12/34@broker", what looks like a host and a port is the start of a login. */
  private static final Pattern POSSIBLE_LOGIN = Pattern.compile("[^/:]*+:[^@]*+@");

  /* Its URLs have no login, but often an @ in a property. */
  private static final String SQL_SERVER = "jdbc:sqlserver";

  private static final String SERVER = "(?:\\[[\\w:.%]++]|[\\p{L}\\p{N}_.-]++)(?::\\d{1,5}+)?+";
  private static final Pattern SERVERS =
      Pattern.compile(SERVER + "(?:," + SERVER + "){0,32}(?=[/\\\\?#;,\"')\\]}>]|[.:]*+$|:\\*)");
  private static final Pattern PUNCTUATION = Pattern.compile("[\"')\\]}>.,:;]{1,4}$");

  /* Of a URL that has no scheme, or contains a space. */
  private static final Pattern QUERY = Pattern.compile("([?&][\\w.%-]++=)\\S+");

  private UrlRedaction() {}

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
    boolean isInDoubt =
        POSSIBLE_LOGIN.matcher(address).lookingAt()
            && !text.startsWith(SQL_SERVER, url.start() - SQL_SERVER.length());
    // Only marks it for reduce, because a quoted credential can begin here and end after a space.
    return isInDoubt ? "***" + address : address;
  }

  /** Call {@link #withoutLogins} first, or a login hides its host too. */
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

  /* It belongs to the sentence around the URL. */
  private static String punctuationOf(String text) {
    Matcher end = PUNCTUATION.matcher(text);
    return end.find() ? end.group() : "";
  }
}
