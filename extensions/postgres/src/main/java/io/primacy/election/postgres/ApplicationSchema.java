package io.primacy.election.postgres;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Determines which schema contains the application's tables. Applications that share a database,
 * for example one per tenant, each have their own schema, which lets Primacy detect two
 * applications with the same name.
 */
final class ApplicationSchema {

  /** The select list that yields the three arguments of {@link #possibleSchemas}. */
  static final String COLUMNS = "current_setting('search_path'), current_user, current_schema()";

  /*
   * An element of a search path, quoted or unquoted.
   */
  private static final Pattern ELEMENT = Pattern.compile("\"((?:[^\"]|\"\")*)\"|([^\",\\s]+)");
  private static final Pattern SET_PATH =
      Pattern.compile(
          "\\bsearch_path\\s*(?:=|\\bto\\b)\\s*(?:\"([^\"]+)\"|'([^']+)'|([^\"',;\\s]+))"
              + "|\\bset\\s+schema\\s+'([^']+)'",
          Pattern.CASE_INSENSITIVE);
  static final String USER_PLACEHOLDER = "$user";

  private ApplicationSchema() {}

  /** Returns the schema that a statement sets, for example {@code SET search_path TO north}. */
  static Optional<String> setBy(String sql) {
    Matcher matcher = SET_PATH.matcher(sql);
    if (!matcher.find()) {
      return Optional.empty();
    }
    // Groups 1, 2 and 4 match quoted names, which keep their case. Group 3 is an unquoted name.
    for (int quotedGroup : new int[] {1, 2, 4}) {
      if (matcher.group(quotedGroup) != null) {
        return Optional.of(matcher.group(quotedGroup))
            .filter(name -> !name.equals(USER_PLACEHOLDER));
      }
    }
    return Optional.of(matcher.group(3).toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the schemas in which an application with this search path may create its tables.
   * Normally that is the first one, even if it does not exist yet. The default path, however,
   * starts with a schema named after the role, which rarely exists but can be created at any time;
   * in that case, the next schema is possible too.
   *
   * @param current the first schema that exists
   */
  static Set<String> possibleSchemas(String searchPath, String user, @Nullable String current) {
    Set<String> possible = new TreeSet<>();
    for (String name : elements(searchPath)) {
      if (!name.equals(USER_PLACEHOLDER)) {
        possible.add(name);
        return Collections.unmodifiableSet(possible);
      }
      possible.add(user);
      if (user.equals(current)) {
        return Collections.unmodifiableSet(possible);
      }
    }
    return Set.of(); // The path is empty, or names only the role's missing schema.
  }

  /** Returns the names in a search path, without their quotes. */
  static List<String> elements(String searchPath) {
    return ELEMENT
        .matcher(searchPath)
        .results()
        .map(element ->
            element.group(1) == null
                ? element.group(2).toLowerCase(Locale.ROOT)
                : element.group(1).replace("\"\"", "\""))
        .toList();
  }
}
