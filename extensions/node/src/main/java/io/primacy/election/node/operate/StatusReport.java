package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.VoterGroup;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.internal.text.VoterTexts;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.operate.HistoryCommand.TransitionHistory;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.JobSnapshot;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.StatusFields;
import io.primacy.election.service.internal.StoredTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Help.ColorScheme;
import tools.jackson.databind.node.ObjectNode;

/**
 * The result of the command {@code status} as text, JSON and exit code, all as of the snapshot.
 *
 * @param isWorker whether the configuration looks like a witness's, but belongs to an ordinary
 *     node, as its session record shows
 */
record StatusReport(
    ElectionsConfig config, ClusterSnapshot snapshot, Optional<MoveReport> move, boolean isWorker) {

  /** The most problem shards that the text output lists. */
  private static final int MAX_PROBLEMS = 20;

  StatusReport(ElectionsConfig config, ClusterSnapshot snapshot) {
    this(config, snapshot, Optional.empty(), /* isWorker= */ false);
  }

  int exitCode() {
    return snapshot.isHealthy() ? ExitCode.OK : ExitCode.NO;
  }

  private Clock clock() {
    return Clock.fixed(snapshot.readAt(), ZoneOffset.UTC);
  }

  ObjectNode json() {
    ObjectNode document = Json.object(StatusFields.of(config, snapshot));
    move.ifPresent(report -> document.set("move", report.json()));
    return document;
  }

  String text(Ansi ansi) {
    StringBuilder text = new StringBuilder();
    String title =
        "namespace "
            + config.namespace()
            + " on "
            + MoveReport.storeInUse(config, move)
            + ", read at "
            + Texts.timestamp(snapshot.readAt().toEpochMilli());
    text.append(Table.wrapped(title, 2)).append(System.lineSeparator());
    move.ifPresent(
        report -> text.append(line(ansi, Style.fg_yellow, "move", ": " + report.text(), 2)));
    VoterReport voters = new VoterReport(snapshot.voters());
    for (VoterGroup group : voters.groups()) {
      Style style = VoterReport.isHealthy(group) ? Style.bold : Style.fg_red;
      text.append(
          line(ansi, style, voters.subject(group), ": " + VoterTexts.summary(group) + ".", 2));
    }
    for (DamagedRecordException record : snapshot.damaged()) {
      text.append(System.lineSeparator())
          .append(line(ansi, Style.fg_red, "unreadable", "  " + record.getMessage(), 2));
    }
    if (snapshot.views().isEmpty() && snapshot.damaged().isEmpty()) {
      text.append(System.lineSeparator())
          .append(config.node())
          .append(
              isWorker
                  ? " lists no elections. The store answers."
                  : " is a witness: its configuration contains no elections. The store answers.")
          .append(System.lineSeparator());
    }
    snapshot.elections().forEach(each -> append(text, new SuccessionPreview(each), ansi));
    snapshot.groups().forEach(group -> append(text, group, ansi));
    ShardDiagnosis.troubledShards(snapshot.troubledShards())
        .forEach(found ->
            text.append(
                line(ansi, Style.fg_yellow, "  " + found.subject(), ": " + found.message(), 4)));
    return text.toString();
  }

  /** Appends one line for the group, and one for each shard with a problem. */
  private static void append(StringBuilder text, ShardGroupView group, Ansi ansi) {
    String nl = System.lineSeparator();
    String owned =
        group.owned().entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", "));
    text.append(nl)
        .append(ansi.text("@|bold shards of " + group.group() + "|@  "))
        .append(Plural.of(group.shards(), "shard") + ": " + owned)
        .append(nl);
    group.problems().stream()
        .limit(MAX_PROBLEMS)
        .forEach(problem -> text.append("  ").append(Texts.problem(problem)).append(nl));
    if (group.problems().size() > MAX_PROBLEMS) {
      text.append("  and ")
          .append(group.problems().size() - MAX_PROBLEMS)
          .append(" more; --json shows all")
          .append(nl);
    }
  }

  private void append(StringBuilder text, SuccessionPreview preview, Ansi ansi) {
    ElectionView view = preview.view();
    String nl = System.lineSeparator();
    text.append(nl).append(headline(preview, ansi));
    if (!preview.election().needsLeader() && preview.election().details().retiredBy().isPresent()) {
      return;
    }
    text.append(workLine(preview.election(), ansi));
    refusedWrites(view).forEach(each -> text.append(Table.wrapped(each, 4)).append(nl));
    MixedApplications.detect(view, snapshot.sessions())
        .map(found -> Table.wrapped("  " + found, 4))
        .ifPresent(line -> text.append(line).append(nl));
    IdleLeader.detect(preview)
        .ifPresent(
            found -> text.append(line(ansi, Style.fg_red, "  nobody works", ": " + found, 4)));
    FailedWork failed = preview.failedWork();
    view.candidates().stream()
        .flatMap(each -> failed.describe(each).stream())
        .forEach(failure -> text.append(line(ansi, Style.fg_red, "  failure", ": " + failure, 4)));
    failed.remedy().ifPresent(remedy -> text.append(Table.wrapped("  " + remedy, 4)).append(nl));
    directives(view, ansi).forEach(text::append);
    if (!view.candidates().isEmpty()) {
      text.append(nl).append(candidates(preview).render(ansi, 2));
      preview.restartWarning().ifPresent(advice -> text.append("  ").append(advice).append(nl));
      for (Candidate candidate : view.candidates()) {
        preview
            .describeCoolDown(candidate)
            .filter(_ -> !failed.isBackingOff(candidate)) // The table shows a backoff.
            .ifPresent(found -> text.append(Table.wrapped("  " + found, 4)).append(nl));
        SuccessionPreview.failedHealthChecks(candidate)
            .map(failedChecks -> "  " + candidate.node() + ": health check failed: " + failedChecks)
            .map(line -> Table.wrapped(line, 4))
            .ifPresent(line -> text.append(line).append(nl));
      }
    }
    appendJobs(text, preview.election().jobs(), ansi);
    if (!view.transitions().isEmpty()) {
      text.append(nl)
          .append(
              new TransitionHistory(preview.election().details(), Map.of(), clock())
                  .table(5)
                  .render(ansi, 2));
    }
  }

  /**
   * Returns a line with a coloured prefix, wrapped to fit the terminal.
   *
   * @param indent the indentation of continuation lines
   */
  private static String line(Ansi ansi, Style style, String prefix, String rest, int indent) {
    String text = Table.wrapped(prefix + rest, indent);
    String coloured =
        text.startsWith(prefix)
            ? new ColorScheme.Builder(ansi).build().apply(prefix, List.of(style))
                + text.substring(prefix.length())
            : text;
    return coloured + System.lineSeparator();
  }

  private String headline(SuccessionPreview preview, Ansi ansi) {
    ElectionView view = preview.view();
    LeaderState state = preview.succession().leader();
    String tokenText = view.token().map(token -> ", token " + token).orElse("");
    String leader = view.leader().map(Holder::node).map(preview::withProcess).orElse("");
    String summary =
        switch (state) {
          case LEADS ->
              "led by "
                  + leader
                  + tokenText
                  + preview
                      .election()
                      .since()
                      .map(at -> ", for " + Texts.duration(Duration.between(at, snapshot.readAt())))
                      .orElse("");
          case TAKES_OVER -> "passed to " + leader + ", which has not confirmed yet" + tokenText;
          case SILENT, ENDED ->
              "no leader: "
                  + preview.describeLeaderLoss().orElseThrow()
                  + ", and no node has taken over"
                  + tokenText;
          case NONE ->
              view.exists()
                  ? "no leader" + tokenText.replace("token", "last token")
                  : "no record: no node has campaigned yet";
        };
    if (!preview.election().needsLeader()) {
      return line(ansi, Style.faint, view.election(), "  " + preview.idleReason().orElseThrow(), 2);
    }
    if (preview.failedWork().isOutage()) {
      return line(ansi, Style.fg_red, view.election(), "  nobody works; " + summary, 2);
    }
    String idleNote =
        preview.idleReason().filter(_ -> view.exists()).map(idle -> "; " + idle).orElse("");
    return line(
        ansi,
        state.leads() ? Style.bold : Style.fg_red,
        view.election(),
        "  " + summary + idleNote,
        2);
  }

  private static String workLine(ElectionSnapshot election, Ansi ansi) {
    if (election.succession().leader() != LeaderState.LEADS) {
      return "";
    }
    Optional<String> heldUp = election.describeHeldUpHandover();
    if (heldUp.isPresent()) {
      return line(ansi, Style.fg_red, "  work: stopping", ". " + heldUp.get(), 4);
    }
    boolean active = election.work().equals(Optional.of(WorkState.ACTIVE));
    String state = election.work().map(Json::enumName).orElse("not published by this leader");
    return line(ansi, active ? Style.fg_green : Style.fg_yellow, "  work: " + state, "", 4);
  }

  private void appendJobs(StringBuilder text, List<JobSnapshot> jobs, Ansi ansi) {
    if (jobs.isEmpty()) {
      return;
    }
    Table table = new Table("job", "last run", "result", "next run", "missed#").compact();
    for (JobSnapshot job : jobs) {
      table.row(
          job.name(),
          job.lastRun().map(this::formatRelativeTime).orElse("never"),
          Json.enumName(job.result()),
          job.nextRun()
              .map(this::formatRelativeTime)
              .orElse(job.isRemoved() ? "removed" : "unknown"),
          Long.toString(job.run().missed()));
    }
    text.append(System.lineSeparator()).append(table.render(ansi, 2));
    for (JobSnapshot job : jobs) {
      job.problem()
          .ifPresent(problem ->
              text.append(line(ansi, Style.fg_yellow, "  " + job.name(), " " + problem, 4)));
    }
  }

  private String formatRelativeTime(Instant time) {
    Duration ahead = Duration.between(snapshot.readAt(), time);
    return time.isAfter(snapshot.readAt())
        ? "in " + Texts.duration(ahead)
        : Texts.duration(ahead.abs()) + " ago";
  }

  /** Describes the nodes that tried to write after another node had taken over. */
  private List<String> refusedWrites(ElectionView view) {
    List<String> lines = new ArrayList<>();
    for (Candidate candidate : view.candidates()) {
      NodeView session = snapshot.sessions().get(candidate.node());
      long refused =
          session == null ? 0 : session.refusedWrites().getOrDefault(view.election(), 0L);
      if (refused > 0) {
        lines.add(
            "  "
                + candidate.node()
                + " tried to write after another node had taken over: "
                + Plural.of(refused, "write was", "writes were")
                + " refused by the fence");
      }
    }
    return lines;
  }

  /**
   * Returns a line for each directive and the pending request, with the operator's name and reason.
   */
  private List<String> directives(ElectionView view, Ansi ansi) {
    List<String> lines = new ArrayList<>();
    for (Directive directive : view.directives().all()) {
      String effect = "  " + Texts.directive(directive, clock());
      lines.add(line(ansi, Style.fg_yellow, effect, reason(directive.by()), 4));
    }
    view.request()
        .ifPresent(request ->
            lines.add(
                Table.wrapped(
                        "  requested: "
                            + request.want()
                            + request.target().map(target -> " to " + target).orElse("")
                            + reason(request.by()),
                        4)
                    + System.lineSeparator()));
    return lines;
  }

  private static String reason(Actor by) {
    return ": " + by.reason() + " (" + by.name() + ")";
  }

  private Table candidates(SuccessionPreview preview) {
    ElectionView view = preview.view();
    Table table =
        new Table("candidate", "priority#", "may lead", "session", "process", "attributes")
            .compact();
    boolean isLed = preview.succession().leader().leads();
    for (Candidate candidate : view.candidates()) {
      StringBuilder attributes = new StringBuilder();
      Map<String, String> shownAttributes = new TreeMap<>(candidate.attributes());
      shownAttributes.remove(ElectionService.HEALTH_ATTRIBUTE); // It is printed on its own line.
      shownAttributes.keySet().removeIf(key -> key.startsWith("primacy.")); // These are internal.
      shownAttributes.forEach(
          (key, value) -> attributes.append(key).append('=').append(value).append(' '));
      boolean leads =
          isLed
              && view.leader()
                  .filter(leader -> leader.node().equals(candidate.node()))
                  .filter(leader -> leader.incarnation() == candidate.incarnation())
                  .isPresent();
      int priority = view.directives().priority(candidate.node(), candidate.priority());
      table.row(
          candidate.node() + (leads ? " (leads)" : ""),
          Integer.toString(priority),
          mayLeadText(preview, candidate),
          preview.sessions().containsKey(candidate.node())
              ? preview.describeSession(candidate.node())
              : "",
          Optional.ofNullable(preview.sessions().get(candidate.node()))
              .flatMap(NodeView::process)
              .orElse(""),
          attributes.toString().strip());
    }
    return table;
  }

  private String mayLeadText(SuccessionPreview preview, Candidate candidate) {
    if (preview.failedWork().isBackingOff(candidate)) {
      Instant end =
          StoredTime.instant(preview.election().coolDown(candidate).orElseThrow().until());
      return end.isAfter(snapshot.readAt()) ? formatRelativeTime(end) : "soon";
    }
    if (preview.view().directives().isDrained(candidate.node())) {
      return "drained";
    }
    return candidate.eligible() ? "yes" : "no";
  }
}
