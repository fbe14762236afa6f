package io.primacy.election.internal.stores;

import java.util.regex.Pattern;

/** Checks a comma-separated list of servers, such as {@code db1:2181,db2:2181}. */
public final class ServerList {

  private static final Pattern OTHER_SEPARATOR = Pattern.compile(";|[^,\\s]\\s+[^,\\s]");

  private ServerList() {}

  /**
   * Returns the text if only commas separate the servers in it. Most libraries would take {@code
   * db1:2181;db2:2181} for one server with a strange name.
   *
   * @throws IllegalArgumentException if another separator is used; the message says what to write
   *     instead
   */
  public static String requireCommas(String servers) {
    if (OTHER_SEPARATOR.matcher(servers).find()) {
      throw new IllegalArgumentException(
          "write a comma between two servers, not a semicolon or a space");
    }
    return servers;
  }
}
