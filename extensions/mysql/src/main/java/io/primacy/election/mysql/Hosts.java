package io.primacy.election.mysql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the list of hosts in a URL of either driver: {@code db1:3306}, {@code [::1]}, {@code
 * address=(host=db1)(type=primary)}, {@code (host=db1,type=source)}, and {@code
 * user:password@[db1,db2]}.
 */
final class Hosts {

  private enum Role {
    PRIMARY,
    REPLICA,
    UNSTATED
  }

  private static final String TYPE = "\\s*type\\s*=\\s*(source|master|primary|replica|slave)\\s*";
  private static final Pattern ROLE = Pattern.compile("(?i)[(,]" + TYPE + "[,)]");
  private static final Pattern ROLE_OF_ADDRESS = Pattern.compile("(?i)\\(" + TYPE + "\\)");

  /*
   * Matches a bracketed list of hosts that share their credentials. The lookahead excludes an IPv6
   * address, which has brackets too.
   */
  private static final Pattern SUBLIST =
      Pattern.compile("([^\\[(]*@)?\\[(?![\\p{XDigit}:.]*:[\\p{XDigit}:.]*:[^\\],]*]$)(.*)]");

  private static final Pattern PLAIN = Pattern.compile("(?:.*@)?([\\w.:%\\[\\]-]+)");

  private Hosts() {}

  /**
   * Returns the hosts to which the application's driver would send writes.
   *
   * @param isReplication whether the URL has the mode {@code replication}, in which the position of
   *     a host gives its role
   * @param isMysql whether the URL is for MySQL Connector/J, which infers a primary only if no host
   *     is declared as one
   */
  static List<String> primaries(String list, boolean isReplication, boolean isMysql) {
    List<String> hosts = split(list);
    boolean hasDeclaredPrimary = hosts.stream().anyMatch(host -> role(host) == Role.PRIMARY);
    List<String> primaries = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      boolean isPrimaryByDefault =
          isMysql
              ? !hasDeclaredPrimary && (!isReplication || primaries.isEmpty())
              : !isReplication || i == 0;
      Role role = role(hosts.get(i));
      if (role == Role.PRIMARY || (role == Role.UNSTATED && isPrimaryByDefault)) {
        // Strip the role: the drivers name roles differently, and either one may get this URL.
        primaries.add(ROLE_OF_ADDRESS.matcher(hosts.get(i)).replaceAll(""));
      }
    }
    // MariaDbDataSource 4 omits type=primary from its URL, so any host without a role could be the
    // primary.
    return primaries.isEmpty()
        ? hosts.stream().filter(host -> role(host) == Role.UNSTATED).toList()
        : primaries;
  }

  /** Returns all hosts, whatever their roles. */
  static List<String> all(String list) {
    return split(list).stream().map(host -> ROLE_OF_ADDRESS.matcher(host).replaceAll("")).toList();
  }

  /** Returns the name and the port of a host, without the credentials that it can contain. */
  static String address(String host) {
    Matcher plain = PLAIN.matcher(host);
    return plain.matches()
        ? plain.group(1)
        : value(host, "host").orElse("localhost")
            + value(host, "port").map(port -> ":" + port).orElse("");
  }

  /**
   * Rewrites {@code (host=db1,port=3306)}, which only MySQL Connector/J understands, as {@code
   * address=(host=db1)(port=3306)}.
   */
  static String forMariadb(String host) {
    return host.startsWith("(")
        ? ROLE_OF_ADDRESS.matcher("address=" + host.replaceAll("\\s*,\\s*", ")(")).replaceAll("")
        : host;
  }

  private static Optional<String> value(String host, String key) {
    Matcher value = Pattern.compile("(?i)[(,]\\s*" + key + "\\s*=([^,)]*)").matcher(host);
    return value.find() ? Optional.of(value.group(1).strip()) : Optional.empty();
  }

  private static Role role(String host) {
    Matcher role = ROLE.matcher(host);
    if (!role.find()) {
      return Role.UNSTATED;
    }
    return List.of("replica", "slave").contains(role.group(1).toLowerCase(Locale.ROOT))
        ? Role.REPLICA
        : Role.PRIMARY;
  }

  private static List<String> split(String list) {
    List<String> hosts = new ArrayList<>();
    for (String entry : entries(list)) {
      Matcher sublist = SUBLIST.matcher(entry);
      if (sublist.matches()) {
        String credentials = sublist.group(1) == null ? "" : sublist.group(1);
        entries(sublist.group(2)).forEach(host -> hosts.add(credentials + host));
      } else {
        hosts.add(entry);
      }
    }
    return hosts;
  }

  /*
   * Splits the list at commas, except those inside parentheses or brackets.
   */
  private static List<String> entries(String list) {
    List<String> entries = new ArrayList<>();
    int depth = 0;
    int start = 0;
    for (int i = 0; i < list.length(); i++) {
      char next = list.charAt(i);
      if (next == '(' || next == '[') {
        depth++;
      } else if (next == ')' || next == ']') {
        depth = Math.max(0, depth - 1);
      } else if (next == ',' && depth == 0) {
        entries.add(list.substring(start, i).strip());
        start = i + 1;
      }
    }
    entries.add(list.substring(start).strip());
    return entries;
  }
}
