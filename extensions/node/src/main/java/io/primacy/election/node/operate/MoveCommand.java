package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.StoreMove;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** Moves the elections of a running service to another store. */
@Command(
    name = "move",
    description = {
      "Move the elections to another store, without changing a leader.",
      "First restart all nodes with the new store, and the old one as primacy.election.move-from. Then run"
          + " this command with the same file, or with --url for the new store and --from for the"
          + " old one. If it is interrupted, run it again."
    },
    mixinStandardHelpOptions = true)
public final class MoveCommand implements Callable<Integer> {

  /** The maximum number of elections whose leaders are printed after the move. */
  private static final int LEADERS_SHOWN = 5;

  /**
   * How many renewal intervals to wait for unready nodes. A node reports that it is ready when it
   * renews its session, so a node that has just started needs some time.
   */
  private static final int RENEWALS_TO_GET_READY = 2;

  @Mixin private final CommandOptions options = new CommandOptions();

  @Option(
      names = "--from",
      paramLabel = "URL",
      description = "The old store, in the same form as --url.")
  private @Nullable String from;

  @Option(
      names = "--from-user",
      paramLabel = "NAME",
      description =
          "The user for the old store. Its password comes from PRIMACY_FROM_PASSWORD or a prompt.")
  private @Nullable String fromUser;

  @Option(
      names = "--from-set",
      paramLabel = "SETTING=VALUE",
      description = "A further setting of the old store.")
  private Map<String, String> fromSettings = new LinkedHashMap<>();

  @Option(
      names = "--from-namespace",
      paramLabel = "NAME",
      description = "The namespace in the old store, if it is another one.")
  private @Nullable String fromNamespace;

  @Option(
      names = "--force",
      description =
          "Move even if nodes are not ready: they lose their leaderships. Records that the new store"
              + " already contains stay as they are there.")
  private boolean force;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason. Nodes that still use the old store log it.")
  private String reason = "planned move";

  @Option(
      names = "--by",
      paramLabel = "NAME",
      description = "Your name. Default: user and machine.")
  private @Nullable String by;

  @Option(names = "--yes", description = "Do not ask for a confirmation.")
  private boolean yes;

  @Override
  public Integer call() throws InterruptedException {
    Actor actor = Confirmation.actor(options, by, reason);
    try (NamespaceConnection operator = options.namespaces(bothStores()).openSingle()) {
      StoreMove move = awaitReadyNodes(operator);
      if (move.phase() == StoreMove.Phase.PREPARING && !move.unreadyNodes().isEmpty() && !force) {
        throw new CommandException(ExitCode.NO, "Nothing was moved. " + MoveReport.nextStep(move));
      }
      boolean isMoved = move.phase() == StoreMove.Phase.MOVED;
      operator
          .config()
          .moveFrom()
          .flatMap(MoveCommand::lostServiceWarning)
          .ifPresent(options::warn);
      if (!isMoved && !yes) {
        Confirmation.ask(options, Table.wrapped(describePlan(move), 0));
      } else if (!isMoved) {
        options.printProgress(Table.wrapped(describePlan(move), 0));
      }
      // Run the move even if all records have moved: an interrupted command may not have finished.
      operator.awaitMove(operator.operations().move(actor, force, new Progress(move.records())));
      printResult(operator, isMoved);
      return ExitCode.OK;
    }
  }

  private CommandConfig bothStores() {
    CommandConfig config = options.loadConfig();
    boolean isInFile = config.store().moveFrom().isPresent();
    if (from == null && (fromUser != null || fromNamespace != null || !fromSettings.isEmpty())) {
      throw options.usageError(
          "--from-user, --from-set and --from-namespace belong to --from URL.");
    }
    if (from != null && isInFile) {
      throw options.usageError(
          "The file names the old store as primacy.election.move-from: leave out --from.");
    }
    if (from == null && !isInFile) {
      throw CommandException.refused(
          "Name the old store with --from URL, or as primacy.election.move-from in the file. All nodes need"
              + " primacy.election.move-from before the move.");
    }
    if (from == null) {
      return config;
    }
    CommandConfig old = StoreOptions.oldStore(from, fromUser, fromSettings, System.getenv());
    return config.movingFrom(
        fromNamespace == null
            ? old
            : old.inNamespace(CommandException.requireValid("namespace", fromNamespace)));
  }

  private StoreMove awaitReadyNodes(NamespaceConnection operator) throws InterruptedException {
    long renewalNanos = operator.config().timing().renewEvery().toNanos();
    long deadline = System.nanoTime() + RENEWALS_TO_GET_READY * renewalNanos;
    StoreMove move = operator.pendingMove().orElseThrow();
    while (!force
        && move.phase() == StoreMove.Phase.PREPARING
        && !move.unreadyNodes().isEmpty()
        && System.nanoTime() - deadline < 0) {
      TimeUnit.NANOSECONDS.sleep(renewalNanos / 4);
      move = operator.pendingMove().orElseThrow();
    }
    return move;
  }

  /** Returns a warning if the old store points a Kubernetes Service at the leader. */
  static Optional<String> lostServiceWarning(ElectionsConfig old) {
    // Find the setting by name, because each store has its own class loader.
    return old.provider().settings().stream()
        .filter(setting -> setting.name().equals("endpoint-slice"))
        .findFirst()
        .flatMap(setting -> old.settings().find(setting))
        .map(slice ->
            "The move leaves the EndpointSlice "
                + slice
                + " without an address. Give the clients of its Service another way to reach the leader.");
  }

  private static String describePlan(StoreMove move) {
    String summary =
        Plural.of(move.records(), "record") + " from " + move.from() + " to " + move.to() + ".";
    if (move.phase() == StoreMove.Phase.MOVING) {
      return "This completes the interrupted move of " + summary;
    }
    String ready =
        move.readyNodes().isEmpty()
            ? "No node is running with primacy.election.move-from. "
            : "Ready: " + Texts.abbreviatedList(move.readyNodes()) + ". ";
    String unready =
        move.unreadyNodes().isEmpty()
            ? ""
            : "Not ready, and will stop leading: "
                + Texts.abbreviatedList(move.unreadyNodes())
                + ". ";
    return ready
        + unready
        + "This moves "
        + summary
        + " Afterwards, the old configuration no longer works.";
  }

  private void printResult(NamespaceConnection operator, boolean wasMovedBefore) {
    StoreMove move = operator.pendingMove().orElseThrow();
    List<String> names = operator.catalog().electionNames().stream().limit(LEADERS_SHOWN).toList();
    StringBuilder text =
        new StringBuilder(wasMovedBefore ? "The move was already complete." : "Moved.");
    ObjectNode object = Json.object().put("what", "move").put("done", !wasMovedBefore);
    for (ElectionView view : operator.views(names, damaged -> {})) {
      view.leader()
          .ifPresent(leader ->
              text.append(
                  " %s is led by %s, token %s."
                      .formatted(
                          view.election(),
                          leader.node(),
                          view.token().map(FencingToken::value).orElse(0L))));
    }
    object.set("move", MoveReport.json(move));
    options.print(
        Table.wrapped(text.toString(), 0)
            + System.lineSeparator()
            + Table.wrapped(MoveReport.nextStep(move), 0),
        object);
  }

  /** Prints a line after each tenth of the records. Progress reports can arrive out of order. */
  private final class Progress implements IntConsumer {

    private static final int MIN_STEP = 100;

    private final int total;
    private int printed; // Guarded by this.

    Progress(int total) {
      this.total = total;
    }

    @Override
    public synchronized void accept(int moved) {
      boolean isLast = moved == total && printed < total;
      if (isLast || moved >= printed + Math.max(MIN_STEP, total / 10)) {
        printed = moved;
        options.printProgress(
            moved
                + " of "
                + Plural.of(Math.max(moved, total), "record has", "records have")
                + " moved.");
      }
    }
  }
}
