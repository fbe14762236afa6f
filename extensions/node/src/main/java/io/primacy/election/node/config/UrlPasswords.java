package io.primacy.election.node.config;

import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the passwords in a URL. Unlike a redaction, which may hide too much, removing them leaves a
 * URL that still works.
 */
final class UrlPasswords {

  /** The names of parameters and properties that hold a password, such as {@code sslpassword}. */
  static final String KEY = "(?i:[\\w.-]*(?:password\\d?|passwd|pwd|secret)|auth)";

  /* Matches ?name=value, ;name=value and MySQL's (host=db1,name=value), with one separator. */
  private static final Pattern PARAMETER =
      Pattern.compile(
          "(?<=[?&])%1$s=[^&]++&?|(?<=;)%1$s=[^;]++;?|(?<=[(,])%1$s=[^,)]++,?".formatted(KEY));

  /*
   * People rarely escape a password, so it can contain @, / and ?. It ends at the first @ that
   * leaves a well-formed address.
   */
  private static final Pattern LOGIN =
      Pattern.compile(
          "(?s)^[^/]*//[^:/?(\\[]*+"
              + "(?!:\\d+(?:[,/][^?@]*)?\\?[\\w.&-]+=)" // A port, so an @ is in a parameter.
              + "(:.+?)@(?=[^@?]*(?:\\?(?:[^@]*|[\\w.&-]+=.*))?$)");

  /* MySQL's form that repeats the login before each host. */
  private static final Pattern REPEATED_LOGIN =
      Pattern.compile("//([^:@/]+)(:[^@/]+)@[^@/]+,\\1\\2@");

  private UrlPasswords() {}

  /** Returns the positions of the passwords, with their parameters' names and separators. */
  static BitSet find(String url) {
    BitSet found = new BitSet();
    Matcher repeated = REPEATED_LOGIN.matcher(url);
    Pattern login =
        repeated.find() ? Pattern.compile("(" + Pattern.quote(repeated.group(2)) + ")@") : LOGIN;
    login.matcher(url).results().forEach(each -> found.set(each.start(1), each.end(1)));
    PARAMETER.matcher(url).results().forEach(each -> found.set(each.start(), each.end()));
    return found;
  }

  static String remove(String url) {
    BitSet passwords = find(url);
    if (passwords.isEmpty()) {
      return url;
    }
    StringBuilder rest = new StringBuilder();
    for (int i = passwords.nextClearBit(0); i < url.length(); i = passwords.nextClearBit(i + 1)) {
      rest.append(url.charAt(i));
    }
    return rest.toString().replace(",)", ")").replace("()", "").replaceFirst("[?&;]$", "");
  }
}
