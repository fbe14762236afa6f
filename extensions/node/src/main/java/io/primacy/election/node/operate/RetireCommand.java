package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import io.primacy.election.service.internal.ElectionSnapshot;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Marks an election as no longer used. Deleting its record instead would lose its token. */
@Command(
    name = "retire",
    description = {
      "Mark an election as no longer used.",
      "It then needs no leader, unless a command or its file names it. Its token and the records of"
          + " its jobs stay, and it is in use again as soon as a candidate joins. Exits with 1 if"
          + " a candidate is alive."
    },
    mixinStandardHelpOptions = true)
public final class RetireCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();
  @Mixin private final Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Override
  public Integer call() {
    try (NamespaceConnection operator = options.open()) {
      Actor actor = confirmation.actor(options);
      // Do not require the configuration file to list the election, because an unused one has
      // usually been removed from it.
      ElectionSnapshot found =
          operator.preview(CommandException.requireValid("election", election)).election();
      if (!found.view().exists()) {
        throw CommandException.refused(
            "Election '"
                + election
                + "' has never been seen in this namespace."
                + Texts.suggestion(election, operator.catalog().storedElections()));
      }
      Set<String> alive = new TreeSet<>(found.livingCandidates());
      found
          .view()
          .leader()
          .filter(_ -> found.isLed())
          .ifPresent(leader -> alive.add(leader.node()));
      if (!alive.isEmpty()) {
        throw new CommandException(
            ExitCode.NO,
            election
                + " was not retired, because it has live candidates: "
                + Texts.abbreviatedList(alive)
                + ". Stop them, and let their leases expire.");
      }
      operator.awaitChange(
          "change " + election, operator.administration().retire(found.view(), actor));
      options.print(
          election + " is retired until a candidate joins it.",
          Json.successResult(election, "retire"));
      if (operator.commandConfig().elections().contains(election)) {
        options.warn(
            "The file still lists " + election + ", so commands with this file expect a leader.");
      }
      return ExitCode.OK;
    }
  }
}
