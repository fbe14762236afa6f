package io.primacy.election.node.operate;

import io.primacy.election.node.console.CommandException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A store URL with its user and password split off, so that no driver can log them. */
record UrlLogin(String url, Optional<String> user, Optional<String> password) {

  /*
   * People rarely escape a password, so it can contain @, / and ?. A parameter can contain @ too.
   * The login is therefore the shortest prefix, if any, that leaves a well-formed address.
   */
  private static final Pattern LOGIN_BEFORE_HOST =
      Pattern.compile(
          "(?s)(?<scheme>[^/]*//)(?:(?<user>[^:/?]*?)(?::(?<password>.*?))?@)??"
              + "(?![\\w.%-]*:(?!\\d+[,/?]).*@)" // What follows a host's colon must be a port.
              + "(?<rest>(?:\\([^()]*\\)|[^?@])*+(?:\\?(?:[^@]*|[\\w.&-]+=.*))?)");

  /** Matches MySQL's form that repeats the login before each host. */
  private static final Pattern REPEATED_LOGIN = Pattern.compile("//([^@/]+@)[^@/]+,\\1");

  static UrlLogin split(String text) {
    Matcher repeated = REPEATED_LOGIN.matcher(text);
    Matcher parts =
        LOGIN_BEFORE_HOST.matcher(
            repeated.find() ? text.replace("," + repeated.group(1), ",") : text);
    return parts.matches()
        ? new UrlLogin(
            parts.group("scheme") + parts.group("rest"),
            Optional.ofNullable(parts.group("user")).map(UrlLogin::percentDecode),
            Optional.ofNullable(parts.group("password")).map(UrlLogin::percentDecode))
        : new UrlLogin(text, Optional.empty(), Optional.empty());
  }

  /** Also takes the login out of a database URL's parameters, if they contain a password. */
  UrlLogin extractLoginParameters() {
    Optional<String> secret = value("password");
    if (secret.isEmpty()) {
      return this;
    }
    String rest = parameter("(?:user|password)").matcher(url).replaceAll("");
    return new UrlLogin(
        rest.replace(",)", ")").replace("()", "").replaceFirst("[?&]$", ""),
        value("user").or(() -> user),
        secret);
  }

  /* Matches ?name=value, and MySQL's (host=db1,name=value). */
  private static Pattern parameter(String name) {
    return Pattern.compile("(?i)(?<=[?&])" + name + "=([^&]*)&?|(?<=[(,])" + name + "=([^,)]*),?");
  }

  private Optional<String> value(String name) {
    return parameter(name)
        .matcher(url)
        .results()
        .reduce((earlier, later) -> later)
        .map(found -> asDriverReads(found.group(found.group(1) == null ? 2 : 1)));
  }

  /**
   * Decodes a parameter as the URL's usual client would. MariaDB's driver decodes nothing. The JDBC
   * drivers of PostgreSQL and MySQL also read + as a space, which psql does not.
   */
  private String asDriverReads(String value) {
    return url.startsWith("jdbc:mariadb:")
        ? value
        : percentDecode(url.startsWith("jdbc:") ? value.replace('+', ' ') : value);
  }

  static String percentDecode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw CommandException.refused("The URL contains an incomplete escape. Write % as %25.");
    }
  }

  /** Omits the values, which may be secret. */
  @Override
  public String toString() {
    return "UrlLogin";
  }
}
