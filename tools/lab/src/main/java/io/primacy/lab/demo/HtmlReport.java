package io.primacy.lab.demo;

import static io.primacy.lab.demo.TimelineSvg.escape;
import static java.util.Objects.requireNonNull;

import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Timeline;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The result of the demo as an HTML page that needs no other file. */
final class HtmlReport {

  private static final Pattern COLOUR = Pattern.compile("(--\\w+): (#\\w+)");
  private static final Pattern PAINT = Pattern.compile("(fill|stroke): var\\((--\\w+)\\)");

  private HtmlReport() {}

  static String of(DemoResult result) {
    return """
    <!DOCTYPE html>
    <html lang="en">
    <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Two nodes and one ledger</title>
    <style>
    %s</style>
    </head>
    <body>
    <header><h1>Two nodes and one ledger</h1>%s</header>
    <p class="lead">%s</p>
    <figure>
    %s</figure>
    <table>
    <thead><tr><th></th><th>Scenario</th><th class="n">Without a leader</th><th>Tokens</th>\
    <th class="n">Accepted</th><th class="n">Refused</th><th>Checks</th></tr></thead>
    <tbody>
    %s</tbody>
    </table>
    <h2>The complete ledger</h2>
    <ul>%s</ul>
    <p class="note">Without a leader: the time between the last accepted append of the old leader and
    the first accepted append of the new leader. In the first election: the time since the first
    candidacy. The demo reads the ledger every 5 ms, and the leader appends every %s. A leader that
    was replaced appends once more on purpose, to show that the ledger refuses its old token.</p>
    </body>
    </html>
    """
        .formatted(
            css(),
            result.held()
                ? "<span class='held'>all checks passed</span>"
                : "<span class='failed'>failed</span>",
            escape(summary(result)),
            TimelineSvg.of(result),
            result.scenarios().stream().map(HtmlReport::row).collect(Collectors.joining()),
            checks(result.ledger()),
            Timeline.text(LedgerNode.INTERVAL));
  }

  /** Only the diagram, as an SVG file. */
  static String diagram(DemoResult result) {
    return TimelineSvg.of(result)
        .replace("<svg ", "<svg xmlns='http://www.w3.org/2000/svg' ")
        .replace("<defs>", "<style>\n" + withPlainColours(css()) + "</style>\n<defs>");
  }

  /* Some viewers ignore CSS variables, and fall back on the colour before them: the light one. */
  private static String withPlainColours(String css) {
    Map<String, String> colours = new HashMap<>();
    COLOUR
        .matcher(css)
        .results()
        .forEach(each -> colours.putIfAbsent(each.group(1), each.group(2)));
    return PAINT.matcher(css).replaceAll(use -> "$1: " + colours.get(use.group(2)) + "; $0");
  }

  private static String summary(DemoResult result) {
    return "Two nodes and "
        + result.store()
        + " on one machine, for "
        + Timeline.text(result.duration())
        + ". The lease is "
        + Timeline.text(DemoCluster.TIMING.lease())
        + ". After a crash, the next node leads within "
        + Timeline.text(DemoCluster.TIMING.worstCaseFailover(0))
        + ". The ledger accepted "
        + Timeline.only(result.events(), Timeline.Accepted.class).count()
        + " appends and refused "
        + Timeline.only(result.events(), Timeline.Refused.class).count()
        + ".";
  }

  private static String row(ScenarioResult result) {
    ScenarioEvents events = result.events();
    return String.format(
        Locale.ROOT,
        "<tr><td class='number'>%d</td><td class='name'>%s<br><span>%s</span></td><td class='n'>%s"
            + "</td><td class='tokens'>%s</td><td class='n'>%d</td><td class='n'>%d</td><td><ul>%s"
            + "%s</ul></td></tr>%n",
        result.scenario().number(),
        escape(result.scenario().title()),
        escape(result.scenario().description()),
        events.withoutLeader().map(Timeline::text).orElse("&ndash;"),
        escape(events.tokens()).replace("-&gt;", "&rarr;"),
        events.accepted().size(),
        events.refused().size(),
        result.failure().map(text -> "<li class='failed'>" + escape(text) + "</li>").orElse(""),
        checks(result.checks()));
  }

  private static String checks(List<Check> checks) {
    return checks.stream()
        .map(check ->
            "<li class='%s'>%s <span>%s</span></li>"
                .formatted(
                    check.held() ? "held" : "failed", escape(check.claim()), escape(check.found())))
        .collect(Collectors.joining());
  }

  private static String css() {
    try (InputStream css = requireNonNull(HtmlReport.class.getResourceAsStream("report.css"))) {
      return new String(css.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
