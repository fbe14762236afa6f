package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.ShardGroupView;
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
          + " have no leader, or one that does no work, and with 2 if the node or the namespace has never been seen."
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
      description = "The node. Default: the node in the configuration file.")
  private @Nullable String node;

  @Override
  public Integer call() {
    try (OperatorSession operator = options.open()) {
      List<ElectionView> views = new ArrayList<>(operator.views(operator.names()));
      String name = operator.seenNode(operator.nodeOrOwn(node), views);
      List<ShardGroupView> groups =
          new ArrayList<>(operator.shardGroups(operator.names(), OperatorSession::fail));
      addUnlisted(operator, name, views, groups);
      if (views.stream().noneMatch(ElectionView::exists)) {
        throw OperatorSession.refused(operator.neverSeen(Optional.empty(), views).orElseThrow());
      }
      List<Finding> findings = new ArrayList<>();
      operator.previews(views).forEach(preview -> findings.add(check(preview, name)));
      groups.forEach(group -> findings.add(check(group, name)));
      boolean may = findings.stream().allMatch(Finding::harmless);
      StringBuilder text = new StringBuilder();
      findings.forEach(each -> text.append(each.sentence()).append(System.lineSeparator()));
      text.append(may ? "Yes: " + name + " may be stopped." : "No: do not stop " + name + " now.");
      var object = Json.object().put("node", name).put("may_stop", may);
      var array = object.putArray("elections");
      findings.forEach(finding -> array.add(Json.object(finding)));
      options.print(text.toString(), object);
      return may ? ExitCode.OK : ExitCode.NO;
    }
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
