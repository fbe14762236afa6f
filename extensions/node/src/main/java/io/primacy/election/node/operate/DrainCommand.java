package io.primacy.election.node.operate;

import static java.util.function.Predicate.not;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a node hand over all elections, so that it can be stopped. */
@Command(
    name = "drain",
    description = {
      "Make a node hand over all elections, so that it can be stopped.",
      "The node does not lead again until 'undrain'. The command waits until the node leads no"
          + " election of the file, or else of the namespace."
    },
    mixinStandardHelpOptions = true)
public final class DrainCommand extends DirectiveCommand {

  /** The interval is long, because each poll reads the records of all shards. */
  private static final Duration SHARD_POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Duration LEADER_POLL_INTERVAL = Duration.ofMillis(250);

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      description = "The node. Default: the node in the configuration file.")
  private @Nullable String node;

  @Option(
      names = "--start-timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description =
          "Also wait this long for the work of each new leader, and for the shards of the node's"
              + " groups, and exit with 1 unless all of it becomes active."
              + " Default: 0, which does not check the work.")
  private int startTimeout;

  @Override
  void checkArguments() {
    WorkStart.Waiter.within(startTimeout).check(options);
  }

  @Override
  void execute(NamespaceConnection operator) {
    List<ElectionView> views = readElections(operator, operator.catalog().electionNames());
    List<String> elections = views.stream().map(ElectionView::election).toList();
    String name =
        operator.catalog().requireNodeOrNew(operator.catalog().nodeOrConfigured(node), views);
    boolean seen = warnIfNeverSeen(operator, Optional.of(name), views);
    new UnlistedGroups(operator).notDrainedWarning(name).ifPresent(options::warn);
    Actor actor = actor();
    List<SuccessionPreview> previews = operator.previews(elections);
    previews.forEach(preview -> IdleLeader.takeoverWarning(preview, name).ifPresent(options::warn));
    previews.stream()
        .filter(preview -> preview.isLedBy(name))
        .forEach(
            preview -> preview.failedWork().describeFailingSuccessors(name).forEach(options::warn));
    List<String> withoutSuccessor = withoutSuccessor(previews, name);
    confirmation.confirm(
        options,
        name
            + " hands over all elections and does not lead until 'undrain'."
            + (withoutSuccessor.isEmpty()
                ? ""
                : " Warning: no other node can lead "
                    + String.join(", ", withoutSuccessor)
                    + " now."));
    List<String> betweenRuns = betweenRuns(operator, previews, name);
    long now = System.currentTimeMillis();
    set(operator, elections, Directive.drain(name, actor, now));
    awaitHandovers(operator, previews, name);
    requireLeaders(
        operator, withoutSuccessor.stream().filter(not(betweenRuns::contains)).toList(), name);
    if (startTimeout > 0) {
      // This comes first, because a successor's failed start says more than a missing leader.
      previews.stream()
          .filter(preview -> !betweenRuns.contains(preview.view().election()))
          .forEach(preview -> awaitWork(operator, preview, name));
    }
    awaitLiveLeaders(operator, previews, name);
    if (startTimeout > 0) {
      // Check the shards last, so that the elections have been checked even for a script that
      // tolerates failing shards.
      awaitShards(operator, ShardDrain.of(name, views, now));
    } else {
      warnIfEarlierDrainLeftNoLeader(previews, name);
    }
    if (seen) {
      options.printProgress(name + " leads no election.");
    }
  }

  /** Returns the elections whose runs have all ended during the prompt, so that no work moves. */
  private static List<String> betweenRuns(
      NamespaceConnection operator, List<SuccessionPreview> previews, String name) {
    return previews.stream()
        .filter(preview -> preview.isLedBy(name) && preview.election().details().onDemand())
        .map(preview -> preview.view().election())
        .filter(election -> operator.snapshots().election(election).idle().isPresent())
        .toList();
  }

  private static void awaitHandovers(
      NamespaceConnection operator, List<SuccessionPreview> previews, String name) {
    try {
      // Skip elections that need no leader, such as retired ones. Nobody takes them over, so a dead
      // node may stay recorded as their leader.
      previews.stream()
          .map(SuccessionPreview::election)
          .filter(election -> election.idle().isEmpty())
          .map(ElectionSnapshot::name)
          .forEach(election -> operator.awaitHandoverFrom(election, name));
    } catch (CommandException _) {
      throw new CommandException(
          ExitCode.NO,
          name
              + " is drained, but the store still records it as a leader. Check whether its"
              + " process runs.");
    }
    List<String> heldUp =
        previews.stream()
            .filter(preview -> preview.isLedBy(name))
            .map(preview -> operator.snapshots().election(preview.view().election()))
            .flatMap(election -> election.describeHeldUpHandover().stream())
            .toList();
    if (!heldUp.isEmpty()) {
      throw new CommandException(ExitCode.NO, name + " is drained. " + String.join(" ", heldUp));
    }
  }

  private static void requireLeaders(
      NamespaceConnection operator, List<String> withoutSuccessor, String name) {
    List<String> withoutLeader =
        withoutSuccessor.stream()
            .filter(election -> operator.current(election).leader().isEmpty())
            .toList();
    if (!withoutLeader.isEmpty()) {
      throw noLeader(operator, withoutLeader, name);
    }
  }

  /**
   * Waits until each election that the drain may have affected has a live leader. The preview
   * promises nothing: nodes can stop during the prompt, or while the old leader drains. A successor
   * counts only once it has confirmed, because a node that has just crashed still looks alive.
   */
  private static void awaitLiveLeaders(
      NamespaceConnection operator, List<SuccessionPreview> previews, String name) {
    List<String> pending =
        previews.stream()
            .filter(
                before -> mayBeAffected(before, operator.current(before.view().election()), name))
            .map(before -> before.view().election())
            .toList();
    long startNanos = System.nanoTime();
    while (!pending.isEmpty()) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      List<SuccessionPreview> leaderless =
          operator.previews(pending).stream()
              .filter(now -> now.election().idle().isEmpty())
              .filter(now -> !(now.hasLivingLeader() && now.view().confirmed()))
              .toList();
      pending = leaderless.stream().map(now -> now.view().election()).toList();
      if (leaderless.stream()
          .anyMatch(now -> !expectsLeader(now, name, waited, operator.config().timing()))) {
        throw noLeader(operator, pending, name);
      }
      if (!pending.isEmpty()) {
        pause(LEADER_POLL_INTERVAL, name);
      }
    }
  }

  /**
   * Returns whether the drained node takes part in the election, and either the leader has changed,
   * or the drained node was about to replace a dead one.
   */
  private static boolean mayBeAffected(SuccessionPreview before, ElectionView now, String drained) {
    ElectionView view = before.view();
    boolean isCandidate = view.candidate(drained).isPresent() || now.candidate(drained).isPresent();
    if (!isCandidate && !before.isLedBy(drained)) {
      return false;
    }
    return !view.leader().equals(now.leader())
        || !view.token().equals(now.token())
        || (!before.hasLivingLeader()
            && view.candidate(drained).filter(view::mayLead).filter(before::isAlive).isPresent());
  }

  /** Returns whether a node can still be expected to take over an election without a leader. */
  private static boolean expectsLeader(
      SuccessionPreview now, String drained, Duration waited, Timing timing) {
    // The nodes may have a longer lease than this command.
    Duration longestLease =
        now.sessions().values().stream()
            .map(NodeView::lease)
            .max(Duration::compareTo)
            .orElse(Duration.ZERO);
    boolean hasSuccessor =
        now.hasLivingLeader() // It has yet to confirm.
            || (!now.takeoverOrder(drained).isEmpty() && now.pauseAffecting(drained).isEmpty());
    return hasSuccessor && waited.compareTo(timing.worstCaseFailover(0).plus(longestLease)) < 0;
  }

  /* Only warns, because scripts may repeat a drain to confirm that the node leads nothing. */
  private void warnIfEarlierDrainLeftNoLeader(List<SuccessionPreview> previews, String name) {
    List<String> leaderless =
        previews.stream()
            .filter(preview -> isRepeatedDrain(preview, name) && !preview.hasLivingLeader())
            .map(preview -> preview.view().election())
            .toList();
    if (!leaderless.isEmpty()) {
      options.warn(
          "No live node leads " + String.join(", ", leaderless) + "." + undrainAdvice(name));
    }
  }

  private static CommandException noLeader(
      NamespaceConnection operator, List<String> elections, String name) {
    return new CommandException(
        ExitCode.NO,
        name
            + " is drained, and no node leads "
            + String.join(", ", elections)
            + ". "
            + explainMissingSuccessors(operator, elections, name)
            + "Start another node, or let it lead again with 'primacy undrain "
            + name
            + " --reason no-successor'.");
  }

  private static void pause(Duration length, String drained) {
    try {
      Thread.sleep(length);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.NO, "The wait was interrupted." + undrainAdvice(drained));
    }
  }

  private static String undrainAdvice(String name) {
    return " %s is still drained. Let it lead again with 'primacy undrain %s --reason no-successor'."
        .formatted(name, name);
  }

  private void awaitShards(NamespaceConnection operator, ShardDrain drain) {
    if (drain.groups().isEmpty()) {
      return;
    }
    options.printProgress("Checking the shards of " + String.join(", ", drain.groups()) + " ...");
    long deadline = System.nanoTime() + Duration.ofSeconds(startTimeout).toNanos();
    // Success must be seen in two polls in a row, because a shard has its new owner a moment before
    // its start can fail.
    boolean wasDone = false;
    while (true) {
      ClusterSnapshot snapshot =
          operator.snapshots().readWithShardsAndJobs(drain.groups(), List.of());
      boolean hasTimedOut = System.nanoTime() - deadline >= 0;
      Optional<String> pending = drain.pending(snapshot);
      Optional<String> problem = drain.failure(snapshot).or(() -> pending.filter(_ -> hasTimedOut));
      if (problem.isPresent()) {
        // Keep the first sentence as it is: the runbook's prepare_stop script matches it.
        throw new CommandException(
            ExitCode.NO, "Not all shards work. " + problem.get() + undrainAdvice(drain.node()));
      }
      if (pending.isEmpty() && (wasDone || hasTimedOut)) {
        drain.warnings(snapshot).forEach(options::warn);
        return;
      }
      wasDone = pending.isEmpty();
      pause(SHARD_POLL_INTERVAL, drain.node());
    }
  }

  private void awaitWork(NamespaceConnection operator, SuccessionPreview preview, String name) {
    ElectionView before = preview.view();
    boolean isRepeated = isRepeatedDrain(preview, name);
    if (!preview.isLedBy(name) && !isRepeated) {
      return;
    }
    String remedy = undrainAdvice(name);
    Optional<String> trouble = isRepeated ? leaderProblem(preview) : Optional.empty();
    if (trouble.isPresent()) {
      throw new CommandException(ExitCode.NO, before.election() + ": " + trouble.get() + remedy);
    }
    // After an earlier drain, the successor already leads, so the current token must count too.
    long afterToken = before.token().orElseThrow().value() - (isRepeated ? 1 : 0);
    Optional<WorkStart> start;
    try {
      start =
          WorkStart.Waiter.within(startTimeout)
              .await(options, operator, before.election(), afterToken, Optional.empty());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.NO, "The wait was interrupted." + remedy);
    }
    if (start.isPresent()) {
      String result = before.election() + ": " + start.get().describe();
      if (start.get().isBad()) {
        throw new CommandException(ExitCode.NO, result + remedy);
      }
      options.printProgress(result);
    }
  }

  /**
   * Returns whether an earlier drain has already taken effect, and the node could otherwise work.
   * The command then checks the current leader's work instead of waiting for a new leader.
   */
  private static boolean isRepeatedDrain(SuccessionPreview preview, String name) {
    return !preview.isLedBy(name)
        && preview.view().directives().isDrained(name)
        && preview.election().idle().isEmpty()
        && preview
            .view()
            .candidate(name)
            .filter(drainedCandidate -> !preview.election().failedToStart(drainedCandidate))
            .isPresent();
  }

  private static Optional<String> leaderProblem(SuccessionPreview preview) {
    if (!preview.hasLivingLeader()) {
      return Optional.of("No live node leads.");
    }
    return preview
        .view()
        .leader()
        .flatMap(leader -> preview.view().candidate(leader.node()))
        .filter(leader ->
            preview.election().failure(leader).filter(WorkFailure::delaysFailback).isPresent())
        .flatMap(preview.failedWork()::describe);
  }

  /** Returns the elections that this node leads and that no other node could take over. */
  private static List<String> withoutSuccessor(List<SuccessionPreview> previews, String name) {
    return previews.stream()
        .filter(preview -> preview.isLedBy(name))
        .filter(preview ->
            preview.reliableSuccessorOf(name).isEmpty() || preview.pauseAffecting(name).isPresent())
        .map(preview -> preview.view().election())
        .toList();
  }

  /**
   * Explains why the other candidates do not lead, since that may change without the operator's
   * help.
   */
  private static String explainMissingSuccessors(
      NamespaceConnection operator, List<String> elections, String drained) {
    return operator.previews(elections).stream()
        .flatMap(preview ->
            preview.view().candidates().stream()
                .filter(candidate -> !candidate.node().equals(drained))
                .flatMap(candidate -> preview.whyNotLeading(candidate).stream()))
        .distinct()
        .map(sentence -> sentence + " ")
        .collect(Collectors.joining());
  }
}
