package io.primacy.election.internal.text;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces the URLs in an error message to their scheme, host and port, so that the message can be
 * published.
 *
 * <p>Hiding parameters with names like "password" is not enough. Any other part of a URL can be a
 * secret too: a token as the user, a webhook's path, or a signature in the query. So this class
 * keeps only the parts that are known to be harmless.
 *
 * <p>A URL's <em>address</em> is the text from the "://" to the next space. A <em>login</em> is the
 * "user:password@" at the start of an address. {@link FailureText#redact} runs three steps:
 *
 * <pre>
 * The message                   amqp://clerk:s3cret@broker:5672/prod?password='a b'
 * 1. withoutLogins              amqp://broker:5672/prod?password='a b'
 * 2. FailureText hides values   amqp://broker:5672/prod?password=***
 * 3. reduce                     amqp://broker:5672
 * </pre>
 *
 * <p>The order matters. Before step 1, step 2 would take "token:s3cret@git" in a login for one
 * labelled secret, and hide the host too. Before step 2, step 3 would cut the address off at the
 * space, and leave "b'" in the message without the label that shows it to be a secret.
 */
final class UrlRedaction {

  private static final String HIDDEN = "***";

  /* Matches the "://" after a scheme. JSON may escape each slash with a backslash. */
  private static final String TWO_SLASHES = "(?<=\\w):(?:\\\\?/){2}";

  /* Matches the ":/" in "https:/host". A URL that was normalized as a file path looks like that. */
  private static final String ONE_SLASH = "(?<=(?i:https?)):/(?!/)";

  /* Matches a URL from the end of its scheme to the next space. */
  private static final Pattern URL =
      Pattern.compile("(" + TWO_SLASHES + "|" + ONE_SLASH + ")(\\S*)");

  private static final int SLASHES_GROUP = 1;
  private static final int ADDRESS_GROUP = 2;

  /* Matches "user:password@", unless a second @ makes it unclear where the login ends. */
  private static final Pattern LOGIN = Pattern.compile("[^/?#;,\"]*@(?![^@]*+@)");

  /*
   * Matches an address that can be read in two ways. "first.last:12/34@broker" may be the host
   * "first.last" with port 12, or the user "first.last" with the password "12/34".
   */
  private static final Pattern POSSIBLE_LOGIN = Pattern.compile("[^/:]*+:[^@]*+@");

  /* SQL Server's URLs have no login, but often an @ in a property. */
  private static final String SQL_SERVER = "jdbc:sqlserver";

  /* Matches a host name or a bracketed IPv6 address, with an optional port. */
  private static final String SERVER = "(?:\\[[\\w:.%]++]|[\\p{L}\\p{N}_.-]++)(?::\\d{1,5}+)?+";

  /* Requires a delimiter next, or punctuation that ends the address, or a hidden value (":***"). */
  private static final String AT_DELIMITER = "(?=[/\\\\?#;,\"')\\]}>]|[.:]*+$|:\\*)";

  /* Matches a list of servers, such as "db1:5432,db2:5432". */
  private static final Pattern SERVERS =
      Pattern.compile(SERVER + "(?:," + SERVER + "){0,32}" + AT_DELIMITER);

  private static final Pattern PUNCTUATION = Pattern.compile("[\"')\\]}>.,:;]{1,4}$");

  /*
   * Matches a query such as "?sig=s3cret", and captures "?sig=". The pattern URL misses a query if
   * the URL has no scheme or contains a space.
   */
  private static final Pattern QUERY = Pattern.compile("([?&][\\w.%-]++=)\\S+");

  private UrlRedaction() {}

  /** Removes the user and password from each URL. Pass the result on to {@link #reduce}. */
  static String withoutLogins(String text) {
    return URL.matcher(text)
        .replaceAll(
            url -> Matcher.quoteReplacement(url.group(SLASHES_GROUP) + withoutLogin(url, text)));
  }

  private static String withoutLogin(MatchResult url, String text) {
    String address = url.group(ADDRESS_GROUP);
    Matcher login = LOGIN.matcher(address);
    if (login.lookingAt()) {
      return address.substring(login.end());
    }
    boolean isSqlServer = text.startsWith(SQL_SERVER, url.start() - SQL_SERVER.length());
    boolean isAmbiguous = !isSqlServer && POSSIBLE_LOGIN.matcher(address).lookingAt();
    // An ambiguous address must be hidden completely, but step 2 still needs the labels in it. The
    // prefix is not a valid host, so step 3 finds no server and hides the whole address.
    return isAmbiguous ? HIDDEN + address : address;
  }

  /**
   * Reduces each URL to its scheme, hosts and ports. Call {@link #withoutLogins} first, or a URL
   * with a login loses its host too.
   */
  static String reduce(String text) {
    String reduced =
        URL.matcher(text)
            .replaceAll(url ->
                Matcher.quoteReplacement(
                    url.group(SLASHES_GROUP) + serversOf(url.group(ADDRESS_GROUP))));
    return QUERY.matcher(reduced).replaceAll("$1" + HIDDEN);
  }

  private static String serversOf(String address) {
    Matcher servers = SERVERS.matcher(address);
    if (servers.lookingAt() && !mayBeToken(servers.group(), address)) {
      return servers.group() + punctuationOf(address.substring(servers.end()));
    }
    boolean hasNoHost = address.isEmpty() || address.startsWith("/"); // As in "file:///tmp/a".
    return (hasNoHost ? "" : HIDDEN) + punctuationOf(address);
  }

  /*
   * In "t0ken/x@host", what looks like a host is the start of a token. A name with a dot, as in
   * "hooks.example/a@b", is taken for a host.
   */
  private static boolean mayBeToken(String servers, String address) {
    return address.contains("@") && !servers.contains(".");
  }

  /* Trailing punctuation is kept, because it belongs to the surrounding sentence. */
  private static String punctuationOf(String text) {
    Matcher end = PUNCTUATION.matcher(text);
    return end.find() ? end.group() : "";
  }
}
