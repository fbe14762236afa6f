package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import io.primacy.election.service.internal.ElectionSnapshot;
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
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Hands an election over to a standby and back, to show that failover works before it is needed.
 *
 * <p>Checking that the leadership moves would prove too little. A standby can become the leader and
 * then fail to start its <em>work</em>, which is whatever the application runs only on the leader.
 * The standby can also lose the election again a few seconds later. So the drill waits for the work
 * after each handover, and lets the standby lead for a while. For example, with the leader "big",
 * {@code primacy drill ledger --hold 5} takes these steps:
 *
 * <ol>
 *   <li>Ask "big" to hand over to "small", and wait until the work of "small" is active.
 *   <li>Watch for 5 s that "small" keeps leading.
 *   <li>Ask "small" to hand back, and wait until the work of "big" is active.
 * </ol>
 *
 * <p>If "small" takes over but fails in step 1 or 2, the drill fails. If a node other than "big"
 * leads at that point, the command asks that node to hand over to "big".
 *
 * <p>A <em>failback</em> is the election's automatic return to a preferred node. A failback to
 * "big" can come before the request of step 3, and then counts as that step.
 */
@Command(
    name = "drill",
    description = {
      "Test in production whether another node can take over.",
      "Hands an election over to the best other candidate, waits until its work is active, and hands"
          + " it back. Prints how long that took. Exits with 0 if the work became active on both"
          + " nodes, otherwise with 1."
    },
    mixinStandardHelpOptions = true)
public final class DrillCommand implements Callable<Integer> {

  private static final int MAX_HOLD_SECONDS = 3600;
  private static final String NO_PROBLEM = "";

  @Mixin private final CommandOptions options = new CommandOptions();
  @Mixin private final Confirmation confirmation = new Confirmation();
  @Mixin private final WorkStart.Waiter waiter = new WorkStart.Waiter();

  @Parameters(paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Option(
      names = "--hold",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      defaultValue = "10",
      description = "How long the other node works, at most 3600. Default: ${DEFAULT-VALUE}.")
  private int hold;

  /** Why the drill requests a handover. */
  private enum Purpose {
    TO_STANDBY,
    /** Back to the original leader, after the standby has worked. */
    HAND_BACK,
    /** Back to the original leader, after the standby has failed. */
    RESCUE
  }

  /**
   * The result of one of the drill's handovers.
   *
   * @param tookMillis the time from the request until the new leader confirmed
   * @param withoutLeaderMillis the time from the end of the old leader's work until that leader
   *     sent the change to the store; null if the handover was not done, or if no time is recorded.
   *     The figure omits the write and the successor's reaction, so it can be 0 even on a slow
   *     store. Only the JSON output shows it
   * @param limitMillis how long the handover may take: this command's drain limit plus one lease.
   *     The drain limit is the time that a leader has to stop its work
   * @param leaderEnforcesDrainLimit whether the old leader publishes the state of its work. Such a
   *     leader reports in the outcome whether it kept its own drain limit, so {@code limitMillis}
   *     does not apply
   * @param wasFailback whether a failback moved the leadership before the request did. Only the
   *     answer to a request says whether the work stopped in time, so that is then unknown
   * @param start how the new leader's work started; empty if the handover was not done, or if the
   *     operator does not want to wait for the work
   */
  private record Change(
      String from,
      String to,
      HandoverOutcome outcome,
      long tookMillis,
      @Nullable Long withoutLeaderMillis,
      long limitMillis,
      boolean leaderEnforcesDrainLimit,
      boolean wasFailback,
      Optional<WorkStart> start) {

    boolean isGood() {
      boolean isWithinLimit = leaderEnforcesDrainLimit || tookMillis <= limitMillis;
      return outcome == HandoverOutcome.HANDED_OVER && isWithinLimit && hasStarted();
    }

    /** Returns whether the new leader took over, and its work is not known to have a problem. */
    boolean hasStarted() {
      return outcome.isDone() && start.filter(WorkStart::isBad).isEmpty();
    }

    Change withStart(Optional<WorkStart> work) {
      return new Change(
          from,
          to,
          outcome,
          tookMillis,
          withoutLeaderMillis,
          limitMillis,
          leaderEnforcesDrainLimit,
          wasFailback,
          work);
    }

    boolean isWorkVerified() {
      return start.filter(WorkStart::hasRun).isPresent();
    }

    String describe() {
      String route = from + " -> " + to;
      if (!outcome.isDone()) {
        return route + ": not done, " + outcome.sentence() + ".";
      }
      String limit = leaderEnforcesDrainLimit ? "" : " (limit " + limitMillis + " ms)";
      String remark = outcome == HandoverOutcome.HANDED_OVER ? "" : "; " + outcome.sentence();
      return route + ": took " + tookMillis + " ms" + limit + remark + ".";
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    waiter.check(options);
    if (hold < 0 || hold > MAX_HOLD_SECONDS) {
      throw options.usageError("--hold " + hold + ": write 0 to " + MAX_HOLD_SECONDS + " seconds.");
    }
    try (NamespaceConnection operator = options.open()) {
      ElectionView view = operator.view(operator.catalog().requireElection(election));
      Actor actor = confirmation.actor(options);
      if (view.leader().isEmpty()) {
        return printResult(List.of(), election + " has no leader.");
      }
      String leader = view.leader().get().node();
      SuccessionPreview preview = operator.preview(election);
      Optional<String> next =
          preview
              .reliableSuccessorOf(leader)
              .or(() -> preview.takeoverOrder(leader).stream().findFirst())
              .map(ElectionView.Candidate::node);
      if (next.isEmpty()) {
        return printResult(
            List.of(), "No other node can lead " + election + ". Nothing was changed.");
      }
      preview.failedWork().describeFailingSuccessors(leader).forEach(options::warn);
      IdleLeader.takeoverWarning(preview, leader).ifPresent(options::warn);
      confirmation.confirm(
          options,
          leader + " hands " + election + " over to " + next.get() + ", which hands it back.");
      ElectionView before = operator.current(election);
      Change toStandby = handOver(operator, before, leader, next.get(), actor, Purpose.TO_STANDBY);
      Change firstHandover = hold(operator, before, toStandby);
      List<Change> changes = new ArrayList<>(List.of(firstHandover));
      if (firstHandover.hasStarted()) {
        changes.add(handOver(operator, before, next.get(), leader, actor, Purpose.HAND_BACK));
      } else if (firstHandover.outcome().isDone()) {
        // The standby's work has failed, so the service may be down or run on a third node.
        ElectionView current = operator.current(election);
        Optional<String> other =
            current.leader().map(ElectionView.Holder::node).filter(node -> !node.equals(leader));
        if (other.isPresent()) {
          changes.add(handOver(operator, current, other.get(), leader, actor, Purpose.RESCUE));
        }
      }
      boolean hasSucceeded = changes.stream().allMatch(Change::isGood);
      return printResult(changes, hasSucceeded ? NO_PROBLEM : describeFailure(operator));
    }
  }

  /** Lets the new leader work for {@code --hold} seconds, and adds the result to the change. */
  private Change hold(NamespaceConnection operator, ElectionView before, Change firstHandover)
      throws InterruptedException {
    if (!firstHandover.hasStarted()) {
      return firstHandover;
    }
    long startNanos = System.nanoTime();
    operator.awaitAnotherLeader(election, firstHandover.to(), Duration.ofSeconds(hold));
    Duration held = Duration.ofNanos(System.nanoTime() - startNanos);
    return firstHandover.withStart(
        firstHandover
            .start()
            .map(work -> work.afterLeading(held, before, operator.current(election))));
  }

  private String describeFailure(NamespaceConnection operator) {
    ElectionSnapshot current = operator.snapshots().election(election);
    return "The drill failed. "
        + election
        + HandoverCommands.describeLeader(new SuccessionPreview(current))
        + "."
        + current.work().map(work -> " Its work is " + Json.enumName(work) + ".").orElse("")
        + " See 'primacy history "
        + election
        + "'.";
  }

  /**
   * Requests one handover, and waits for the work of the new leader.
   *
   * @param before the election as it was before the new leadership began
   */
  private Change handOver(
      NamespaceConnection operator,
      ElectionView before,
      String from,
      String to,
      Actor actor,
      Purpose purpose)
      throws InterruptedException {
    boolean leaderEnforcesDrainLimit =
        operator
            .await("read " + election, operator.administration().details(election))
            .work()
            .isPresent();
    options.printProgress("Asking " + from + " to hand " + election + " over to " + to + " ...");
    long startNanos = System.nanoTime();
    HandoverOutcome answer =
        operator.awaitHandover(election, operator.operations().handOver(election, to, actor));
    long took = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    ElectionView after = operator.current(election);
    Timing timing = operator.config().timing();
    HandoverOutcome outcome =
        purpose == Purpose.HAND_BACK
            ? handBackOutcome(answer, after, /* first= */ to, /* second= */ from)
            : answer;
    OptionalLong gap = outcome.isDone() ? gapBefore(to, before, after) : OptionalLong.empty();
    Long withoutLeaderMillis = gap.isPresent() ? gap.getAsLong() : null;
    long limitMillis = timing.drainLimit().plus(timing.lease()).toMillis();
    boolean wasFailback = outcome.isDone() && !answer.isDone();
    Optional<WorkStart> start =
        outcome.isDone()
            ? waiter.await(options, operator, before, Optional.of(to))
            : Optional.empty();
    return new Change(
        from,
        to,
        outcome,
        took,
        withoutLeaderMillis,
        limitMillis,
        leaderEnforcesDrainLimit,
        wasFailback,
        start);
  }

  /* Looks for the node's own change, because another one may already have followed it. */
  private static OptionalLong gapBefore(String node, ElectionView before, ElectionView after) {
    return after.transitions().stream()
        .filter(change -> !before.transitions().contains(change))
        .filter(change -> change.node().equals(Optional.of(node)))
        .map(ElectionView.Transition::gapMillis)
        .findFirst()
        .orElse(OptionalLong.empty());
  }

  /**
   * Returns the outcome of handing back from the standby to the original leader.
   *
   * <p>The answer to the request is not enough. A failback before the request causes the answer
   * {@code ALREADY_LEADER}, but a crash of the standby can cause the same answer. A failback during
   * the request can cause the answer {@code OVERTAKEN}. So this method checks that the last two
   * changes of leader are the intended ones. Any other change means that the standby has failed.
   *
   * @param answer the outcome of the request to hand back
   * @param first the original leader
   * @param second the standby
   */
  static HandoverOutcome handBackOutcome(
      HandoverOutcome answer, ElectionView after, String first, String second) {
    List<ElectionView.Transition> changes = after.transitions();
    int last = changes.size() - 1;
    boolean asIntended =
        last > 0
            && isChange(changes.get(last - 1), first, second, List.of("handover"))
            && isChange(changes.get(last), second, first, List.of("handover", "failback"));
    boolean failbackWon =
        asIntended
            && answer == HandoverOutcome.OVERTAKEN
            && changes.get(last).cause().equals("failback");
    boolean isFirstLeadingAgain =
        answer.isDone() || answer == HandoverOutcome.ALREADY_LEADER || failbackWon;
    if (!isFirstLeadingAgain) {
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

  private int printResult(List<Change> changes, String problem) {
    boolean hasSucceeded = problem.equals(NO_PROBLEM);
    StringBuilder text = new StringBuilder();
    for (Change change : changes) {
      text.append(change.describe()).append(System.lineSeparator());
      if (change.wasFailback()) {
        String unchecked =
            "  Not checked: whether %s stopped within its drain limit, because failback came first. Use a shorter --hold."
                .formatted(change.from());
        text.append(Table.wrapped(unchecked, /* indent= */ 2)).append(System.lineSeparator());
      }
      change
          .start()
          .ifPresent(work ->
              text.append(Table.wrapped("  " + work.describe(), /* indent= */ 2))
                  .append(System.lineSeparator()));
    }
    String success =
        changes.stream().allMatch(Change::isWorkVerified)
            ? "The drill succeeded."
            : "The drill succeeded. It could not check that the work ran on both nodes.";
    text.append(hasSucceeded ? success : problem);
    ObjectNode object = Json.successResult(election, "drill").put("done", hasSucceeded);
    object.put("problem", hasSucceeded ? null : problem);
    ArrayNode array = object.putArray("changes");
    for (Change change : changes) {
      array
          .addObject()
          .put("from", change.from())
          .put("to", change.to())
          .put("outcome", change.outcome().name())
          .put("took_ms", change.tookMillis())
          .put("without_leader_ms", change.withoutLeaderMillis())
          .put("limit_ms", change.limitMillis())
          .put("work", change.start().map(WorkStart::jsonResult).orElse(null))
          .put("start_ms", change.start().map(WorkStart::millis).orElse(null));
    }
    options.print(text.toString(), object);
    return hasSucceeded ? ExitCode.OK : ExitCode.NO;
  }
}
