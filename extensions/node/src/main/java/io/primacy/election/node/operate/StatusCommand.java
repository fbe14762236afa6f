package io.primacy.election.node.operate;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.service.internal.ClusterSnapshot;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the elections of one namespace, or of all. */
@Command(
    name = "status",
    description = {
      "Show the leader and the candidates of each election.",
      "With only a URL, shows all namespaces of the store.",
      "Also shows whether the work is active, and jobs, shards, voters, directives and the last changes"
          + " of leader. Exits with 1 if an election that needs a leader has none, a shard has no"
          + " owner, or a record cannot be read."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {

  /** Reading a namespace with a dead node takes half a lease, so several are read in parallel. */
  private static final int READERS = 4;

  @Mixin private final CommandOptions options;

  @Parameters(paramLabel = "ELECTION", description = "Show only these elections.")
  private List<String> elections = List.of();

  public StatusCommand() {
    this(new CommandOptions());
  }

  private StatusCommand(CommandOptions options) {
    this.options = options;
  }

  /** Creates the command {@code status --config FILE}. */
  public static StatusCommand of(Path config, PrintWriter out) {
    return new StatusCommand(new CommandOptions(config, out));
  }

  @Override
  public Integer call() {
    Namespaces namespaces = options.namespacesForDiagnosis();
    Map<String, List<String>> wanted = selectElections(namespaces);
    ExecutorService pool = NodeThreads.pool("status", READERS);
    Executor readers = wanted.size() == 1 ? Runnable::run : pool;
    List<CompletableFuture<StatusReport>> reports = new ArrayList<>();
    wanted.forEach((namespace, names) ->
        reports.add(
            CompletableFuture.supplyAsync(() -> read(namespaces, namespace, names), readers)));
    pool.shutdown(); // The submitted reads still run.
    int code = ExitCode.OK;
    int shown = 0;
    List<String> names = List.copyOf(wanted.keySet());
    for (int i = 0; i < reports.size(); i++) {
      options.setNamespaceForSuggestions(names.get(i), namespaces);
      StatusReport report;
      try {
        report = await(reports.get(i));
      } catch (CommandException e) {
        // A namespace that has moved to another store fails permanently. Skip it, so that it does
        // not hide the other namespaces, unless there is nothing else to show.
        boolean nothingElseToShow = shown == 0 && i == reports.size() - 1;
        if (nothingElseToShow || !namespaces.tookPartInMove(names.get(i))) {
          throw e;
        }
        options.warn("Namespace " + names.get(i) + " is not shown. " + e.getMessage());
        continue;
      }
      String separator = shown++ == 0 ? "" : System.lineSeparator();
      options.print(
          () -> separator + report.text(options.ansi()).stripTrailing(),
          () -> namespaces.config().isAnonymous() ? report.json().putNull("node") : report.json());
      code = Math.max(code, report.exitCode());
    }
    return code;
  }

  /** Returns the elections to show in each namespace. An empty list means all. */
  private Map<String, List<String>> selectElections(Namespaces namespaces) {
    List<String> names = namespaces.namesToShow();
    List<String> requested = elections.stream().distinct().toList();
    Map<String, List<String>> wanted = new LinkedHashMap<>();
    if (requested.isEmpty() || names.size() == 1) {
      names.forEach(namespace -> wanted.put(namespace, requested));
      return wanted;
    }
    StoreContents store = namespaces.contents().orElseThrow();
    Set<String> suggestions = new TreeSet<>();
    for (String namespace : names) {
      suggestions.addAll(store.obviousElections(namespace));
      List<String> stored = store.electionsAndShards(namespace);
      wanted.put(namespace, requested.stream().filter(stored::contains).toList());
    }
    for (String election : requested) {
      CommandException.requireValid("election", election);
      if (wanted.values().stream().noneMatch(found -> found.contains(election))) {
        throw CommandException.refused(
            "Election '"
                + election
                + "' has never been seen in this store."
                + Texts.suggestion(election, suggestions));
      }
    }
    wanted.values().removeIf(List::isEmpty);
    return wanted;
  }

  private StatusReport read(Namespaces namespaces, String namespace, List<String> wanted) {
    try (NamespaceConnection operator = namespaces.open(namespace)) {
      // Having no elections is an error, except with a voter's configuration file, which is also
      // used to check just the store.
      if (wanted.isEmpty()
          && !operator.commandConfig().mayBeWitness()
          && operator.catalog().electionNames().isEmpty()) {
        throw new CommandException(ExitCode.NO, operator.catalog().noElectionsMessage());
      }
      ClusterSnapshot snapshot = snapshot(operator, wanted);
      if (wanted.isEmpty()) {
        // Problems of shard groups that the configuration file omits are only warnings, because
        // scripts rely on the output and the exit code covering just the listed elections.
        new UnlistedGroups(operator).problems(snapshot).forEach(options::warn);
      }
      VoterReport voters = VoterReport.readIfPossible(operator);
      return new StatusReport(
          operator.config(),
          snapshot.withVoters(voters.groups()),
          MoveReport.read(operator, () -> voters),
          operator.commandConfig().mayBeWitness() && !operator.isWitness());
    }
  }

  private static ClusterSnapshot snapshot(NamespaceConnection operator, List<String> wanted) {
    try {
      return wanted.isEmpty()
          ? operator.snapshot()
          : operator
              .snapshots()
              .readWithShardsAndJobs(
                  wanted.stream().map(operator.catalog()::requireElection).toList(), wanted);
    } catch (CommandException e) {
      throw VoterReport.withLostVoters(e, () -> VoterReport.readIfPossible(operator));
    }
  }

  private static StatusReport await(CompletableFuture<StatusReport> report) {
    try {
      return report.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
