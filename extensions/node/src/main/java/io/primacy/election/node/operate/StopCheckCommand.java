package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.VoterGroup;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.ShardGroupSnapshot;
import io.primacy.election.service.internal.SnapshotReader;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;

/** Checks whether a node can be stopped without leaving an election without a leader. */
@Command(
    name = "stop-check",
    description = {
      "Check whether a node can be stopped now.",
      "Shows what would happen in each election. Exits with 1 if an election that the node leads would"
          + " have no leader, or one that does no work or has just failed to start it, or if the store might lose its majority of"
          + " voters. It also protects working shards that are paused, or have no standby or no other healthy worker."
          + " While nobody works, a node whose own start has failed may stop. Exits with 2 if the node or the namespace has never been seen."
    },
    mixinStandardHelpOptions = true)
public final class StopCheckCommand implements Callable<Integer> {

  /** After this time, the leader itself warns that its start may hang. */
  private static final Duration SLOW_START = Duration.ofSeconds(30);

  /** Whether stopping the node is harmless for one election or shard group, with an explanation. */
  record StopVerdict(String election, boolean harmless, String sentence) {}

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      description = "The node or witness. Default: the node in the configuration file.")
  private @Nullable String node;

  @Option(
      names = "--ignore-voters",
      description = "Check only the elections, because you have checked the voters yourself.")
  private boolean ignoreVoters;

  @Override
  public Integer call() {
    Namespaces namespaces = options.namespaces();
    // A witness's configuration need not name the nodes' namespace, so it may have no elections.
    try (NamespaceConnection operator =
        namespaces.config().mayBeWitness()
            ? namespaces.openSingle()
            : namespaces.openWithElectionsOrLocks()) {
      List<ElectionView> views = operator.views(operator.catalog().electionNames());
      String given =
          CommandException.requireValid("node", operator.catalog().nodeOrConfigured(node));
      VoterReport voters =
          ignoreVoters ? VoterReport.readIfPossible(operator) : VoterReport.read(operator);
      Optional<String> voter = voters.nodeOf(given);
      String name = voter.orElse(given);
      if (voter.isPresent() && !operator.catalog().hasEverRun(name)) {
        return printVerdict(
            name,
            List.of(name + " is only a voter, and takes part in no election."),
            List.of(),
            voters);
      }
      operator.catalog().requireSeenNode(name, views);
      if (operator.catalog().usesOnlyLocks()) {
        return printVerdict(
            name, List.of(name + " uses only locks, which end when it stops."), List.of(), voters);
      }
      List<StopVerdict> verdicts = checkElections(operator, name);
      return printVerdict(
          name, verdicts.stream().map(StopVerdict::sentence).toList(), verdicts, voters);
    }
  }

  private static List<StopVerdict> checkElections(NamespaceConnection operator, String name) {
    Set<String> listed = new LinkedHashSet<>(operator.catalog().electionNames());
    // Read all stored elections, because stopping the node also affects those that the
    // configuration file omits or misspells.
    ClusterSnapshot snapshot =
        operator
            .snapshots()
            .readWithShardsAndJobs(
                Stream.concat(listed.stream(), operator.catalog().storedElections().stream())
                    .distinct()
                    .toList(),
                operator.commandConfig().elections());
    List<ElectionSnapshot> elections =
        snapshot.elections().stream()
            .filter(each ->
                listed.contains(each.name())
                    || SnapshotReader.nodesOf(List.of(each.view())).contains(name))
            .toList();
    List<ElectionView> views = elections.stream().map(ElectionSnapshot::view).toList();
    snapshot.damaged().stream()
        .filter(record -> affectsVerdict(record.key(), listed, views, snapshot))
        .forEach(NamespaceConnection::rethrow);
    if (views.stream().noneMatch(ElectionView::exists)) {
      throw CommandException.refused(
          operator
              .catalog()
              .neverSeenMessage(Optional.empty(), views)
              .orElseGet(operator.catalog()::noElectionsMessage));
    }
    return check(
        elections,
        snapshot.shardGroups().stream()
            .filter(
                group -> listed.contains(group.name()) || group.view().owned().containsKey(name))
            .toList(),
        name);
  }

  static List<StopVerdict> check(
      List<ElectionSnapshot> elections, List<ShardGroupSnapshot> groups, String node) {
    List<ShardStopCheck> shards =
        groups.stream().map(group -> new ShardStopCheck(group, node)).toList();
    List<StopVerdict> verdicts = new ArrayList<>();
    for (ElectionSnapshot election : elections) {
      verdicts.add(
          shards.stream()
              .filter(each -> each.group().name().equals(election.name()))
              .findFirst()
              .flatMap(ShardStopCheck::verdictIfNoShardWorks)
              .orElseGet(() -> check(new SuccessionPreview(election), node)));
    }
    shards.forEach(each -> verdicts.addAll(each.verdicts()));
    return verdicts;
  }

  private int printVerdict(
      String name, List<String> workMessages, List<StopVerdict> verdicts, VoterReport voters) {
    List<String> lines = new ArrayList<>(workMessages);
    boolean mayStop = verdicts.stream().allMatch(StopVerdict::harmless);

    ArrayNode majorities = Json.array();
    for (VoterGroup group : voters.groups().stream().filter(VoterGroup::inUse).toList()) {
      MajorityCheck check =
          ignoreVoters
              ? new MajorityCheck(/* harmless= */ true, "not checked, as requested.")
              : MajorityCheck.of(group, name);
      lines.add(voters.subject(group) + ": " + check.sentence());
      majorities.add(Json.object(check).put("store", group.store()));
      mayStop &= check.harmless();
    }
    lines.add(mayStop ? "Yes: " + name + " may be stopped." : "No: do not stop " + name + " now.");
    var object = Json.object().put("node", name).put("may_stop", mayStop);
    var array = object.putArray("elections");
    verdicts.forEach(finding -> array.add(Json.object(finding)));
    object.set("voters", majorities);
    options.print(String.join(System.lineSeparator(), lines), object);
    return mayStop ? ExitCode.OK : ExitCode.NO;
  }

  /**
   * Returns whether a damaged record affects the verdict. Job records and the records of other
   * services do not.
   */
  private static boolean affectsVerdict(
      RecordKey damaged, Set<String> listed, List<ElectionView> views, ClusterSnapshot snapshot) {
    return switch (damaged.kind()) {
      case RecordKinds.SESSIONS -> SnapshotReader.nodesOf(views).contains(damaged.name());
      case RecordKinds.JOBS -> false;
      default ->
          listed.contains(damaged.name())
              || ShardPlan.possibleGroups(damaged.name())
                  .filter(listed::contains)
                  .anyMatch(group -> snapshot.isShardOf(group, damaged.name()));
    };
  }

  static StopVerdict check(SuccessionPreview preview, String node) {
    String election = preview.view().election();
    if (!preview.election().needsLeader()) {
      return new StopVerdict(
          election,
          /* harmless= */ true,
          election + ": " + preview.idleReason().orElseThrow() + ".");
    }
    StopVerdict found =
        checkFailedStart(preview, node)
            .orElseGet(() ->
                preview.isLedBy(node) ? checkLeader(preview, node) : checkStandby(preview, node));
    List<String> sentences = new ArrayList<>(List.of(found.sentence()));
    sentences.addAll(new LostLeaders(preview.election()).describeAll());
    return new StopVerdict(election, found.harmless(), String.join(" ", sentences));
  }

  /**
   * Allows the stop if the node's start has failed and no other node works. Stopping it then
   * interrupts no work, and is necessary to roll back a bad release.
   */
  private static Optional<StopVerdict> checkFailedStart(SuccessionPreview preview, String node) {
    String election = preview.view().election();
    String pause =
        preview
            .pauseAffecting(node)
            .map(found -> " It is also " + Texts.directive(found, preview.clock()) + ".")
            .orElse("");
    return preview
        .view()
        .candidate(node)
        .filter(stoppingCandidate ->
            preview.election().failedToStart(stoppingCandidate) && preview.failedWork().isOutage())
        .map(stoppingCandidate ->
            new StopVerdict(
                election,
                /* harmless= */ true,
                election
                    + ": nobody works, and the last start of "
                    + node
                    + " has failed."
                    + pause));
  }

  private static StopVerdict checkLeader(SuccessionPreview preview, String node) {
    String election = preview.view().election();
    Optional<String> pause =
        preview.pauseAffecting(node).map(directive -> Texts.directive(directive, preview.clock()));
    if (pause.isPresent()) {
      return new StopVerdict(
          election,
          /* harmless= */ false,
          election + ": no node would follow " + node + ": " + pause.get() + ".");
    }
    Optional<String> idle = IdleLeader.takeoverWarning(preview, node);
    if (idle.isPresent()) {
      return new StopVerdict(election, /* harmless= */ false, idle.get());
    }
    Optional<Candidate> next = preview.reliableSuccessorOf(node);
    String failures =
        preview.failedWork().describeFailingSuccessors(node).stream()
            .map(text -> " " + text)
            .collect(Collectors.joining());
    if (next.isEmpty()) {
      return new StopVerdict(
          election,
          /* harmless= */ false,
          election
              + (failures.isEmpty()
                  ? ": " + whyNobodyFollows(preview, node)
                  : ": no other node is likely to continue the work." + failures));
    }
    Candidate first = preview.takeoverOrder(node).get(0);
    String when =
        first.equals(next.get()) ? " at once." : ", but " + first.node() + " would try first.";
    return new StopVerdict(
        election,
        /* harmless= */ true,
        election + ": " + next.get().node() + " would follow " + node + when + failures);
  }

  private static String whyNobodyFollows(SuccessionPreview preview, String node) {
    return preview.view().candidates().stream()
        .filter(each -> !each.node().equals(node) && preview.failedWork().isBackingOff(each))
        .findFirst()
        .flatMap(preview::describeCoolDown)
        .map(coolDown -> "no other node may lead yet. " + coolDown)
        .orElse("would have no leader, because no other live node may lead.");
  }

  private static StopVerdict checkStandby(SuccessionPreview preview, String node) {
    ElectionSnapshot snapshot = preview.election();
    String election = snapshot.name();
    Optional<Candidate> stoppingCandidate = preview.view().candidate(node);
    if (stoppingCandidate.isPresent()
        && !preview.hasLivingLeader()
        && preview.takeoverOrder(node).isEmpty()) {
      return new StopVerdict(
          election,
          /* harmless= */ false,
          election + ": has no live leader, and no other live node may lead.");
    }
    // Find the candidates that cannot be relied on. They include a leader that is retrying after a
    // failure, because it has not yet shown that it works.
    List<Candidate> unproven =
        preview.view().candidates().stream()
            .filter(each ->
                preview.isLedBy(each.node())
                    ? snapshot.failure(each).filter(WorkFailure::delaysFailback).isPresent()
                    : snapshot.failedToStart(each))
            .toList();
    boolean couldWork =
        stoppingCandidate
            .filter(preview.view()::mayLead)
            .filter(preview::isAlive)
            .filter(preview::continuesTheWork)
            .filter(each -> !unproven.contains(each))
            .isPresent();
    if (couldWork && !unproven.isEmpty() && unproven.containsAll(preview.takeoverOrder(node))) {
      return new StopVerdict(
          election,
          /* harmless= */ false,
          election
              + ": "
              + node
              + " is the only node whose work is not failing. "
              + String.join(" ", preview.failedWork().describeAll()));
    }
    if (couldWork
        && snapshot.startingFor().compareTo(SLOW_START) > 0
        && preview.takeoverOrder(node).stream()
            .allMatch(each -> preview.isLedBy(each.node()) || unproven.contains(each))) {
      return new StopVerdict(
          election,
          /* harmless= */ false,
          "%s: %s is the only standby, and the leader's work has been starting for %s."
              .formatted(election, node, Texts.duration(snapshot.startingFor())));
    }
    String starting =
        snapshot.work().equals(Optional.of(WorkState.STARTING))
            ? " The leader's work is still starting."
            : "";
    return new StopVerdict(
        election, /* harmless= */ true, election + ": " + node + " does not lead it." + starting);
  }
}
