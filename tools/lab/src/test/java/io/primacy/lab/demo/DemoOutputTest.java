package io.primacy.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.TestTimeline;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.Timeline.Accepted;
import io.primacy.lab.cluster.Timeline.Action;
import io.primacy.lab.cluster.Timeline.ProcessEvent;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import picocli.CommandLine.Help.Ansi;

/** The text output and the HTML report of the demo. */
class DemoOutputTest {

  private static final Duration LENGTH = Duration.ofSeconds(8);

  private final TestTimeline timeline =
      new TestTimeline()
          .process("n1", Action.STARTED, 100)
          .process("n2", Action.STARTED, 110)
          .candidate("n1", 1, 900)
          .leads("n1", 1, 1000)
          .scenario()
          .process("n1", Action.FROZEN, 1460)
          .leads("n2", 2, 4500)
          .process("n1", Action.RESUMED, 5000)
          .refused("n1", 1, 11, 5010)
          .candidate("n1", 2, 5200)
          .command("n1", "drain", 0, 5300)
          .command("n1", "stop-check", 0, 5310)
          .process("n2", Action.KILLED, 6000);

  @Test
  void spansComeFromProcessEventsAndLeadershipsFromTheLedger() {
    assertEquals(List.of(span(100, 8000)), TimelineSvg.running(changes("n1"), LENGTH));
    assertEquals(List.of(span(1460, 5000)), TimelineSvg.frozen(changes("n1"), LENGTH));
    assertEquals(List.of(span(110, 6000)), TimelineSvg.running(changes("n2"), LENGTH));
    List<Accepted> appends = Timeline.only(timeline.events(), Accepted.class).toList();
    assertEquals(
        List.of(new TimelineSvg.Term(1, span(1000, 1450), 10)), TimelineSvg.terms(appends, "n1"));
    assertEquals(
        List.of(new TimelineSvg.Term(2, span(4500, 4950), 10)), TimelineSvg.terms(appends, "n2"));
  }

  @Test
  void theReportIsWellFormedAndRefersToNoOtherFile() throws Exception {
    String html = HtmlReport.of(result());

    String svg = html.substring(html.indexOf("<svg"), html.indexOf("</svg>") + 6);
    for (String xml : List.of(svg, HtmlReport.diagram(result()))) {
      DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(new InputSource(new java.io.StringReader(xml)));
    }
    assertFalse(Pattern.compile("https?:|src=|<link|<script|@import").matcher(html).find());
    assertThat(svg).contains("token 1 refused");
    assertThat(svg).contains("3.05 s without a leader");
    assertThat(svg).contains("drain &lt;ledger&gt; at 5.30 s");
    assertThat(svg).contains(">drain</text>");
    assertThat(svg).contains("stop-check &lt;ledger&gt; at 5.31 s");
    assertThat(svg).as("the labels overlap").doesNotContain(">stop-check</text>");
    assertThat(html).containsAnyOf("all checks passed", "failed");
    assertThat(html).contains("&rarr; 2");
  }

  @Test
  void theDiagramExplainsItselfWithoutTheReport() {
    assertThat(HtmlReport.diagram(result()))
        .contains(">Two nodes take turns writing to one ledger")
        .contains(">n1 leads<", ">n2 leads<", ">frozen<", ">no leader<", ">write refused<")
        .contains(">Frozen leader<");
  }

  @Test
  void theDiagramHasColoursWithoutCssVariables() {
    assertThat(HtmlReport.diagram(result())).contains("fill: #2563b0; fill: var(--n0)");
  }

  @Test
  void theTableFitsEightyColumns() {
    StringWriter text = new StringWriter();
    DemoOutput output = DemoOutput.text(new PrintWriter(text), Ansi.OFF);
    timeline.events().forEach(output::event);
    result().scenarios().forEach(output::scenarioEnded);
    output.ended(result());
    String table = text.toString();
    assertEquals(List.of(), table.lines().filter(line -> line.length() > 80).toList());
    assertTrue(
        Pattern.compile("Frozen leader +3.05 s +1 -> 2 +10 +1 +ok").matcher(table).find(), table);
    assertThat(table).contains("The demo failed after 8.00 s.");
  }

  private List<ProcessEvent> changes(String node) {
    return Timeline.only(timeline.events(), ProcessEvent.class)
        .filter(change -> change.process().equals(node))
        .toList();
  }

  private DemoResult result() {
    ScenarioEvents events = new ScenarioEvents(timeline.before(), timeline.during());
    ScenarioResult frozen =
        new ScenarioResult(
            Scenario.FREEZE,
            Duration.ofMillis(1455),
            Duration.ofSeconds(7),
            events,
            Scenario.FREEZE.check(events),
            Optional.empty());
    List<Check> ledger = Check.ofLedger(timeline.ledger(), timeline.events());
    return new DemoResult("a store", List.of(frozen), ledger, timeline.events(), LENGTH);
  }

  private static TimelineSvg.Span span(long begin, long end) {
    return new TimelineSvg.Span(Duration.ofMillis(begin), Duration.ofMillis(end));
  }
}
