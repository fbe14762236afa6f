package io.primacy.election.node.operate;

import io.primacy.election.Actor;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.operate.CommandOptions.Confirmation;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Recovers a store that may have lost writes, when the nodes cannot verify by themselves that this
 * is safe.
 */
@Command(
    name = "accept",
    description = {
      "Let elections continue after a failover, a restore or a copy of the store.",
      "First make sure that the previous server is stopped or read-only: otherwise two nodes may"
          + " lead. Only a copy for staging or tests may run beside its original."
          + " The command waits for the longest lease, raises all tokens, and deletes nothing."
    },
    mixinStandardHelpOptions = true)
public final class AcceptCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();
  @Mixin private final Confirmation confirmation = new Confirmation();

  @Option(
      names = "--force",
      description =
          "Recover even if the store shows no sign of lost writes, as after a restore while no node"
              + " ran, or a rollback to a former primary. All leaderships end.")
  private boolean force;

  @Override
  public Integer call() {
    Actor actor = confirmation.actor(options);
    try (NamespaceConnection operator = options.openForRecovery()) {
      Optional<String> state =
          operator.await(
              "show whether it needs a recovery",
              operator.withRetries(() -> operator.operations().pendingRecovery()));
      if (state.isEmpty() && !force) {
        options.print(
            "The store shows no sign of lost writes, so nothing was changed. This command"
                + " cannot see a restore in place, or a rollback to a former primary. After those, or if a node's log"
                + " still asks for a recovery, add --force before you start or restart any node.",
            Json.object().put("what", "accept").put("done", false));
        return ExitCode.OK;
      }
      confirmation.confirm(
          options,
          state.orElse("The store shows no sign of lost writes. All leaderships will end.")
              + System.lineSeparator()
              + "If the previous server still accepts writes from a node of this service, two nodes may lead.");
      options.printProgress("Waiting until the longest lease has run out ...");
      operator.awaitRecovery(operator.operations().accept(actor, force));
      options.print(
          "The store is recovered. Elections continue, with raised tokens.",
          Json.object().put("what", "accept").put("done", true));
      return ExitCode.OK;
    }
  }
}
