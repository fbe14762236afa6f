package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import io.primacy.election.internal.text.Nearest;
import io.primacy.election.tck.internal.report.TckReport;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which of the kit's rules run. The property {@code tck.rules} selects them with patterns
 * such as {@code WRITE-*,READ-1}.
 */
final class RuleSelection {

  private RuleSelection() {}

  /**
   * Returns a regular expression that matches the ids of the selected rules.
   *
   * @throws IllegalArgumentException if a pattern matches no rule: the run would prove nothing
   */
  static Pattern of(String patterns) {
    List<String> ids = TckRun.rules().stream().map(TckReport.Result::id).toList();
    return Pattern.compile(
        Stream.of(patterns.split(",", -1))
            .map(text -> toRegex(text.strip(), ids))
            .collect(joining("|")));
  }

  /**
   * Returns the effective selection. Rules that the user picked in an IDE override {@code
   * tck.rules}, because the IDE also applies the POM's value of that property, which may exclude
   * them. If the whole kit was picked, as in every build, {@code tck.rules} applies.
   */
  static Pattern withPicks(Pattern selected, List<String> picked) {
    return picked.isEmpty() || picked.size() == TckRun.rules().size()
        ? selected
        : Pattern.compile(String.join("|", picked));
  }

  private static String toRegex(String text, List<String> ids) {
    String regex = Pattern.quote(text).replace("*", "\\E.*\\Q");
    if (ids.stream().noneMatch(id -> id.matches(regex))) {
      List<String> groups = ids.stream().map(RuleSelection::groupPattern).distinct().toList();
      String closest =
          Nearest.to(text.toUpperCase(Locale.ROOT), text.endsWith("*") ? groups : ids)
              .map(found -> "Closest: " + found)
              .orElse("There are " + String.join(", ", groups));
      throw new IllegalArgumentException(
          "tck.rules: no rule matches '%s'. %s. Write * for all rules.".formatted(text, closest));
    }
    return regex;
  }

  private static String groupPattern(String id) {
    return id.substring(0, id.indexOf('-')) + "-*";
  }
}
