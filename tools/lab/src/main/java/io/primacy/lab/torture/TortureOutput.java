package io.primacy.lab.torture;

import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.torture.FaultSchedule.Fault;
import io.primacy.lab.torture.FaultSchedule.Window;
import io.primacy.lab.torture.TortureResult.Figures;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Prints a run while it takes place, as text or as JSON. */
interface TortureOutput {

  void started(String store, FaultSchedule schedule, Duration length);

  void windowStarted(Window window, Figures figures, Duration now);

  void ended(TortureResult result);

  /** Text: one line for each window. On a terminal, each line replaces the previous one. */
  final class Text implements TortureOutput {

    private final PrintWriter out;
    private final Ansi ansi;
    private Duration length = Duration.ZERO;

    Text(PrintWriter out, Ansi ansi) {
      this.out = out;
      this.ansi = ansi;
    }

    @Override
    public void started(String store, FaultSchedule schedule, Duration planned) {
      length = planned;
      out.printf(
          "Two nodes on %s: lease %s, seed %d, %s minutes.%n",
          store,
          range(schedule.lease(), schedule.longestLease()),
          schedule.seed(),
          minutes(planned));
      out.flush();
    }

    @Override
    public void windowStarted(Window window, Figures figures, Duration now) {
      String line =
          String.format(
              Locale.ROOT,
              "%s/%s  %s leads with token %d, lease %s  fault %d: %s",
              minutes(now),
              minutes(length),
              figures.leader(),
              figures.highestToken(),
              Timeline.text(figures.lease()),
              window.number(),
              window.text());
      String cut = line.substring(0, Math.min(line.length(), Table.WIDTH - 1));
      out.print(ansi.enabled() ? "\r\033[K" + cut : line + System.lineSeparator());
      out.flush();
    }

    @Override
    public void ended(TortureResult result) {
      out.println(ansi.enabled() ? "\r\033[K" : "");
      Table faults = new Table("fault", "times#", "longest time without a leader#");
      result
          .faults()
          .forEach((fault, effect) ->
              faults.row(
                  fault,
                  Integer.toString(effect.times()),
                  effect.longestGap().map(Timeline::text).orElse("only with another fault")));
      out.println(faults.render(ansi, 2));
      Figures appends = result.figures();
      Table figures = new Table("figure", "value#");
      figures.row("periods with faults", Integer.toString(result.leases().size()));
      List<Duration> leases = result.leases().stream().sorted().toList();
      if (!leases.isEmpty()) {
        figures.row("leases when they began", range(leases.get(0), leases.getLast()));
        figures.row("their median", Timeline.text(leases.get(leases.size() / 2)));
      }
      figures.row("leaders that appended", Integer.toString(appends.leaders()));
      figures.row("highest token", Long.toString(appends.highestToken()));
      figures.row("accepted appends", Long.toString(appends.accepted()));
      figures.row("refused appends with an old token", Long.toString(appends.refused()));
      figures.row(
          "longest time from a repair until a node leads", Timeline.text(result.longestRecovery()));
      out.println(figures.render(ansi, 2));
      result.checks().forEach(check -> out.println(check.text(ansi)));
      result
          .failure()
          .ifPresent(text -> out.println(ansi.string("  @|bold,red FAILED|@  ") + text));
      out.println();
      out.println(
          result.held()
              ? "All checks passed after " + minutes(result.duration()) + " minutes."
              : "The run failed. '--seed "
                  + result.schedule().seed()
                  + "' injects the same faults again.");
      out.flush();
    }

    private static String range(Duration least, Duration most) {
      return least.equals(most)
          ? Timeline.text(least)
          : Timeline.text(least) + " to " + Timeline.text(most);
    }

    private static String minutes(Duration time) {
      return String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }
  }

  /**
   * One object on each line: {@code opening} (store, seed, lease_ms, longest_lease_ms, length_ms),
   * {@code window} (number, at_ms, leader, leader_lease_ms, token, refused, faults with fault and
   * lasts_ms, quiet_ms), and at the end {@code result} (held, windows, faults with times and
   * longest_gap_ms, elections, highest_token, accepted, refused, longest_recovery_ms,
   * longest_quiet_gap_ms, took_ms, checks, and failure if it ended early).
   */
  final class Lines implements TortureOutput {

    private final PrintWriter out;

    Lines(PrintWriter out) {
      this.out = out;
    }

    @Override
    public void started(String store, FaultSchedule schedule, Duration length) {
      ObjectNode object = Json.object().put("event", "opening").put("store", store);
      object.put("seed", schedule.seed()).put("lease_ms", schedule.lease().toMillis());
      object.put("longest_lease_ms", schedule.longestLease().toMillis());
      print(object.put("length_ms", length.toMillis()));
    }

    @Override
    public void windowStarted(Window window, Figures figures, Duration now) {
      ObjectNode object = Json.object().put("event", "window").put("at_ms", now.toMillis());
      object.put("number", window.number()).put("leader", figures.leader());
      object.put("leader_lease_ms", figures.lease().toMillis());
      object.put("token", figures.highestToken()).put("refused", figures.refused());
      ArrayNode faults = object.putArray("faults");
      for (Fault fault : window.faults()) {
        faults.addObject().put("fault", fault.text()).put("lasts_ms", fault.duration().toMillis());
      }
      print(object.put("quiet_ms", window.quiet().toMillis()));
    }

    @Override
    public void ended(TortureResult result) {
      ObjectNode object = Json.object().put("event", "result").put("held", result.held());
      object.put("store", result.store()).put("seed", result.schedule().seed());
      object.put("lease_ms", result.schedule().lease().toMillis());
      object.put("windows", result.leases().size());
      ObjectNode faults = object.putObject("faults");
      result
          .faults()
          .forEach((fault, effect) -> {
            ObjectNode node = faults.putObject(fault).put("times", effect.times());
            effect.longestGap().ifPresent(gap -> node.put("longest_gap_ms", gap.toMillis()));
          });
      object.put("elections", result.figures().leaders());
      object.put("highest_token", result.figures().highestToken());
      object.put("accepted", result.figures().accepted());
      object.put("refused", result.figures().refused());
      object.put("longest_recovery_ms", result.longestRecovery().toMillis());
      object.put("longest_quiet_gap_ms", result.longestQuietGap().toMillis());
      object.put("took_ms", result.duration().toMillis());
      result.checks().forEach(object.putArray("checks")::addPOJO);
      result.failure().ifPresent(failure -> object.put("failure", failure));
      print(object);
    }

    private void print(ObjectNode object) {
      out.println(Json.toLine(object));
      out.flush();
    }
  }
}
