package io.primacy.election.node.operate;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.primacy.election.ElectionView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.VoterGroup;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Checks whether a node can be stopped without leaving an election without a leader. */
@Command(
    name = "stop-check",
    description = {
      "Check whether a node can be stopped now.",
      "Shows what would happen in each election. Exits with 1 if an election that the node leads would"
          + " have no leader, or one that does no work, or if the store would lose its majority of"
          + " voters. Exits with 2 if the node or the namespace has never been seen."
    },
    mixinStandardHelpOptions = true)
public final class StopCheckCommand implements Callable<Integer> {

  /** The most shards that are listed by name. */
  private static final int MAX_NAMED = 10;

  record Finding(String election, boolean harmless, String sentence) {}

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      description = "The node or witness. Default: the node in the configuration file.")
  private @Nullable String node;

  @Override
  public Integer call() {
    Namespaces namespaces = options.namespaces();
    // The file of a witness need not name the namespace of the nodes.
    try (OperatorSession operator =
        namespaces.config().isWitness() ? namespaces.openOnly() : namespaces.openWithElections()) {
      List<ElectionView> views = new ArrayList<>(operator.views(operator.names()));
      String given = OperatorSession.requireValid("node", operator.nodeOrOwn(node));
      VoterReport voters = VoterReport.read(operator);
      Optional<String> voter = voters.nodeOf(given);
      String name = voter.orElse(given);
      boolean isWitness = voter.isPresent() && !operator.hasEverRun(name);
      return answer(name, isWitness ? List.of() : checkElections(operator, name, views), voters);
    }
  }

  private static List<Finding> checkElections(
      OperatorSession operator, String node, List<ElectionView> views) {
    String name = operator.seenNode(node, views);
    List<ShardGroupView> groups =
        new ArrayList<>(operator.shardGroups(operator.names(), OperatorSession::fail));
    addUnlisted(operator, name, views, groups);
    if (views.stream().noneMatch(ElectionView::exists)) {
      throw OperatorSession.refused(
          operator.neverSeen(Optional.empty(), views).orElseGet(operator::noElections));
    }
    List<Finding> findings = new ArrayList<>();
    operator.previews(views).forEach(preview -> findings.add(check(preview, name)));
    groups.forEach(group -> findings.add(check(group, name)));
    return findings;
  }

  private int answer(String name, List<Finding> findings, VoterReport voters) {
    List<String> lines = new ArrayList<>(findings.stream().map(Finding::sentence).toList());
    if (findings.isEmpty()) {
      lines.add("No node has ever had the name " + name + ", so it counts as a witness.");
    }
    boolean may = findings.stream().allMatch(Finding::harmless);
    String yes = "Yes: " + name + " may be stopped.";
    ArrayNode majorities = Json.array();
    for (VoterGroup group : voters.groups().stream().filter(VoterGroup::inUse).toList()) {
      MajorityCheck check = MajorityCheck.of(group, name);
      lines.add(voters.subject(group) + ": " + check.sentence());
      majorities.add(Json.object(check).put("store", group.store()));
      may &= check.harmless();
      if (group.voters().isEmpty()) {
        yes = "Yes: " + name + " may be stopped, but only if you know that the other voters run.";
      }
    }
    lines.add(may ? yes : "No: do not stop " + name + " now.");
    var object = Json.object().put("node", name).put("may_stop", may);
    var array = object.putArray("elections");
    findings.forEach(finding -> array.add(Json.object(finding)));
    object.set("voters", majorities);
    options.print(String.join(System.lineSeparator(), lines), object);
    return may ? ExitCode.OK : ExitCode.NO;
  }

  /**
   * Adds the node's elections that the operator's file omits or misspells, because stopping the
   * node affects them too.
   */
  private static void addUnlisted(
      OperatorSession operator,
      String node,
      List<ElectionView> views,
      List<ShardGroupView> groups) {
    Set<String> unlisted = new TreeSet<>(operator.stored());
    operator.names().forEach(unlisted::remove);
    operator.views(unlisted, damaged -> {}).stream()
        .filter(
            view ->
                view.candidate(node).isPresent()
                    || view.leader().filter(leader -> leader.node().equals(node)).isPresent())
        .forEach(views::add);
    operator.shardGroups(unlisted, damaged -> {}).stream()
        .filter(group -> group.owned().containsKey(node))
        .forEach(groups::add);
  }

  /** Names only the shards that no other node would own. */
  private static Finding check(ShardGroupView group, String node) {
    List<String> orphans =
        group.problems().stream()
            .filter(problem -> problem.kind() == ShardGroupView.Kind.NO_STANDBY)
            .filter(problem -> problem.owner().equals(Optional.of(node)))
            .map(ShardGroupView.Problem::shard)
            .toList();
    String shards = group.owned().getOrDefault(node, 0) + " shards of " + group.group();
    if (orphans.isEmpty()) {
      return new Finding(
          group.group(), true, shards + ": other nodes would follow " + node + " at once.");
    }
    String some = String.join(", ", orphans.subList(0, Math.min(MAX_NAMED, orphans.size())));
    return new Finding(
        group.group(),
        false,
        shards
            + ": "
            + orphans.size()
            + " would have no owner, because they have no live standby: "
            + some
            + (orphans.size() > MAX_NAMED ? ", ..." : "")
            + ".");
  }

  static Finding check(SuccessionPreview preview, String node) {
    String election = preview.view().election();
    if (!preview.isLedBy(node)) {
      boolean isLastCandidate =
          preview.view().candidate(node).isPresent()
              && !preview.hasLivingLeader()
              && preview.successorOf(node).isEmpty();
      return isLastCandidate
          ? new Finding(
              election, false, election + ": has no live leader, and no other live node may lead.")
          : new Finding(election, true, election + ": " + node + " does not lead it.");
    }
    Optional<String> pause =
        preview.pause(node).map(directive -> Texts.directive(directive, preview.clock()));
    if (pause.isPresent()) {
      return new Finding(
          election, false, election + ": no node would follow " + node + ": " + pause.get() + ".");
    }
    Optional<String> idle = IdleLeader.after(preview, node);
    if (idle.isPresent()) {
      return new Finding(election, false, idle.get());
    }
    return preview
        .successorOf(node)
        .map(next -> election + ": " + next.node() + " would follow " + node + " at once.")
        .map(sentence -> new Finding(election, true, sentence))
        .orElseGet(
            () ->
                new Finding(
                    election,
                    false,
                    election + ": would have no leader, because no other live node may lead."));
  }
}
