package io.primacy.election.node.operate;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.internal.Administration;
import io.primacy.election.internal.ElectionDetails;
import io.primacy.election.internal.WorkFailure;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Commands that set and clear directives. The record of an election contains its directives, and
 * every node follows them.
 */
public final class DirectiveCommands {

  private DirectiveCommands() {}

  /** What these commands have in common. */
  abstract static class DirectiveCommand implements Callable<Integer> {

    @Mixin final CommandOptions options = new CommandOptions();
    @Mixin final Confirmation confirmation = new Confirmation();

    private final Map<RecordKey, String> unreadable = new LinkedHashMap<>();
    private Optional<String> warning = Optional.empty();

    @Override
    public final Integer call() {
      checkArguments();
      try (OperatorSession operator = open()) {
        execute(operator);
      }
      if (!unreadable.isEmpty()) {
        throw new CommandException(ExitCode.NO, String.join(" ", unreadable.values()));
      }
      return ExitCode.OK;
    }

    /**
     * Reads elections, skipping unreadable records. The command still changes the others, and
     * reports the unreadable ones at the end.
     */
    final List<ElectionView> readable(OperatorSession operator, List<String> elections) {
      return operator.views(elections, this::reportLater);
    }

    private void reportLater(DamagedRecordException damaged) {
      unreadable.put(damaged.key(), String.valueOf(damaged.getMessage()));
    }

    OperatorSession open() {
      return options.open();
    }

    /**
     * Warns about unknown names. That is not an error, because a directive can be set before a
     * node's first start. More often, though, the name is a typo and the directive protects
     * nothing.
     *
     * @return whether all names are known
     */
    final boolean warnIfNeverSeen(
        OperatorSession operator, Optional<String> node, List<ElectionView> views) {
      warning = operator.neverSeen(node, views);
      warning.ifPresent(
          why -> options.warn(why + " Check the name, unless it has simply not been started yet."));
      return warning.isEmpty();
    }

    private void print(String text, ObjectNode object) {
      warning.ifPresent(why -> object.put("warning", why));
      options.print(text, object);
    }

    /** Ends whatever else goes with a directive, and describes that in phrases and in the JSON. */
    List<String> alsoEnd(OperatorSession operator, String election, ObjectNode json) {
      return List.of();
    }

    /** Checks what can be checked without the configuration. */
    void checkArguments() {}

    abstract void execute(OperatorSession operator);

    final Actor actor() {
      return confirmation.actor(options);
    }

    final void set(OperatorSession operator, List<String> elections, Directive directive) {
      for (String election : elections) {
        try {
          operator.awaitChange(
              "change " + election, operator.operations().set(election, directive));
        } catch (DamagedRecordException e) {
          reportLater(e);
          continue;
        }
        String text = Texts.directive(directive, Clock.systemUTC());
        print(
            election + ": " + text + ".",
            Json.done(election, Json.word(directive.kind()))
                .set("directive", StatusDocument.directive(directive)));
      }
    }

    final void clear(
        OperatorSession operator,
        List<String> elections,
        Directive.Kind kind,
        Optional<String> node) {
      Actor by = actor();
      for (ElectionView view : readable(operator, elections)) {
        String election = view.election();
        boolean wasSet =
            view.directives().all().stream()
                .anyMatch(each -> each.kind() == kind && each.node().equals(node));
        operator.awaitChange(
            "change " + election, operator.operations().clear(election, kind, node, by));
        String text = Texts.cleared(kind, node, wasSet);
        ObjectNode json = Json.done(election, "lift " + Json.word(kind)).put("was_there", wasSet);
        List<String> also = alsoEnd(operator, election, json);
        if (!also.isEmpty()) {
          text = (wasSet ? text + ", and " : "") + String.join(", and ", also);
        }
        print(election + ": " + text + ".", json);
      }
    }
  }

  /** One election, or all. */
  static final class ElectionSelection {

    @Parameters(arity = "0..1", paramLabel = "ELECTION", description = "The election.")
    private @Nullable String election;

    @Option(
        names = "--all",
        description = "All elections in the file or, if it lists none, in the namespace.")
    private boolean all;

    private void check(CommandOptions options) {
      if (all == (election != null)) {
        throw options.usage("Write either one ELECTION or --all.");
      }
    }

    private List<String> names(OperatorSession operator) {
      return election == null ? operator.names() : List.of(operator.knownOrFuture(election));
    }

    private OperatorSession open(CommandOptions options) {
      return election == null ? options.open() : options.namespaces().openOnly();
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
    OperatorSession open() {
      return selection.open(options);
    }

    @Override
    void checkArguments() {
      selection.check(options);
      requireLength(System.currentTimeMillis());
    }

    @Override
    void execute(OperatorSession operator) {
      List<String> elections = selection.names(operator);
      List<ElectionView> views = readable(operator, elections);
      Optional<String> named =
          Optional.ofNullable(node).map(name -> operator.knownOrFutureNode(name, views));
      if (warnIfNeverSeen(operator, named, views) && named.isPresent()) {
        warnIfNeverSeen(operator, Optional.empty(), views);
      }
      Actor actor = actor();
      confirmation.confirm(
          options,
          "Until the pause ends, no node takes over "
              + String.join(", ", elections)
              + named
                  .map(name -> " from " + name + ", and " + name + " does not take over")
                  .orElse("")
              + ", even if the leader is lost.");
      // Read the time after the confirmation, which can take minutes.
      long now = System.currentTimeMillis();
      set(operator, elections, Directive.pause(named, requireLength(now), actor, now));
    }

    private Duration requireLength(long now) {
      if ((length == null) == (until == null)) {
        throw options.usage("A pause needs an end: write --for LENGTH or --until TIME.");
      }
      Duration given = length == null ? untilEnd(now) : ofLength(length);
      if (given.compareTo(Duration.ofMillis(1)) < 0
          || given.compareTo(Directive.LONGEST_PAUSE) > 0) {
        throw options.usage(
            "A pause until "
                + Instant.ofEpochMilli(now).plus(given)
                + ": write an end in the future, at most "
                + Directive.LONGEST_PAUSE.toHours()
                + " h from now.");
      }
      return given;
    }

    private Duration untilEnd(long now) {
      return TimeArgument.parse(String.valueOf(until), ZoneId.systemDefault())
          .map(end -> Duration.between(Instant.ofEpochMilli(now), end))
          .orElseThrow(
              () ->
                  options.usage(
                      "--until " + until + ": write a time such as 2026-01-31T18:00:00Z."));
    }

    private Duration ofLength(String text) {
      return Seconds.parse(text)
          .orElseThrow(
              () ->
                  options.usage(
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
    OperatorSession open() {
      return selection.open(options);
    }

    @Override
    void checkArguments() {
      selection.check(options);
    }

    @Override
    void execute(OperatorSession operator) {
      List<String> elections = selection.names(operator);
      List<ElectionView> views = readable(operator, elections);
      Optional<String> named =
          Optional.ofNullable(node).map(name -> operator.knownOrFutureNode(name, views));
      if (warnIfNeverSeen(operator, named, views) && named.isPresent()) {
        warnIfNeverSeen(operator, Optional.empty(), views);
      }
      clear(operator, elections, Directive.Kind.PAUSE, named);
    }

    @Override
    List<String> alsoEnd(OperatorSession operator, String election, ObjectNode json) {
      Administration store = operator.administration();
      ElectionDetails details = operator.await("read " + election, store.details(election));
      Set<String> cooling = details.coolDowns().keySet();
      if (node == null) {
        cooling.forEach(
            name ->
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
      if (cooling.contains(node)) {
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
      return ended;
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
        throw options.usage("Write either a NODE or --none.");
      }
    }

    @Override
    void execute(OperatorSession operator) {
      ElectionView view = operator.view(operator.known(election));
      if (node == null) {
        warnIfNeverSeen(operator, Optional.empty(), List.of(view));
        Optional<String> preferred =
            view.directives().all().stream()
                .filter(directive -> directive.kind() == Directive.Kind.PREFER)
                .findFirst()
                .flatMap(Directive::node);
        clear(operator, List.of(election), Directive.Kind.PREFER, preferred);
      } else {
        String known = operator.knownNode(node, List.of(view));
        warnIfNeverSeen(operator, Optional.of(known), List.of(view));
        set(
            operator,
            List.of(election),
            Directive.prefer(known, actor(), System.currentTimeMillis()));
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
        throw options.usage("Write either a NUMBER or --reset.");
      }
      try {
        Candidacy.requirePriority(priority == null ? 0 : priority);
      } catch (IllegalArgumentException e) {
        throw options.usage(String.valueOf(e.getMessage()));
      }
    }

    @Override
    void execute(OperatorSession operator) {
      List<String> elections = List.of(operator.known(election));
      List<ElectionView> views = operator.views(elections);
      String known = operator.knownNode(node, views);
      warnIfNeverSeen(operator, Optional.of(known), views);
      if (priority == null) {
        clear(operator, elections, Directive.Kind.PRIORITY, Optional.of(known));
      } else {
        set(
            operator,
            elections,
            Directive.priority(known, priority, actor(), System.currentTimeMillis()));
      }
    }
  }

  /** Makes a node hand over all elections, so that it can be stopped. */
  @Command(
      name = "drain",
      description = {
        "Make a node hand over all elections, so that it can be stopped.",
        "The node does not lead again until 'undrain'. The command waits until the node leads no"
            + " election of the file, or else of the namespace."
      },
      mixinStandardHelpOptions = true)
  public static final class Drain extends DirectiveCommand {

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
            "Also wait this long for the work of each new leader, and exit with 1 unless it becomes"
                + " active. Default: 0, which does not check the work.")
    private int startTimeout;

    @Override
    void checkArguments() {
      WorkStart.Waiter.within(startTimeout).check(options);
    }

    @Override
    void execute(OperatorSession operator) {
      List<ElectionView> views = readable(operator, operator.names());
      List<String> elections = views.stream().map(ElectionView::election).toList();
      String name = operator.knownOrFutureNode(operator.nodeOrOwn(node), views);
      boolean seen = warnIfNeverSeen(operator, Optional.of(name), views);
      Actor actor = actor();
      List<SuccessionPreview> previews = operator.previews(elections);
      previews.forEach(preview -> IdleLeader.after(preview, name).ifPresent(options::warn));
      previews.stream()
          .filter(preview -> preview.isLedBy(name))
          .forEach(preview -> preview.failedWork().ofSuccessors(name).forEach(options::warn));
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
      set(operator, elections, Directive.drain(name, actor, System.currentTimeMillis()));
      try {
        // An idle election may name a dead node for good.
        previews.stream()
            .map(SuccessionPreview::election)
            .filter(election -> election.idle().isEmpty())
            .map(ElectionSnapshot::name)
            .forEach(
                election ->
                    operator.awaitHandover(election, noLongerLeads(operator, election, name)));
      } catch (CommandException e) {
        throw new CommandException(
            ExitCode.NO,
            name
                + " is drained, but the store still records it as a leader. Check whether its"
                + " process runs.");
      }
      List<String> withoutLeader =
          withoutSuccessor.stream()
              .filter(election -> operator.view(election).leader().isEmpty())
              .toList();
      if (!withoutLeader.isEmpty()) {
        throw new CommandException(
            ExitCode.NO,
            name
                + " is drained, and no node leads "
                + String.join(", ", withoutLeader)
                + ". "
                + whyNot(operator, withoutLeader, name)
                + "Start another node, or let it lead again with 'primacy undrain "
                + name
                + " --reason no-successor'.");
      }
      if (startTimeout > 0) {
        previews.forEach(preview -> awaitWork(operator, preview, name));
      }
      if (seen) {
        options.printProgress(name + " leads no election.");
      }
    }

    private void awaitWork(OperatorSession operator, SuccessionPreview preview, String name) {
      ElectionView before = preview.view();
      boolean isRepeated = isRepeated(preview, name);
      if (!preview.isLedBy(name) && !isRepeated) {
        return;
      }
      String remedy =
          " %s is still drained. Let it lead again with 'primacy undrain %s --reason no-successor'."
              .formatted(name, name);
      Optional<String> trouble = isRepeated ? troubleOfLeader(preview) : Optional.empty();
      if (trouble.isPresent()) {
        throw new CommandException(ExitCode.NO, before.election() + ": " + trouble.get() + remedy);
      }
      // The successor of an earlier drain has the present token.
      long afterToken = before.token().orElseThrow().value() - (isRepeated ? 1 : 0);
      Optional<WorkStart> start;
      try {
        start =
            WorkStart.Waiter.within(startTimeout)
                .await(options, operator, before.election(), afterToken, Optional.empty());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandException(ExitCode.NO, "The wait was interrupted." + remedy);
      }
      if (start.isPresent()) {
        String result = before.election() + ": " + start.get().sentence();
        if (start.get().isBad()) {
          throw new CommandException(ExitCode.NO, result + remedy);
        }
        options.printProgress(result);
      }
    }

    /** Whether an earlier drain keeps this node from work that it could do. */
    private static boolean isRepeated(SuccessionPreview preview, String name) {
      return !preview.isLedBy(name)
          && preview.view().directives().isDrained(name)
          && preview.election().idle().isEmpty()
          && preview
              .view()
              .candidate(name)
              .filter(own -> !preview.election().failedToStart(own))
              .isPresent();
    }

    private static Optional<String> troubleOfLeader(SuccessionPreview preview) {
      if (!preview.hasLivingLeader()) {
        return Optional.of("No live node leads.");
      }
      return preview
          .view()
          .leader()
          .flatMap(leader -> preview.view().candidate(leader.node()))
          .filter(
              leader ->
                  preview
                      .election()
                      .failure(leader)
                      .filter(WorkFailure::delaysFailback)
                      .isPresent())
          .flatMap(preview.failedWork()::of);
    }

    /** The elections that this node leads and that no other node could take over. */
    private static List<String> withoutSuccessor(List<SuccessionPreview> previews, String name) {
      return previews.stream()
          .filter(preview -> preview.isLedBy(name))
          .filter(preview -> preview.successorOf(name).isEmpty() || preview.pause(name).isPresent())
          .map(preview -> preview.view().election())
          .toList();
    }

    /**
     * Explains why the other candidates do not lead, since that may change without the operator's
     * help.
     */
    private static String whyNot(OperatorSession operator, List<String> elections, String drained) {
      return operator.previews(elections).stream()
          .flatMap(
              preview ->
                  preview.view().candidates().stream()
                      .filter(candidate -> !candidate.node().equals(drained))
                      .flatMap(candidate -> preview.whyNot(candidate).stream()))
          .distinct()
          .map(sentence -> sentence + " ")
          .collect(Collectors.joining());
    }

    private static CompletableFuture<ElectionView> noLongerLeads(
        OperatorSession operator, String election, String name) {
      CompletableFuture<ElectionView> changed = new CompletableFuture<>();
      operator
          .elections()
          .election(election)
          .observe(
              view -> {
                if (view.leader().filter(leader -> leader.node().equals(name)).isEmpty()) {
                  changed.complete(view);
                }
              });
      return changed;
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
    void execute(OperatorSession operator) {
      List<ElectionView> views = readable(operator, operator.names());
      String known = operator.knownOrFutureNode(operator.nodeOrOwn(node), views);
      warnIfNeverSeen(operator, Optional.of(known), views);
      clear(operator, operator.names(), Directive.Kind.DRAIN, Optional.of(known));
    }
  }
}
