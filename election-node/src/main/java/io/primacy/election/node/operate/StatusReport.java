package io.primacy.election.node.operate;

import com.fasterxml.jackson.databind.node.ObjectNode;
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
import io.primacy.election.internal.VoterTexts;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.operate.HistoryCommand.TransitionHistory;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.LeaderState;
import java.time.Clock;
import java.time.Duration;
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

/** The status as text, JSON and exit code. All describe the moment of the snapshot. */
record StatusReport(
    ElectionsConfig config,
    OperatorSession.Snapshot snapshot,
    Optional<MoveReport> move,
    VoterReport voters) {

  /** The most problem shards that the text output lists. */
  private static final int MAX_PROBLEMS = 20;

  StatusReport(ElectionsConfig config, OperatorSession.Snapshot snapshot) {
    this(config, snapshot, Optional.empty(), VoterReport.NONE);
  }

  int exitCode() {
    boolean allHaveLeaders =
        snapshot.damaged().isEmpty()
            && snapshot.views().stream()
                .allMatch(view -> snapshot.preview(view).succession().leader().leads())
            && snapshot.groups().stream()
                .flatMap(group -> group.problems().stream())
                .noneMatch(problem -> problem.kind() == ShardGroupView.Kind.NO_OWNER);
    return allHaveLeaders ? ExitCode.OK : ExitCode.NO;
  }

  private Clock clock() {
    return Clock.fixed(snapshot.readAt(), ZoneOffset.UTC);
  }

  ObjectNode json() {
    StatusDocument document = new StatusDocument(config, clock()).addUnreadable(snapshot.damaged());
    snapshot.views().forEach(view -> document.add(view, snapshot.sessions()));
    document.addShardGroups(snapshot.groups()).add(snapshot.interruptions());
    move.ifPresent(report -> document.json().set("move", report.json()));
    if (!voters.groups().isEmpty()) {
      document.json().set("voter_groups", voters.json());
    }
    return document.json();
  }

  String text(Ansi ansi) {
    StringBuilder text = new StringBuilder();
    String title =
        "namespace "
            + config.namespace()
            + " on "
            + config.provider().name()
            + ", read at "
            + Texts.moment(snapshot.readAt().toEpochMilli());
    text.append(Table.wrapped(title, 2)).append(System.lineSeparator());
    move.ifPresent(
        report -> text.append(line(ansi, Style.fg_yellow, "move", ": " + report.text(), 2)));
    for (VoterGroup group : voters.groups()) {
      Style style = VoterReport.isWell(group) ? Style.bold : Style.fg_red;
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
          .append(" is a witness: its configuration contains no elections. The store answers.")
          .append(System.lineSeparator());
    }
    snapshot.views().forEach(view -> append(text, view, ansi));
    snapshot.groups().forEach(group -> append(text, group, ansi));
    return text.toString();
  }

  /** One line for the group, and one for each shard with a problem. */
  private static void append(StringBuilder text, ShardGroupView group, Ansi ansi) {
    String nl = System.lineSeparator();
    String owned =
        group.owned().entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", "));
    text.append(nl)
        .append(ansi.text("@|bold shards of " + group.group() + "|@  "))
        .append(group.shards() + " shards: " + owned)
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

  private void append(StringBuilder text, ElectionView view, Ansi ansi) {
    String nl = System.lineSeparator();
    text.append(nl).append(headline(view, ansi));
    refusedWrites(view).forEach(each -> text.append(Table.wrapped(each, 4)).append(nl));
    MixedApplications.in(view, snapshot.sessions())
        .map(found -> Table.wrapped("  " + found, 4))
        .ifPresent(line -> text.append(line).append(nl));
    IdleLeader.in(snapshot.preview(view))
        .ifPresent(
            found -> text.append(line(ansi, Style.fg_red, "  nobody works", ": " + found, 4)));
    directives(view, ansi).forEach(text::append);
    if (!view.candidates().isEmpty()) {
      text.append(nl).append(candidates(view).render(ansi, 2));
      for (Candidate candidate : view.candidates()) {
        SuccessionPreview.health(candidate)
            .map(why -> "  " + candidate.node() + ": health check failed: " + why)
            .map(line -> Table.wrapped(line, 4))
            .ifPresent(line -> text.append(line).append(nl));
      }
    }
    if (!view.transitions().isEmpty()) {
      text.append(nl)
          .append(new TransitionHistory(view, Map.of(), clock()).table(5).render(ansi, 2));
    }
  }

  /**
   * A line that fits into the terminal, with a coloured beginning.
   *
   * @param indent of the lines that follow if it is too long
   */
  private static String line(Ansi ansi, Style style, String begin, String rest, int indent) {
    String text = Table.wrapped(begin + rest, indent);
    String coloured =
        text.startsWith(begin)
            ? new ColorScheme.Builder(ansi).build().apply(begin, List.of(style))
                + text.substring(begin.length())
            : text;
    return coloured + System.lineSeparator();
  }

  private String headline(ElectionView view, Ansi ansi) {
    SuccessionPreview preview = snapshot.preview(view);
    LeaderState state = preview.succession().leader();
    String last = view.token().map(token -> ", token " + token).orElse("");
    String leader = view.leader().map(Holder::node).map(preview::withProcess).orElse("");
    String found =
        switch (state) {
          case LEADS ->
              "led by "
                  + leader
                  + last
                  + StatusDocument.leadsSince(view)
                      .map(at -> ", for " + Texts.length(Duration.between(at, snapshot.readAt())))
                      .orElse("");
          case TAKES_OVER -> "passed to " + leader + ", which has not confirmed yet" + last;
          case SILENT, ENDED ->
              "no leader: " + preview.loss().orElseThrow() + ", and no node has taken over" + last;
          case NONE ->
              view.exists()
                  ? "no leader" + last.replace("token", "last token")
                  : "no record: no node has campaigned yet";
        };
    return line(ansi, state.leads() ? Style.bold : Style.fg_red, view.election(), "  " + found, 2);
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
                + " tried to write after another node had followed it: "
                + refused
                + " writes were refused by the fence");
      }
    }
    return lines;
  }

  /** The directives and the open request, with name and reason. */
  private List<String> directives(ElectionView view, Ansi ansi) {
    List<String> lines = new ArrayList<>();
    for (Directive directive : view.directives().all()) {
      String effect = "  " + Texts.directive(directive, clock());
      lines.add(line(ansi, Style.fg_yellow, effect, reason(directive.by()), 4));
    }
    view.request()
        .ifPresent(
            request ->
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

  private Table candidates(ElectionView view) {
    Table table =
        new Table("candidate", "priority#", "may lead", "session", "process", "attributes")
            .compact();
    boolean isLed = snapshot.preview(view).succession().leader().leads();
    for (Candidate candidate : view.candidates()) {
      StringBuilder attributes = new StringBuilder();
      Map<String, String> others = new TreeMap<>(candidate.attributes());
      others.remove(ElectionService.HEALTH_ATTRIBUTE); // It is printed on its own line.
      others.keySet().removeIf(key -> key.startsWith("primacy.")); // These are internal.
      others.forEach((key, value) -> attributes.append(key).append('=').append(value).append(' '));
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
          mayLead(view, candidate),
          session(candidate.node()),
          Optional.ofNullable(snapshot.sessions().get(candidate.node()))
              .flatMap(NodeView::process)
              .orElse(""),
          attributes.toString().strip());
    }
    return table;
  }

  private static String mayLead(ElectionView view, Candidate candidate) {
    if (view.directives().isDrained(candidate.node())) {
      return "drained";
    }
    return candidate.eligible() ? "yes" : "no";
  }

  private String session(String node) {
    NodeView session = snapshot.sessions().get(node);
    return session == null ? "" : Texts.session(session, clock());
  }
}
