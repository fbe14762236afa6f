package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that ask the leader to hand over, and wait for the outcome. */
public final class HandoverCommands {

  private HandoverCommands() {}

  /**
   * Reads the election's sessions, but only if a node that does no work could take over; see {@link
   * IdleLeader}.
   */
  private static Optional<SuccessionPreview> previewIfIdleNodeCompetes(
      NamespaceConnection operator, ElectionView view) {
    // Avoid operator.preview, which fails on an unreadable session. That must not prevent a
    // handover.
    return IdleLeader.hasIdleCompetitor(view)
        ? Optional.of(new SuccessionPreview(operator.snapshots().election(view.election())))
        : Optional.empty();
  }

  /** Hands over to a given node. */
  @Command(
      name = "handover",
      description = {
        "Hand over an election to a node.",
        "The leader finishes its work first. Exits with 0 when the node leads and its work is active,"
            + " otherwise with 1."
      },
      mixinStandardHelpOptions = true)
  public static final class Handover implements Callable<Integer> {

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();
    @Mixin private final WorkStart.Waiter waiter = new WorkStart.Waiter();

    @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "The new leader.")
    private String target = "";

    @Override
    public Integer call() throws InterruptedException {
      waiter.check(options);
      try (NamespaceConnection operator = options.open()) {
        ElectionView view = operator.view(operator.catalog().requireElection(election));
        String targetNode = operator.catalog().requireNode(target, List.of(view));
        Actor actor = confirmation.actor(options);
        String leader = leaderName(view);
        if (leader.equals(targetNode)) {
          return print(
              options, operator, election, HandoverOutcome.ALREADY_LEADER, Optional.empty());
        }
        previewIfIdleNodeCompetes(operator, view)
            .flatMap(preview ->
                view.candidate(targetNode)
                    .flatMap(next -> IdleLeader.takeoverWarning(preview, leader, next)))
            .ifPresent(options::warn);
        confirmation.confirm(
            options,
            leader + " finishes its work in " + election + ", and then " + targetNode + " leads.");
        options.printProgress(
            "Asking " + leader + " to hand " + election + " over to " + targetNode + " ...");
        ElectionView before = operator.current(election);
        HandoverOutcome outcome =
            operator.awaitHandover(
                election, operator.operations().handOver(election, targetNode, actor));
        Optional<WorkStart> start =
            outcome.isDone()
                ? waiter.await(options, operator, before, Optional.of(targetNode))
                : Optional.empty();
        return print(options, operator, election, outcome, start);
      }
    }
  }

  /** Hands over to the best other candidate. */
  @Command(
      name = "step-down",
      description = {
        "Hand over an election to the best other candidate.",
        "The leader finishes its work first. Exits with 0 when the work of the new leader is"
            + " active, otherwise with 1."
      },
      mixinStandardHelpOptions = true)
  public static final class StepDown implements Callable<Integer> {

    private static final int MAX_COOL_DOWN_SECONDS = 3600;

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();
    @Mixin private final WorkStart.Waiter waiter = new WorkStart.Waiter();

    @Parameters(paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Option(
        names = "--cool-down",
        paramLabel = "SECONDS",
        converter = Seconds.class,
        defaultValue = "60",
        description =
            "How long the old leader may not lead again, at most 3600 seconds. Default:"
                + " ${DEFAULT-VALUE}.")
    private int coolDown;

    @Option(
        names = "--leave",
        description =
            "The old leader stops being a candidate until it is restarted or campaigns again.")
    private boolean leave;

    @Override
    public Integer call() throws InterruptedException {
      waiter.check(options);
      if (coolDown < 0 || coolDown > MAX_COOL_DOWN_SECONDS) {
        throw options.usageError(
            "--cool-down " + coolDown + ": write 0 to " + MAX_COOL_DOWN_SECONDS + " seconds.");
      }
      try (NamespaceConnection operator = options.open()) {
        ElectionView view = operator.view(operator.catalog().requireElection(election));
        Actor actor = confirmation.actor(options);
        if (view.leader().isEmpty()) {
          return print(options, operator, election, HandoverOutcome.NOT_LEADER, Optional.empty());
        }
        String leader = view.leader().get().node();
        previewIfIdleNodeCompetes(operator, view)
            .flatMap(preview -> IdleLeader.takeoverWarning(preview, leader))
            .ifPresent(options::warn);
        confirmation.confirm(
            options,
            leader
                + " finishes its work in "
                + election
                + " and hands over to the best other candidate.");
        options.printProgress("Asking " + leader + " to hand over " + election + " ...");
        ElectionView before = operator.current(election);
        HandoverOutcome outcome =
            operator.awaitHandover(
                election,
                operator
                    .operations()
                    .stepDown(election, leader, !leave, Duration.ofSeconds(coolDown), actor));
        Optional<WorkStart> start =
            outcome.isDone()
                ? waiter.await(options, operator, before, Optional.empty())
                : Optional.empty();
        return print(options, operator, election, outcome, start);
      }
    }
  }

  private static String leaderName(ElectionView view) {
    return view.leader().map(ElectionView.Holder::node).orElse("the leader");
  }

  /** Describes who really leads, since a dead node can still be recorded as the leader. */
  static String describeLeader(SuccessionPreview preview) {
    ElectionView view = preview.view();
    return preview
        .describeLeaderLoss()
        .map(loss -> " has no leader: " + loss)
        .or(() -> view.leader().map(leader -> " is led by " + leader.node()))
        .orElse(" has no leader");
  }

  /** Prints the outcome and the resulting leader, and returns the exit code. */
  private static int print(
      CommandOptions options,
      NamespaceConnection operator,
      String election,
      HandoverOutcome outcome,
      Optional<WorkStart> start) {
    SuccessionPreview preview = new SuccessionPreview(operator.snapshots().election(election));
    ElectionView after = preview.view();
    boolean workFailed = start.filter(WorkStart::isBad).isPresent();
    boolean done = outcome == HandoverOutcome.HANDED_OVER && !workFailed;
    options.print(
        (done ? "Done: " : outcome.isDone() && !workFailed ? "Too late: " : "Not done: ")
            + (workFailed ? "the leader changed, but the work did not start" : outcome.sentence())
            + ". "
            + election
            + describeLeader(preview)
            + after.token().map(token -> ", token " + token).orElse("")
            + "."
            + start.map(work -> " " + work.describe()).orElse("")
            + preview.election().describeHeldUpHandover().map(text -> " " + text).orElse(""),
        Json.successResult(election, "handover")
            .put("done", done)
            .put("outcome", outcome.name())
            .put("work", start.map(WorkStart::jsonResult).orElse(null))
            .put("leader", after.leader().map(ElectionView.Holder::node).orElse(null))
            .put("token", after.token().map(token -> token.value()).orElse(null)));
    return done ? ExitCode.OK : ExitCode.NO;
  }
}
