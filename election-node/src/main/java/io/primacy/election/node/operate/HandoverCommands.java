package io.primacy.election.node.operate;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that ask the leader to hand over, and wait for the outcome. */
public final class HandoverCommands {

  private HandoverCommands() {}

  /** Reads the election's sessions, but only if a node that does no work could take over. */
  private static Optional<SuccessionPreview> withIdleNode(
      OperatorSession operator, ElectionView view) {
    // A session that cannot be read must not prevent a handover.
    return IdleLeader.mayFollowIn(view)
        ? Optional.of(operator.snapshot(List.of(view.election())).preview(view))
        : Optional.empty();
  }

  /** Hands over to a given node. */
  @Command(
      name = "handover",
      description = {
        "Hand over an election to a node.",
        "The leader finishes its work first. Exits with 0 when the node has confirmed that it leads,"
            + " otherwise with 1."
      },
      mixinStandardHelpOptions = true)
  public static final class Handover implements Callable<Integer> {

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "The new leader.")
    private String target = "";

    @Override
    public Integer call() {
      try (OperatorSession operator = options.open()) {
        ElectionView view = operator.view(operator.known(election));
        String known = operator.knownNode(target, List.of(view));
        Actor actor = confirmation.actor(options);
        String leader = leader(view);
        if (leader.equals(known)) {
          return print(options, operator, election, HandoverOutcome.ALREADY_LEADER);
        }
        withIdleNode(operator, view)
            .flatMap(
                preview ->
                    view.candidate(known).flatMap(next -> IdleLeader.after(preview, leader, next)))
            .ifPresent(options::warn);
        confirmation.confirm(
            options,
            leader + " finishes its work in " + election + ", and then " + known + " leads.");
        options.printProgress(
            "Asking " + leader + " to hand " + election + " over to " + known + " ...");
        return print(
            options,
            operator,
            election,
            operator.awaitHandover(operator.operations().handOver(election, known, actor)));
      }
    }
  }

  /** Hands over to the best other candidate. */
  @Command(
      name = "step-down",
      aliases = "withdraw", // The command's former name.
      description = {
        "Hand over an election to the best other candidate.",
        "The leader finishes its work first. Exits with 0 when the new leader has confirmed that it"
            + " leads, otherwise with 1."
      },
      mixinStandardHelpOptions = true)
  public static final class StepDown implements Callable<Integer> {

    private static final int LONGEST = 3600;

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();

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
    public Integer call() {
      if (coolDown < 0 || coolDown > LONGEST) {
        throw options.usage("--cool-down " + coolDown + ": write 0 to " + LONGEST + " seconds.");
      }
      try (OperatorSession operator = options.open()) {
        ElectionView view = operator.view(operator.known(election));
        Actor actor = confirmation.actor(options);
        if (view.leader().isEmpty()) {
          return print(options, operator, election, HandoverOutcome.NOT_LEADER);
        }
        String leader = view.leader().get().node();
        withIdleNode(operator, view)
            .flatMap(preview -> IdleLeader.after(preview, leader))
            .ifPresent(options::warn);
        confirmation.confirm(
            options,
            leader
                + " finishes its work in "
                + election
                + " and hands over to the best other candidate.");
        options.printProgress("Asking " + leader + " to hand over " + election + " ...");
        return print(
            options,
            operator,
            election,
            operator.awaitHandover(
                operator
                    .operations()
                    .stepDown(election, leader, !leave, Duration.ofSeconds(coolDown), actor)));
      }
    }
  }

  /** Hands over to another node and back, to show that failover works. */
  @Command(
      name = "drill",
      description = {
        "Test in production whether another node can take over.",
        "Hands an election over to the best other candidate, waits, and hands it back. Prints how long"
            + " both changes took. Exits with 0 if both succeeded within their limit, otherwise with 1."
      },
      mixinStandardHelpOptions = true)
  public static final class Drill implements Callable<Integer> {

    private static final int LONGEST = 3600;

    @Mixin private final CommandOptions options = new CommandOptions();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Option(
        names = "--hold",
        paramLabel = "SECONDS",
        converter = Seconds.class,
        defaultValue = "10",
        description = "How long the other node leads, at most 3600. Default: ${DEFAULT-VALUE}.")
    private int hold;

    /**
     * One change of leader.
     *
     * @param tookMillis from the request until the new leader has confirmed
     * @param withoutLeaderMillis from the end of the old leader's work to the change
     */
    private record Change(
        String from,
        String to,
        HandoverOutcome outcome,
        long tookMillis,
        @Nullable Long withoutLeaderMillis,
        long limitMillis) {

      boolean isGood() {
        return outcome == HandoverOutcome.HANDED_OVER && tookMillis <= limitMillis;
      }

      String sentence() {
        return outcome.isDone()
            ? from
                + " -> "
                + to
                + ": took "
                + tookMillis
                + " ms (limit "
                + limitMillis
                + " ms), "
                + (withoutLeaderMillis == null ? "unknown time" : withoutLeaderMillis + " ms")
                + " of it without a leader"
                + (outcome == HandoverOutcome.HANDED_OVER ? "." : "; " + outcome.sentence() + ".")
            : from + " -> " + to + ": not done, " + outcome.sentence() + ".";
      }
    }

    @Override
    public Integer call() throws InterruptedException {
      if (hold < 0 || hold > LONGEST) {
        throw options.usage("--hold " + hold + ": write 0 to " + LONGEST + " seconds.");
      }
      try (OperatorSession operator = options.open()) {
        ElectionView view = operator.view(operator.known(election));
        Actor actor = confirmation.actor(options);
        if (view.leader().isEmpty()) {
          return finish(List.of(), election + " has no leader.");
        }
        String leader = view.leader().get().node();
        SuccessionPreview preview = operator.preview(view);
        Optional<String> next = preview.successorOf(leader).map(ElectionView.Candidate::node);
        if (next.isEmpty()) {
          return finish(List.of(), "No other node can lead " + election + ". Nothing was changed.");
        }
        IdleLeader.after(preview, leader).ifPresent(options::warn);
        confirmation.confirm(
            options,
            leader + " hands " + election + " over to " + next.get() + ", which hands it back.");
        List<Change> changes = new ArrayList<>();
        changes.add(change(operator, leader, next.get(), actor, false));
        if (changes.get(0).outcome().isDone()) {
          operator.awaitAnotherLeader(election, next.get(), Duration.ofSeconds(hold));
          changes.add(change(operator, next.get(), leader, actor, true));
        }
        boolean good = changes.size() == 2 && changes.stream().allMatch(Change::isGood);
        String now =
            operator.current(election).leader().map(ElectionView.Holder::node).orElse("no node");
        return finish(
            changes,
            good
                ? ""
                : "The drill failed. "
                    + election
                    + " is led by "
                    + now
                    + ". See 'primacy history "
                    + election
                    + "'.");
      }
    }

    private Change change(
        OperatorSession operator, String from, String to, Actor actor, boolean isWayBack) {
      options.printProgress("Asking " + from + " to hand " + election + " over to " + to + " ...");
      long begun = System.nanoTime();
      HandoverOutcome answer =
          operator.awaitHandover(operator.operations().handOver(election, to, actor));
      long took = Duration.ofNanos(System.nanoTime() - begun).toMillis();
      ElectionView after = operator.current(election);
      List<ElectionView.Transition> transitions = after.transitions();
      OptionalLong gap =
          transitions.isEmpty()
              ? OptionalLong.empty()
              : transitions.get(transitions.size() - 1).gapMillis();
      Timing timing = operator.config().timing();
      return new Change(
          from,
          to,
          isWayBack ? wayBack(answer, after, to, from) : answer,
          took,
          gap.isPresent() ? gap.getAsLong() : null,
          timing.drainLimit().plus(timing.lease()).toMillis());
    }

    /**
     * The outcome of handing back. The last two changes of leader must be the drill's own; any
     * other change means that the second node failed. With failback, the first node may have taken
     * over again before it was asked to.
     *
     * @param answer the outcome of the request to hand back
     */
    static HandoverOutcome wayBack(
        HandoverOutcome answer, ElectionView after, String first, String second) {
      List<ElectionView.Transition> changes = after.transitions();
      int last = changes.size() - 1;
      boolean asIntended =
          last > 0
              && isChange(changes.get(last - 1), first, second, List.of("handover"))
              && isChange(changes.get(last), second, first, List.of("handover", "failback"));
      if (answer != HandoverOutcome.ALREADY_LEADER && !answer.isDone()) {
        return answer;
      }
      if (!asIntended) {
        return HandoverOutcome.OVERTAKEN;
      }
      return answer.isDone() ? answer : HandoverOutcome.HANDED_OVER;
    }

    private static boolean isChange(
        ElectionView.Transition change, String from, String to, List<String> causes) {
      return change.from().equals(Optional.of(from))
          && change.node().equals(Optional.of(to))
          && causes.contains(change.cause());
    }

    private int finish(List<Change> changes, String problem) {
      StringBuilder text = new StringBuilder();
      changes.forEach(change -> text.append(change.sentence()).append(System.lineSeparator()));
      text.append(problem.isEmpty() ? "The drill succeeded." : problem);
      ObjectNode object = Json.done(election, "drill").put("done", problem.isEmpty());
      object.put("problem", problem.isEmpty() ? null : problem);
      ArrayNode array = object.putArray("changes");
      for (Change change : changes) {
        array
            .addObject()
            .put("from", change.from())
            .put("to", change.to())
            .put("outcome", change.outcome().name())
            .put("took_ms", change.tookMillis())
            .put("without_leader_ms", change.withoutLeaderMillis())
            .put("limit_ms", change.limitMillis());
      }
      options.print(text.toString(), object);
      return problem.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
  }

  private static String leader(ElectionView view) {
    return view.leader().map(ElectionView.Holder::node).orElse("the leader");
  }

  /** Describes who really leads, since a dead node can still be recorded as the leader. */
  private static String leader(OperatorSession operator, ElectionView view) {
    SuccessionPreview preview = operator.preview(view);
    return preview
        .loss()
        .map(loss -> " has no leader: " + loss)
        .or(() -> view.leader().map(leader -> " is led by " + leader.node()))
        .orElse(" has no leader");
  }

  /** Prints the outcome with the leader afterwards, and returns the exit code. */
  private static int print(
      CommandOptions options, OperatorSession operator, String election, HandoverOutcome outcome) {
    ElectionView after = operator.current(election);
    options.print(
        (outcome.isDone() ? "Done: " : "Not done: ")
            + outcome.sentence()
            + ". "
            + election
            + leader(operator, after)
            + after.token().map(token -> ", token " + token).orElse("")
            + ".",
        Json.done(election, "handover")
            .put("done", outcome.isDone())
            .put("outcome", outcome.name())
            .put("leader", after.leader().map(ElectionView.Holder::node).orElse(null))
            .put("token", after.token().map(token -> token.value()).orElse(null)));
    return outcome.isDone() ? ExitCode.OK : ExitCode.NO;
  }
}
