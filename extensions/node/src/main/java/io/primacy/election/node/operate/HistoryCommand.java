package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.LastRecovery;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.console.Table;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Shows the last changes of leader and the last cleared directives. */
@Command(
    name = "history",
    description = {
      "Show the last changes of leader.",
      "For each change: the cause, the time without a leader, and who requested it. Also shows the"
          + " directives that were cleared last."
    },
    mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Override
  public Integer call() {
    try (NamespaceConnection operator = options.open()) {
      String name = operator.catalog().requireElection(election);
      ElectionDetails details =
          operator.await(
              "read " + name, operator.withRetries(() -> operator.administration().details(name)));
      ElectionView view = details.view();
      Map<Actor, String> certificates =
          operator.await(
              "read the authors of " + election, operator.operations().certificates(election));
      TransitionHistory history = new TransitionHistory(details, certificates, Clock.systemUTC());
      Optional<LastRecovery> recovery =
          operator.await("read its last recovery", operator.operations().lastRecovery());
      ObjectNode json =
          Json.object()
              .put("election", election)
              .set("transitions", StatusDocument.transitions(details, certificates))
              .set("cleared", StatusDocument.cleared(view, certificates));
      recovery.ifPresent(last ->
          json.putObject("last_recovery")
              .put("at", Instant.ofEpochMilli(last.wallMillis()).toString())
              .put("cause", last.cause())
              .put("evidence", last.evidence())
              .put("floor", last.floor()));
      String text = history.text(options.ansi()) + recovery.map(HistoryCommand::text).orElse("");
      options.print(text.stripTrailing(), json);
      return ExitCode.OK;
    }
  }

  private static String text(LastRecovery last) {
    String sentences =
        "The store was recovered at %s, because it may have lost writes: %s. Elections continued because %s."
            .formatted(Texts.timestamp(last.wallMillis()), last.cause(), last.evidence());
    return System.lineSeparator() + Table.wrapped(sentences, 0);
  }

  /**
   * Formats the history as tables.
   *
   * @param certificates the verified name for each actor, if the store verifies certificates
   */
  record TransitionHistory(ElectionDetails details, Map<Actor, String> certificates, Clock clock) {

    private static final String SELF_REPORTED = "self-reported";

    private String text(Ansi ansi) {
      ElectionView view = details.view();
      String nl = System.lineSeparator();
      String changes =
          view.transitions().isEmpty()
              ? view.election() + " has had no leader." + nl
              : table(Integer.MAX_VALUE).render(ansi, 0);
      return view.cleared().isEmpty() ? changes : changes + nl + cleared().render(ansi, 0);
    }

    /** Returns a table of the last changes of leader, oldest first. */
    Table table(int maxRows) {
      Table table =
          new Table("when", "token#", "from", "to", "cause", "no leader", requesterHeading())
              .compact();
      List<Transition> all = details.view().transitions();
      for (Transition transition : all.subList(Math.max(0, all.size() - maxRows), all.size())) {
        table.row(
            Texts.timestamp(transition.wallMillis()),
            transition.token().toString(),
            transition.from().orElse("none"),
            transition.node().orElse("none"),
            transition.cause() + (details.followsFailure(transition) ? " (work failed)" : ""),
            transition.gapMillis().isPresent() ? transition.gapMillis().getAsLong() + " ms" : "",
            transition.by().map(this::text).orElse(""));
      }
      return table;
    }

    /** Returns a table of the most recently cleared directives. */
    Table cleared() {
      Table table = new Table("when", "cleared", requesterHeading()).compact();
      for (Cleared cleared : details.view().cleared()) {
        table.row(
            Texts.timestamp(cleared.wallMillis()),
            Texts.kind(cleared.kind(), cleared.node()),
            text(cleared.by()));
      }
      return table;
    }

    private String requesterHeading() {
      return certificates.isEmpty() ? "requested by (" + SELF_REPORTED + ")" : "requested by";
    }

    /**
     * Formats an operator's name and reason. Anybody can claim any name, so the name in the
     * certificate is added if the store has verified one.
     */
    private String text(Actor by) {
      String verified =
          certificates.isEmpty() ? "" : " (" + certificates.getOrDefault(by, SELF_REPORTED) + ")";
      return by.name() + verified + ": " + by.reason();
    }
  }
}
