package io.primacy.election.node.metrics;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the metrics and labels in an expression exist. promtool checks the syntax. */
final class PromNames {

  /* What Prometheus itself adds. */
  private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance");
  private static final Pattern TEMPLATE = Pattern.compile("\\$labels\\.(\\w+)");
  private static final Pattern LEGEND = Pattern.compile("\\{\\{\\s*(\\w+)\\s*}}");
  /* A word with an underscore that is no function or variable, and its label matchers. */
  private static final Pattern METRIC = Pattern.compile("\\b([a-z]+_\\w++)(?! *\\()(\\{[^}]*}|)");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)[=!~]+\"([^\"]*)\"");
  private static final Pattern GROUPING =
      Pattern.compile("\\b(?:by|without|on|ignoring) *\\(([^)]+)\\)");

  private final Exposition real;

  PromNames(Exposition real) {
    this.real = real;
  }

  /** What is wrong with an alert's expression and the texts beside it. */
  List<String> problemsOfAlert(String expression, String text) {
    return problems(expression, TEMPLATE, text);
  }

  /** What is wrong with a panel's expression and its legend. */
  List<String> problemsOfPanel(String expression, String legend) {
    return problems(expression, LEGEND, legend);
  }

  private List<String> problems(String expression, Pattern pattern, String text) {
    List<String> problems = new ArrayList<>();
    Set<String> known = new HashSet<>(OF_PROMETHEUS);
    Set<String> grouped = new HashSet<>();
    GROUPING
        .matcher(expression)
        .results()
        .forEach(found -> grouped.addAll(List.of(found.group(1).split(", *"))));
    for (MatchResult selector : METRIC.matcher(expression).results().toList()) {
      String metric = selector.group(1);
      if (grouped.contains(metric) || metric.equals("group_left")) {
        continue;
      }
      if (!real.names().contains(metric)) {
        problems.add("no metric " + metric);
        continue;
      }
      known.addAll(real.labels(metric));
      MATCHER
          .matcher(selector.group(2))
          .results()
          .forEach(found -> check(metric, found.group(1), found.group(2), problems));
    }
    grouped.stream()
        .filter(label -> !known.contains(label))
        .forEach(label -> problems.add("nothing has the label " + label));
    // What was grouped away cannot be shown.
    Set<String> left = grouped.isEmpty() ? known : grouped;
    pattern
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .filter(label -> !left.contains(label))
        .forEach(label -> problems.add("no label " + label + " is left to be shown"));
    return problems;
  }

  private void check(String metric, String label, String wanted, List<String> problems) {
    Set<String> values = real.values(metric, label);
    if (values.isEmpty()) {
      problems.add(metric + " has no label " + label);
    } else if (!wanted.contains("$")) {
      Stream.of(wanted.split("\\|"))
          .filter(value -> !values.contains(value))
          .forEach(value -> problems.add(metric + " has no " + label + " " + value));
    }
  }
}
