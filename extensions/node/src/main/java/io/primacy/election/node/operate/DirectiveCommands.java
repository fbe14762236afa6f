package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.ElectionDetails;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/**
 * Commands that set and clear directives. The record of an election contains its directives, and
 * every node follows them.
 */
public final class DirectiveCommands {

  private DirectiveCommands() {}

  /** The arguments that select either one election or all of them. */
  static final class ElectionSelection {

    @Parameters(arity = "0..1", paramLabel = "ELECTION", description = "The election.")
    private @Nullable String election;

    @Option(
        names = "--all",
        description = "All elections in the file or, if it lists none, in the namespace.")
    private boolean all;

    private void check(CommandOptions options) {
      if (all == (election != null)) {
        throw options.usageError("Write either one ELECTION or --all.");
      }
    }

    private List<String> names(NamespaceConnection operator) {
      return election == null
          ? operator.catalog().electionNames()
          : List.of(operator.catalog().requireElectionOrNew(election));
    }

    private NamespaceConnection open(CommandOptions options) {
      return election == null ? options.open() : options.namespaces().openSingle();
    }
  }

  /** Prevents automatic changes of leader for some time. */
  @Command(
      name = "pause",
      description = {
        "Prevent all changes of leader for some time, also by 'handover'.",
        "The leader continues, and resumes after an outage of the store or the network. If it"
            + " stops, restarts or is fenced, nobody leads until the pause ends or 'resume' clears it."
      },
      mixinStandardHelpOptions = true)
  public static final class Pause extends DirectiveCommand {

    @Mixin private final ElectionSelection selection = new ElectionSelection();

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "Pause only changes of leader from or to this node.")
    private @Nullable String node;

    @Option(
        names = "--for",
        paramLabel = "LENGTH",
        description = "How long: " + Seconds.FORM + "; at most 24h.")
    private @Nullable String length;

    @Option(
        names = "--until",
        paramLabel = "TIME",
        preprocessor = TimeArgument.class,
        description =
            "Instead of --for: the end, for example 2026-01-31T18:00:00Z or 2026-01-31 19:00:00 +01:00."
                + " Without an offset, it is this machine's local time.")
    private @Nullable String until;

    @Override
    NamespaceConnection open() {
      return selection.open(options);
    }

    @Override
    void checkArguments() {
      selection.check(options);
      requireLength(System.currentTimeMillis());
    }

    @Override
    void execute(NamespaceConnection operator) {
      List<String> elections = selection.names(operator);
      List<ElectionView> views = readElections(operator, elections);
      Optional<String> targetNode =
          Optional.ofNullable(node).map(name -> operator.catalog().requireNodeOrNew(name, views));
      if (warnIfNeverSeen(operator, targetNode, views) && targetNode.isPresent()) {
        warnIfNeverSeen(operator, Optional.empty(), views);
      }
      Actor actor = actor();
      confirmation.confirm(
          options,
          "Until the pause ends, no node takes over "
              + String.join(", ", elections)
              + targetNode
                  .map(name -> " from " + name + ", and " + name + " does not take over")
                  .orElse("")
              + ", even if the leader is lost.");
      // Read the time after the confirmation, which can take minutes.
      long now = System.currentTimeMillis();
      set(operator, elections, Directive.pause(targetNode, requireLength(now), actor, now));
    }

    private Duration requireLength(long now) {
      if ((length == null) == (until == null)) {
        throw options.usageError("A pause needs an end: write --for LENGTH or --until TIME.");
      }
      Duration given = length == null ? timeUntilEnd(now) : parseLength(length);
      if (given.compareTo(Duration.ofMillis(1)) < 0
          || given.compareTo(Directive.LONGEST_PAUSE) > 0) {
        throw options.usageError(
            "A pause until "
                + Instant.ofEpochMilli(now).plus(given)
                + ": write an end in the future, at most "
                + Directive.LONGEST_PAUSE.toHours()
                + " h from now.");
      }
      return given;
    }

    private Duration timeUntilEnd(long now) {
      return TimeArgument.parse(String.valueOf(until), ZoneId.systemDefault())
          .map(end -> Duration.between(Instant.ofEpochMilli(now), end))
          .orElseThrow(() ->
              options.usageError(
                  "--until " + until + ": write a time such as 2026-01-31T18:00:00Z."));
    }

    private Duration parseLength(String text) {
      return Seconds.parse(text)
          .orElseThrow(() ->
              options.usageError(
                  "--for " + text + ": write " + Seconds.FORM + ", for example 30m."));
    }
  }

  /** Ends a pause early. */
  @Command(
      name = "resume",
      description =
          "End a pause. With --node, also end that node's cool-down, and clear its failure.",
      mixinStandardHelpOptions = true)
  public static final class Resume extends DirectiveCommand {

    @Mixin private final ElectionSelection selection = new ElectionSelection();

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description =
            "End only this node's pause, its cool-down, and the wait after its work has failed.")
    private @Nullable String node;

    @Override
    NamespaceConnection open() {
      return selection.open(options);
    }

    @Override
    void checkArguments() {
      selection.check(options);
    }

    @Override
    void execute(NamespaceConnection operator) {
      List<String> elections = selection.names(operator);
      List<ElectionView> views = readElections(operator, elections);
      Optional<String> targetNode =
          Optional.ofNullable(node).map(name -> operator.catalog().requireNodeOrNew(name, views));
      if (warnIfNeverSeen(operator, targetNode, views) && targetNode.isPresent()) {
        warnIfNeverSeen(operator, Optional.empty(), views);
      }
      clear(operator, elections, Directive.Kind.PAUSE, targetNode);
    }

    @Override
    List<String> clearRelatedState(NamespaceConnection operator, String election, ObjectNode json) {
      Administration store = operator.administration();
      ElectionDetails details = operator.await("read " + election, store.details(election));
      Set<String> coolingNodes = details.coolDowns().keySet();
      if (node == null) {
        coolingNodes.forEach(name ->
            options.warn(
                name
                    + " is still cooling down. End that with 'primacy resume "
                    + election
                    + " --node "
                    + name
                    + " --reason needed-again'."));
        return List.of();
      }
      List<String> ended = new ArrayList<>();
      if (coolingNodes.contains(node)) {
        ended.add("the cool-down of " + node + " is over");
        json.put("cool_down_ended", true);
      }
      if (details.failures().containsKey(node)) {
        ended.add("the failure of " + node + " is cleared");
        json.put("failure_cleared", true);
      }
      if (!ended.isEmpty()) {
        operator.awaitChange("change " + election, store.endCoolDown(election, node, actor()));
      }
      return List.copyOf(ended);
    }
  }

  /** Puts one node before all others, whatever the priorities. */
  @Command(
      name = "prefer",
      description = {
        "Rank a node above all other candidates, regardless of priorities.",
        "The leader does not change now. The node leads after the next change, or after the hold-off"
            + " if 'failback' is configured."
      },
      mixinStandardHelpOptions = true)
  public static final class Prefer extends DirectiveCommand {

    @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "NODE", description = "The node.")
    private @Nullable String node;

    @Option(names = "--none", description = "Prefer no node.")
    private boolean none;

    @Override
    void checkArguments() {
      if (none == (node != null)) {
        throw options.usageError("Write either a NODE or --none.");
      }
    }

    @Override
    void execute(NamespaceConnection operator) {
      ElectionView view = operator.view(operator.catalog().requireElection(election));
      if (node == null) {
        warnIfNeverSeen(operator, Optional.empty(), List.of(view));
        Optional<String> preferred =
            view.directives().all().stream()
                .filter(directive -> directive.kind() == Directive.Kind.PREFER)
                .findFirst()
                .flatMap(Directive::node);
        clear(operator, List.of(election), Directive.Kind.PREFER, preferred);
      } else {
        String nodeName = operator.catalog().requireNode(node, List.of(view));
        warnIfNeverSeen(operator, Optional.of(nodeName), List.of(view));
        set(
            operator,
            List.of(election),
            Directive.prefer(nodeName, actor(), System.currentTimeMillis()));
      }
    }
  }

  /** Replaces the configured priority of a node. */
  @Command(
      name = "priority",
      description = "Replace the configured priority of a node in an election.",
      mixinStandardHelpOptions = true)
  public static final class Priority extends DirectiveCommand {

    @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
    private String election = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "The node.")
    private String node = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "NUMBER",
        description = "From " + Candidacy.LOWEST + " to " + Candidacy.HIGHEST + ".")
    private @Nullable Integer priority;

    @Option(names = "--reset", description = "Use the configured priority again.")
    private boolean reset;

    @Override
    void checkArguments() {
      if (reset == (priority != null)) {
        throw options.usageError("Write either a NUMBER or --reset.");
      }
      try {
        Candidacy.requirePriority(priority == null ? 0 : priority);
      } catch (IllegalArgumentException e) {
        throw options.usageError(String.valueOf(e.getMessage()));
      }
    }

    @Override
    void execute(NamespaceConnection operator) {
      List<String> elections = List.of(operator.catalog().requireElection(election));
      List<ElectionView> views = operator.views(elections);
      String nodeName = operator.catalog().requireNode(node, views);
      warnIfNeverSeen(operator, Optional.of(nodeName), views);
      if (priority == null) {
        clear(operator, elections, Directive.Kind.PRIORITY, Optional.of(nodeName));
      } else {
        set(
            operator,
            elections,
            Directive.priority(nodeName, priority, actor(), System.currentTimeMillis()));
      }
    }
  }

  /** Lets a drained node lead again. */
  @Command(
      name = "undrain",
      description = "Let a drained node lead again.",
      mixinStandardHelpOptions = true)
  public static final class Undrain extends DirectiveCommand {

    @Parameters(
        arity = "0..1",
        paramLabel = "NODE",
        description = "The node. Default: the node in the configuration file.")
    private @Nullable String node;

    @Override
    void execute(NamespaceConnection operator) {
      List<ElectionView> views = readElections(operator, operator.catalog().electionNames());
      String nodeName =
          operator.catalog().requireNodeOrNew(operator.catalog().nodeOrConfigured(node), views);
      warnIfNeverSeen(operator, Optional.of(nodeName), views);
      clear(
          operator,
          operator.catalog().electionNames(),
          Directive.Kind.DRAIN,
          Optional.of(nodeName));
      new UnlistedGroups(operator).stillDrainedWarning(nodeName).ifPresent(options::warn);
    }
  }
}
