package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.StoredTime;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Explains in sentences why a node leads and the others do not. */
@Command(
    name = "explain",
    description = "Explain why a node leads, why the others do not, and what would change that.",
    mixinStandardHelpOptions = true)
public final class ExplainCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Override
  public Integer call() {
    try (NamespaceConnection operator = options.open()) {
      SuccessionPreview preview = operator.preview(operator.catalog().requireElection(election));
      List<String> sentences = new Explanation(preview, operator.config().timing()).sentences();
      var object = Json.object().put("election", election);
      sentences.forEach(object.putArray("sentences")::add);
      List<String> lines = sentences.stream().map(line -> Table.wrapped(line, 2)).toList();
      options.print(String.join(System.lineSeparator(), lines), object);
      return ExitCode.OK;
    }
  }

  record Explanation(SuccessionPreview preview, Timing timing) {

    List<String> sentences() {
      ElectionView view = preview.view();
      List<String> sentences = new ArrayList<>();
      LeaderState state = preview.succession().leader();
      sentences.add(
          state.leads()
              ? explainLeader(view.leader().orElseThrow())
              : explainNoLeader() + describeLostLeader(state));
      preview
          .election()
          .work()
          .filter(work -> work != WorkState.ACTIVE)
          .ifPresent(work -> sentences.add("Its work is still " + Json.enumName(work) + "."));
      preview.election().describeHeldUpHandover().ifPresent(sentences::add);
      sentences.addAll(preview.failedWork().describeAll());
      sentences.addAll(new LostLeaders(preview.election()).describeAll());
      preview.restartWarning().ifPresent(sentences::add);
      preview.idleReason().ifPresent(idle -> sentences.add("It is " + idle + "."));
      for (Directive directive : view.directives().all()) {
        sentences.add(
            Texts.directive(directive, preview.clock())
                + ", set by "
                + directive.by().name()
                + ": "
                + directive.by().reason()
                + ".");
      }
      for (Cleared cleared : view.cleared()) {
        sentences.add(
            cleared.by().name()
                + " cleared the "
                + Texts.kind(cleared.kind(), cleared.node())
                + " "
                + ago(cleared.wallMillis())
                + ": "
                + cleared.by().reason()
                + ".");
      }
      view.request()
          .ifPresent(request ->
              sentences.add(
                  request.by().name()
                      + " requested a "
                      + request.want()
                      + request.target().map(target -> " to " + target).orElse("")
                      + ". The leader has not answered yet."));
      for (Candidate candidate : view.candidates()) {
        preview.whyNotLeading(candidate).ifPresent(sentences::add);
      }
      PendingFailback.explain(preview.election()).ifPresent(reason -> sentences.add(reason + "."));
      return sentences;
    }

    private String explainLeader(Holder leader) {
      ElectionView view = preview.view();
      Optional<Transition> elected =
          view.transitions().stream()
              .filter(each -> view.token().equals(Optional.of(each.token())))
              .filter(each -> each.node().isPresent())
              .findFirst();
      return preview.withProcess(leader.node())
          + " leads "
          + view.election()
          + elected.map(this::cause).orElse("")
          + ". Its session is "
          + preview.describeSession(leader.node())
          + (view.candidate(leader.node()).flatMap(preview.election()::failure).isPresent()
              ? "."
              : ". While it renews the session, only a handover or failback changes the leader.");
    }

    private String cause(Transition elected) {
      String previousLeader = elected.from().orElse("the previous leader");
      String cause =
          switch (elected.cause()) {
            case "claim" ->
                elected.from().isEmpty()
                    ? " because there was no leader, and it was the first candidate"
                    : elected.from().equals(elected.node())
                        ? " again because no other node had taken over after it lost its session"
                        : " because "
                            + previousLeader
                            + " was lost or stopped, and it was the next candidate";
            case "handover" -> " because " + previousLeader + " handed over";
            case "failback" -> " because it has priority over " + previousLeader;
            case "drain" -> " because " + previousLeader + " was drained";
            case "step-down" -> " because " + previousLeader + " stepped down";
            case "withdraw" -> " because " + previousLeader + " withdrew";
            default ->
                preview.election().details().followsFailure(elected)
                    ? " because the work of " + previousLeader + " failed"
                    : " because " + previousLeader + " left";
          };
      return cause
          + elected.by().map(by -> " (" + by.name() + ": " + by.reason() + ")").orElse("")
          + ", "
          + ago(elected.wallMillis());
    }

    /** Describes what happened to the recorded leader, if there is one. */
    private String describeLostLeader(LeaderState state) {
      String leader = preview.view().leader().map(Holder::node).orElse("");
      return switch (state) {
        case SILENT ->
            " "
                + preview.withProcess(leader)
                + " led it, and does not renew its session any more ("
                + preview.describeSession(leader)
                + "): it is dead, suspended or has no connection to the store.";
        case ENDED -> " " + leader + " led it, and its session is over.";
        case NONE, LEADS, TAKES_OVER -> "";
      };
    }

    private String explainNoLeader() {
      ElectionView view = preview.view();
      String noLeader = view.election() + " has no leader";
      if (view.candidates().isEmpty()) {
        return noLeader + ": there is no candidate.";
      }
      List<Candidate> ableToLead =
          view.candidates().stream().filter(view::mayLead).filter(preview::isAlive).toList();
      if (ableToLead.isEmpty()) {
        return noLeader
            + (view.candidates().stream().anyMatch(preview.failedWork()::isBackingOff)
                ? ": the work has failed, and is tried again after a cool-down."
                : ": " + preview.whyNobodyMayLead() + ".");
      }
      String next =
          ableToLead.stream()
              .map(Candidate::node)
              .filter(node -> preview.pauseAffecting(node).isEmpty())
              .findFirst()
              .orElse(ableToLead.get(0).node());
      return noLeader
          + preview
              .succession()
              .lastLeader()
              .flatMap(preview::pauseAffecting)
              .or(() -> preview.pauseAffecting(next))
              .map(this::howToResume)
              .orElseGet(() ->
                  " now: "
                      + next
                      + " takes over within "
                      + timing.worstCaseFailover(0).toMillis()
                      + " ms of the previous leader's last renewal.");
    }

    private String howToResume(Directive pause) {
      return ": "
          + Texts.directive(pause, preview.clock())
          + ". End the pause with 'primacy resume "
          + preview.view().election()
          + pause.node().map(node -> " --node " + node).orElse("")
          + " --reason maintenance-done'.";
    }

    private String ago(long wallMillis) {
      Clock clock = preview.clock();
      return Texts.duration(Duration.ofMillis(clock.millis() - StoredTime.millis(wallMillis)))
          + " ago";
    }
  }
}
