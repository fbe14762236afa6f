package io.primacy.lab.demo;

import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.ExitCode;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.Timeline.Accepted;
import io.primacy.lab.cluster.Timeline.Action;
import io.primacy.lab.cluster.Timeline.CommandEnded;
import io.primacy.lab.cluster.Timeline.Event;
import io.primacy.lab.cluster.Timeline.NodeEvent;
import io.primacy.lab.cluster.Timeline.ProcessEvent;
import io.primacy.lab.cluster.Timeline.Refused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The events of one scenario, and the checks that scenarios apply to them.
 *
 * @param before all events before the scenario
 * @param during the events of the scenario
 */
record ScenarioEvents(List<Event> before, List<Event> during) {

  /** Leadership is stable when this number of consecutive appends come from one leader. */
  static final int STABLE_APPENDS = 10;

  /*
   * Gaps are measured between appends, so they include up to two append intervals plus the polling
   * delay.
   */
  static final Duration MEASUREMENT_ERROR = LedgerNode.INTERVAL.multipliedBy(4);

  /** A change of the leader, from its last append to the first append of the next leader. */
  record Change(Accepted last, Accepted first) {
    Duration gap() {
      return first.at().minus(last.at());
    }
  }

  ScenarioEvents {
    before = List.copyOf(before);
    during = List.copyOf(during);
  }

  List<Accepted> accepted() {
    return Timeline.only(during, Accepted.class).toList();
  }

  List<Refused> refused() {
    return Timeline.only(during, Refused.class).toList();
  }

  private Optional<Accepted> lastBefore() {
    return Timeline.only(before, Accepted.class).reduce((a, b) -> b);
  }

  /** All changes of the token of accepted appends. */
  List<Change> changes() {
    return changes(Stream.concat(lastBefore().stream(), accepted().stream()).toList());
  }

  private static List<Change> changes(List<Accepted> appends) {
    return IntStream.range(1, appends.size())
        .mapToObj(i -> new Change(appends.get(i - 1), appends.get(i)))
        .filter(change -> change.first.entry().token() != change.last.entry().token())
        .toList();
  }

  /**
   * The total time without accepted appends at changes of the leader. In the first election, the
   * time since the first candidacy. Empty if the leader did not change.
   */
  Optional<Duration> withoutLeader() {
    if (lastBefore().isPresent()) {
      return changes().stream().map(Change::gap).reduce(Duration::plus);
    }
    return accepted().stream()
        .findFirst()
        .flatMap(append ->
            candidacies()
                .findFirst()
                .map(candidacy -> append.at().minus(candidacy.at()))
                // The append may be observed before the node's own output.
                .map(gap -> gap.isNegative() ? Duration.ZERO : gap));
  }

  /** The tokens of the leaders, for example {@code 16 -> 17}. */
  String tokens() {
    return leaders()
        .map(leader -> Long.toString(leader.token()))
        .collect(Collectors.joining(" -> "));
  }

  private Stream<Ledger.Entry> leaders() {
    Stream<Accepted> first = Stream.concat(lastBefore().stream(), accepted().stream()).limit(1);
    return Stream.concat(first, changes().stream().map(Change::first)).map(Accepted::entry);
  }

  private String leaderText() {
    return leaders()
        .map(leader -> leader.node() + " with " + leader.token())
        .collect(Collectors.joining(", then "));
  }

  private Stream<NodeEvent> candidacies() {
    return Timeline.only(during, NodeEvent.class).filter(event -> event.name().equals("candidate"));
  }

  /** The last appends come from one leader. */
  Check oneLeader() {
    List<Accepted> all = accepted();
    List<Accepted> last = all.subList(Math.max(0, all.size() - STABLE_APPENDS), all.size());
    Set<String> leaders =
        last.stream()
            .map(append -> append.entry().node() + " with token " + append.entry().token())
            .collect(Collectors.toCollection(TreeSet::new));
    boolean enough = last.size() == STABLE_APPENDS;
    return new Check(
        "exactly one leader",
        enough && leaders.size() == 1,
        enough ? String.join(" and ", leaders) : "only " + Plural.of(last.size(), "append"));
  }

  /** The leader changed once, to the other node, with a higher token. */
  Check otherNodeLeads() {
    List<Change> changes = changes();
    boolean held = changes.size() == 1;
    if (held) {
      Ledger.Entry last = changes.get(0).last().entry();
      Ledger.Entry first = changes.get(0).first().entry();
      held = first.token() > last.token() && !first.node().equals(last.node());
    }
    return new Check("the other node leads with a higher token", held, leaderText());
  }

  Check sameLeader() {
    return new Check("the leader and its token did not change", changes().isEmpty(), leaderText());
  }

  /**
   * The time without a leader is within a limit plus the measurement error. The check prints the
   * sum, because that is what it compares.
   *
   * @param reason names the limit
   */
  Check gapWithin(Duration limit, String reason) {
    Optional<Duration> gap = withoutLeader();
    Duration checked = limit.plus(MEASUREMENT_ERROR);
    return new Check(
        "at most %s without a leader (%s + %s)"
            .formatted(Timeline.text(checked), reason, Timeline.text(MEASUREMENT_ERROR)),
        gap.isPresent() && gap.get().compareTo(checked) <= 0,
        gap.map(Timeline::text).orElse("no new leader"));
  }

  /**
   * The supervisor of the former leader closed its session. Had the other node waited for the
   * lease, it would have closed the session itself, and the outcome would differ.
   */
  Check supervisorClosedSession() {
    String leader = lastBefore().map(append -> append.entry().node()).orElse("");
    Optional<String> outcome =
        Timeline.only(during, NodeEvent.class)
            .filter(event -> event.node().equals(leader) && event.name().equals("session-closed"))
            .map(event -> event.details().path("outcome").asString())
            .findFirst();
    return new Check(
        "the supervisor closed the leader's session",
        outcome.equals(Optional.of("closed")),
        outcome.orElse("not reported"));
  }

  /** The time without a leader is shorter than after the first kill, which had no supervisor. */
  Check fasterThanWithoutSupervisor() {
    Optional<Duration> now = withoutLeader();
    Optional<Duration> first = gapAfterFirstKill();
    return new Check(
        "faster than without a supervisor",
        now.isPresent() && first.isPresent() && now.get().compareTo(first.get()) < 0,
        now.map(Timeline::text).orElse("no new leader")
            + ", without a supervisor "
            + first.map(Timeline::text).orElse("not measured"));
  }

  private Optional<Duration> gapAfterFirstKill() {
    return Timeline.only(before, ProcessEvent.class)
        .filter(event -> event.action() == Action.POWERED_OFF)
        .findFirst()
        .flatMap(kill ->
            changes(Timeline.only(before, Accepted.class).toList()).stream()
                .filter(change -> change.first().at().compareTo(kill.at()) > 0)
                .map(Change::gap)
                .findFirst());
  }

  Check nothingRefused() {
    int refused = refused().size();
    return new Check("no append was refused", refused == 0, refused + " refused");
  }

  /** The first leader of the scenario appended after it was replaced, and this was refused. */
  Check lateAppendRefused() {
    long token = lastBefore().map(append -> append.entry().token()).orElse(0L);
    Optional<Ledger.Entry> late =
        refused().stream().map(Refused::entry).filter(entry -> entry.token() == token).findFirst();
    return new Check(
        "the late append with token " + token + " was refused",
        late.isPresent(),
        late.map(entry -> entry.id() + ", highest token " + entry.highest()).orElse("none"));
  }

  Check tokensNeverDecrease() {
    String claim = "no token was accepted after a higher token";
    long highest = lastBefore().map(append -> append.entry().token()).orElse(0L);
    for (Accepted append : accepted()) {
      if (append.entry().token() < highest) {
        return new Check(claim, false, append.entry().id() + " after token " + highest);
      }
      highest = append.entry().token();
    }
    return new Check(claim, true, "highest token " + highest);
  }

  /** A number of nodes are candidates again after a restart or a lost session. */
  Check candidatesAgain(int nodes) {
    Map<String, Long> incarnations = new TreeMap<>();
    candidacies()
        .forEach(
            event -> incarnations.put(event.node(), event.details().path("incarnation").asLong()));
    incarnations.values().removeIf(incarnation -> incarnation < 2);
    String found = String.join(", ", incarnations.keySet());
    return new Check(
        nodes == 1 ? "the node is a candidate again" : "both nodes are candidates again",
        incarnations.size() == nodes,
        found.isEmpty() ? "none" : found);
  }

  /** The operator ran these commands in this order, and all succeeded. */
  Check commandsSucceeded(String... commands) {
    List<CommandEnded> ended = Timeline.only(during, CommandEnded.class).toList();
    List<String> names = ended.stream().map(end -> end.command().name()).toList();
    List<String> failed =
        ended.stream()
            .filter(end -> end.exitCode() != ExitCode.OK)
            .map(end -> end.command().command() + " ended with exit code " + end.exitCode())
            .toList();
    return new Check(
        "all operator commands succeeded",
        failed.isEmpty() && names.equals(List.of(commands)),
        String.join(", ", failed.isEmpty() ? names : failed));
  }
}
