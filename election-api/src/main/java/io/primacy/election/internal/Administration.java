package io.primacy.election.internal;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.JobRun;
import io.primacy.election.Operations;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The {@link Operations} that only Primacy's own commands and pages use. */
public interface Administration extends Operations {

  static Administration of(Elections elections) {
    return (Administration) elections.operations();
  }

  /** Also works through wrappers that delegate. Empty for an application's test double. */
  static Optional<Administration> find(Elections elections) {
    try {
      return elections.operations() instanceof Administration ours
          ? Optional.of(ours)
          : Optional.empty();
    } catch (UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  /** The writer that all parts of the node share. A test double gets a new one. */
  static LogWriter logOf(Elections elections) {
    return find(elections).map(Administration::log).orElseGet(LogWriter::new);
  }

  LogWriter log();

  CompletionStage<ElectionDetails> details(String election);

  /** This node's own part in an election. */
  ManagedElection managed(String election);

  /** Reads the plan of a shard group. It has no shards if the election is not a group. */
  CompletionStage<ShardPlan> plan(String group);

  /** Reads the last run of each scheduled job, by name. */
  CompletionStage<Map<String, JobRun>> jobs(String election);

  /**
   * Marks an election as unused until a candidate joins. Its token and its jobs stay.
   *
   * @param seen the election whose candidates the caller found dead; fails if another has joined
   */
  CompletionStage<ElectionView> retire(ElectionView seen, Actor by);

  /** Asks a node to end its present cool-down, and to forget that its work has failed. */
  CompletionStage<ElectionView> endCoolDown(String election, String node, Actor by);
}
