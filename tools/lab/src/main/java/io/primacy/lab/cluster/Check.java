package io.primacy.lab.cluster;

import io.primacy.election.internal.text.Plural;
import io.primacy.election.tck.internal.history.Bounds;
import io.primacy.election.tck.internal.history.Event;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryChecker;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.election.tck.internal.history.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;

/**
 * The result of one check after a run.
 *
 * @param claim what must be true, as a clause
 * @param held whether it is true
 * @param found what was observed
 */
public record Check(String claim, boolean held, String found) {

  private static final int MAX_VIOLATIONS = 3; // More would not help to find the cause.

  /** The check as a line for a terminal. */
  public String text(Ansi ansi) {
    String result = held ? "@|green ok|@    " : "@|bold,red FAILED|@";
    return "  " + ansi.string(result) + "  " + claim + ": " + found;
  }

  /** Checks the ledger as a whole, and against the events that the nodes printed. */
  public static List<Check> ofLedger(List<Ledger.Entry> ledger, List<Timeline.Event> events) {
    return List.of(
        tokensNeverDecrease(ledger),
        eachTokenBelongsToOneNode(ledger),
        noAppendIsMissing(ledger),
        acceptedAppendsArePresent(ledger, events));
  }

  private static Check tokensNeverDecrease(List<Ledger.Entry> ledger) {
    String claim = "tokens in the ledger never decrease";
    long highest = 0;
    for (Ledger.Entry entry : ledger) {
      if (entry.token() < highest) {
        return new Check(claim, false, entry.id() + " follows token " + highest);
      }
      highest = entry.token();
    }
    return new Check(
        claim,
        !ledger.isEmpty(),
        Plural.of(ledger.size(), "entry", "entries") + ", highest token " + highest);
  }

  private static Check eachTokenBelongsToOneNode(List<Ledger.Entry> ledger) {
    String claim = "each token belongs to one node";
    Map<Long, String> nodes = new HashMap<>();
    for (Ledger.Entry entry : ledger) {
      String other = nodes.putIfAbsent(entry.token(), entry.node());
      if (other != null && !other.equals(entry.node())) {
        return new Check(
            claim, false, "token " + entry.token() + ": " + other + " and " + entry.node());
      }
    }
    return new Check(claim, !ledger.isEmpty(), Plural.of(nodes.size(), "token"));
  }

  /* Writers number their appends, so a gap is a lost append and a repetition is a duplicate. */
  private static Check noAppendIsMissing(List<Ledger.Entry> ledger) {
    String claim = "no append is missing or duplicated";
    Map<String, Integer> counts = new HashMap<>();
    for (int i = 0; i < ledger.size(); i++) {
      Ledger.Entry entry = ledger.get(i);
      String leadership = entry.node() + "-" + entry.token();
      String expected = leadership + "-" + counts.merge(leadership, 1, Integer::sum);
      if (entry.sequence() != i + 1 || !entry.id().equals(expected)) {
        return new Check(
            claim,
            false,
            "line "
                + (i + 1)
                + " is entry "
                + entry.sequence()
                + " with id "
                + entry.id()
                + ", expected "
                + expected);
      }
    }
    return new Check(claim, !ledger.isEmpty(), "all numbers are consecutive");
  }

  private static Check acceptedAppendsArePresent(
      List<Ledger.Entry> ledger, List<Timeline.Event> events) {
    Set<String> missing =
        Timeline.only(events, Timeline.NodeEvent.class)
            .filter(event -> event.name().equals("appended"))
            .map(event -> event.details().path("id").asString())
            .collect(Collectors.toCollection(TreeSet::new));
    int reported = missing.size();
    ledger.forEach(entry -> missing.remove(entry.id()));
    return new Check(
        "each append reported as accepted is in the ledger",
        reported > 0 && missing.isEmpty(),
        missing.isEmpty()
            ? Plural.of(reported, "append")
            : "missing: " + missing.iterator().next());
  }

  /** Checks the safety properties of docs/internals/testing.md on a recorded history. */
  public static Check ofSafety(Path history) throws IOException {
    List<Event> events = HistoryFile.read(List.of(history));
    return ofSafety(events, HistoryChecker.check(events));
  }

  /**
   * Checks the safety and liveness properties of docs/internals/testing.md on a recorded history.
   */
  public static List<Check> ofHistory(Path history, Bounds bounds) throws IOException {
    return ofHistory(HistoryFile.read(List.of(history)), bounds);
  }

  static List<Check> ofHistory(List<Event> events, Bounds bounds) {
    List<Violation> safety = HistoryChecker.check(events);
    List<Violation> liveness = new ArrayList<>(HistoryChecker.check(events, bounds));
    liveness.removeAll(safety);
    return List.of(
        ofSafety(events, safety),
        ofViolations("no liveness property is violated without a fault", events, liveness));
  }

  private static Check ofSafety(List<Event> events, List<Violation> violations) {
    return ofViolations("no safety property is violated", events, violations);
  }

  private static Check ofViolations(String claim, List<Event> events, List<Violation> violations) {
    if (!violations.isEmpty()) {
      StringBuilder found = new StringBuilder(Plural.of(violations.size(), "violation"));
      violations.stream()
          .limit(MAX_VIOLATIONS)
          .forEach(violation -> found.append(System.lineSeparator()).append(violation));
      return new Check(claim, false, found.toString());
    }
    long leaderships =
        events.stream()
            .filter(event -> event.kind() == Kind.HELD)
            .map(event -> event.member() + "/" + event.token())
            .distinct()
            .count();
    // A history without any leader proves nothing.
    String found = Plural.of(events.size(), "event") + ", " + Plural.of(leaderships, "leadership");
    return new Check(claim, leaderships > 0, found);
  }
}
