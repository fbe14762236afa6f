package io.primacy.election.node.operate;

import io.primacy.election.LockSetView;
import io.primacy.election.NodeView;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/**
 * Shows the holders and waiters of a set of locks, or lists the sets. Here, a <em>claim</em> is a
 * node's request for a key.
 */
@Command(
    name = "locks",
    description = {
      "Show who holds the keys of a set of locks, and who waits for them.",
      "For each claim: the node, the owner, the token, the time since the request, and whether the"
          + " node's session is still alive."
    },
    mixinStandardHelpOptions = true)
public final class LocksCommand implements Callable<Integer> {

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "SET",
      description = "The set of locks. Default: list the names of all sets.")
  private @Nullable String set;

  @Override
  public Integer call() {
    try (NamespaceConnection operator = options.openWithLocks()) {
      if (set == null) {
        listSets(operator);
      } else {
        LockSetView stored = LockSets.read(operator, set);
        // Reread the sessions, because a single read may not show whether a node still renews.
        Map<String, NodeView> sessions =
            operator.snapshots().sessions(stored.sessions().keySet(), NamespaceConnection::rethrow);
        LockReport report =
            new LockReport(
                operator.config().namespace(),
                new LockSetView(set, stored.keys(), sessions),
                Clock.systemUTC().millis());
        options.print(() -> report.text(options.ansi()), report::json);
      }
      return ExitCode.OK;
    }
  }

  private void listSets(NamespaceConnection operator) {
    String namespace = operator.config().namespace();
    List<String> sets =
        operator
            .catalog()
            .lockSets()
            .orElseThrow(() ->
                CommandException.refused(
                    "The store ("
                        + operator.config().provider().name()
                        + ") did not list its records. Name a SET."));
    ObjectNode json = Json.object().put("namespace", namespace);
    sets.forEach(json.putArray("sets")::add);
    options.print(
        sets.isEmpty()
            ? "No lock has been requested in namespace '" + namespace + "'."
            : String.join(System.lineSeparator(), sets),
        json);
  }
}
