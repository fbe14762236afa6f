package io.primacy.election.postgres;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed value of PostgreSQL's setting {@code synchronous_standby_names}.
 *
 * @param isQuorum whether any of the standbys can confirm a commit, rather than the first ones
 * @param needed how many standbys must have a commit
 * @param names the standbys' names, in lower case because PostgreSQL ignores the case
 */
record StandbyNames(boolean isQuorum, int needed, List<String> names) {

  /*
   * Matches "FIRST 1 (a, b)", "ANY 1 (a, b)" or "1 (a, b)". With a plain list of names, commits
   * wait for one standby.
   */
  private static final Pattern COUNT_AND_NAMES =
      Pattern.compile("(?is)\\s*(FIRST|ANY)?\\s*(\\d{1,9})\\s*\\((.*)\\)\\s*");

  static StandbyNames parse(String setting) {
    Matcher matcher = COUNT_AND_NAMES.matcher(setting);
    boolean hasCount = matcher.matches();
    String list = hasCount ? matcher.group(3) : setting;
    return new StandbyNames(
        hasCount && "ANY".equalsIgnoreCase(matcher.group(1)),
        hasCount ? Integer.parseInt(matcher.group(2)) : 1,
        Arrays.stream(list.split(","))
            .map(name -> name.strip().replace("\"", "").toLowerCase(Locale.ROOT))
            .filter(name -> !name.isEmpty())
            .toList());
  }

  /** Returns whether commits can wait for a client of this name. */
  boolean matches(String name) {
    return matchesAll() || names.contains(name.toLowerCase(Locale.ROOT));
  }

  boolean matchesAll() {
    return names.contains("*");
  }
}
