package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.Nearest;
import io.primacy.election.tck.internal.report.TckReport;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules that {@code tck.rules} selects with patterns such as {@code WRITE-*,READ-1}. */
final class RuleSelection {

  private RuleSelection() {}

  /**
   * An expression that matches the ids of the selected rules.
   *
   * @throws IllegalArgumentException if a pattern matches no rule: the run would prove nothing
   */
  static Pattern of(String patterns) {
    List<String> ids = TckRun.rules().stream().map(TckReport.Result::id).toList();
    return Pattern.compile(
        Stream.of(patterns.split(",", -1))
            .map(text -> expression(text.strip(), ids))
            .collect(joining("|")));
  }

  /**
   * Rules and chapters that were picked in an IDE replace the selection, because an IDE passes on
   * the {@code tck.rules} of the POM. Picking the whole kit, as every build does, keeps it.
   */
  static Pattern withPicks(Pattern selected, List<String> picked) {
    return picked.isEmpty() || picked.size() == TckRun.rules().size()
        ? selected
        : Pattern.compile(String.join("|", picked));
  }

  private static String expression(String text, List<String> ids) {
    String expression = Pattern.quote(text).replace("*", "\\E.*\\Q");
    if (ids.stream().noneMatch(id -> id.matches(expression))) {
      List<String> groups = ids.stream().map(RuleSelection::group).distinct().toList();
      String closest =
          Nearest.to(text.toUpperCase(Locale.ROOT), text.endsWith("*") ? groups : ids)
              .map(found -> "Closest: " + found)
              .orElse("There are " + String.join(", ", groups));
      throw new IllegalArgumentException(
          "tck.rules: no rule matches '%s'. %s. Write * for all rules.".formatted(text, closest));
    }
    return expression;
  }

  private static String group(String id) {
    return id.substring(0, id.indexOf('-')) + "-*";
  }
}
