package io.primacy.election.node.operate;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.Operations;
import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.text.VoterTexts;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.spi.ElectionBackend;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The state of the stores' voters, for {@code status}, {@code doctor} and {@code stop-check}. */
record VoterReport(List<VoterGroup> groups) {

  static final VoterReport NONE = new VoterReport(List.of());

  private static final int ATTEMPTS = 3;
  private static final Executor RETRY_EXECUTOR =
      CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS, Runnable::run);

  /**
   * Reads the voters. Retries before it reports a problem, because a command's first connections
   * are slow.
   *
   * @throws CommandException if the store cannot be asked
   */
  static VoterReport read(NamespaceConnection operator) {
    String action = "report its voters";
    Operations store = operator.operations();
    List<VoterGroup> groups = operator.await(action, store.voters());
    for (int i = 1; i < ATTEMPTS && !groups.stream().allMatch(VoterReport::isHealthy); i++) {
      groups =
          operator.await(
              action,
              CompletableFuture.runAsync(() -> {}, RETRY_EXECUTOR)
                  .thenCompose(now -> store.voters()));
    }
    return new VoterReport(groups);
  }

  /** Like {@link #read}, but reports the voters as unknown instead of failing the command. */
  static VoterReport readIfPossible(NamespaceConnection operator) {
    try {
      return read(operator);
    } catch (CommandException _) {
      return new VoterReport(
          List.of(
              new VoterGroup(operator.config().provider().name(), /* inUse= */ true, List.of())));
    }
  }

  static boolean isHealthy(VoterGroup group) {
    return group.isKnown() && group.unavailable() == 0;
  }

  /** Returns the label for this group in a command's output. */
  String subject(VoterGroup group) {
    return groups.size() == 1 && group.inUse() ? "voters" : "voters of " + group.store();
  }

  /**
   * Reads the voters over a new connection, without a {@link NamespaceConnection}. This also works
   * for a store that runs on separate servers.
   */
  static VoterReport probe(ElectionsConfig store) {
    if (store.provider().servers(store.settings()).isEmpty()) {
      return NONE;
    }
    try (ElectionBackend backend = StoreProbe.open(store)) {
      return probe(backend, store);
    }
  }

  static VoterReport probe(ElectionBackend backend, ElectionsConfig store) {
    try {
      return new VoterReport(
          List.of(
              new VoterGroup(
                  store.provider().name(), /* inUse= */ true, StoreProbe.voters(backend, store))));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return NONE;
    }
  }

  /** Adds the lost voters to the error of a store that does not answer. */
  static CommandException withLostVoters(CommandException error, Supplier<VoterReport> voters) {
    return error.exitCode() == ExitCode.UNAVAILABLE
        ? new CommandException(
            error.exitCode(), error.getMessage() + voters.get().describeLostVoters())
        : error;
  }

  /**
   * Describes the unavailable voters. Skips a group in which no voter responds, because the error
   * already says that.
   */
  private String describeLostVoters() {
    return groups.stream()
        .filter(group -> group.inUse() && group.unavailable() > 0)
        .filter(group -> group.count(State.UNREACHABLE) < group.voters().size())
        .map(group ->
            System.lineSeparator() + subject(group) + ": " + VoterTexts.summary(group) + ".")
        .collect(Collectors.joining());
  }

  /**
   * Resolves the name of a voter, or of its node, to the node's name. Returns empty if no voter
   * matches.
   */
  Optional<String> nodeOf(String name) {
    List<VoterStatus> all = groups.stream().flatMap(group -> group.voters().stream()).toList();
    return all.stream()
        .flatMap(voter -> voter.node().filter(name::equals).stream())
        .findFirst()
        .or(() ->
            all.stream()
                .filter(voter -> voter.name().equals(name))
                .map(voter -> voter.node().orElse(name))
                .findFirst());
  }
}
