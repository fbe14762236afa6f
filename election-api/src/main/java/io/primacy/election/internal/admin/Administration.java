package io.primacy.election.internal.admin;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView;
import io.primacy.election.JobRun;
import io.primacy.election.Operations;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.Registration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** The {@link Operations} that only Primacy's own commands and pages use. */
public interface Administration extends Operations {

  LogWriter log();

  RecoveryControl recoveryControl();

  /**
   * Returns the node's open backends, so that a command need not connect and log in again. The
   * caller must not close them.
   */
  RawBackends rawBackends();

  /** Returns the check that each campaign of this node must pass. */
  UnappliedSettings unappliedSettings();

  /**
   * Returns why this node does not campaign although it wants to: a copy of its application with
   * another schema leads. Does not block.
   */
  Optional<String> campaignObstacle();

  /** Runs an observer on a callback thread each time the node has taken a free name. */
  Registration observeName(Runnable observer);

  CompletionStage<ElectionDetails> details(String election);

  /** Returns the internal controls for this node's candidacy in an election. */
  ManagedElection managed(String election);

  /**
   * Sets a function that modifies this node's candidacy in all current and future shard groups, as
   * {@link ManagedElection#adjust} does for one election.
   */
  void adjustShardGroups(UnaryOperator<Candidacy> adjustment);

  /** Does for all shards what {@link ManagedElection#reportHealth} does for one election. */
  void reportShardHealth(boolean healthy);

  /** Returns in how many elections and shards the next leader waits for this node's late work. */
  long heldUpHandovers();

  /** Reads the plan of a shard group. The plan has no shards if the election is not a group. */
  CompletionStage<ShardPlan> plan(String group);

  /** Reads the last run of each scheduled job, by name. */
  CompletionStage<Map<String, JobRun>> jobs(String election);

  /**
   * Marks an election as unused until a candidate joins. Its token and its jobs stay.
   *
   * @param seen the view in which the caller found all candidates dead. The call fails if another
   *     candidate has joined since
   */
  CompletionStage<ElectionView> retire(ElectionView seen, Actor by);

  /**
   * Asks a node to end its {@linkplain ElectionDetails.CoolDown cool-down}, during which it
   * declines to lead, and to forget that its work has failed.
   */
  CompletionStage<ElectionView> endCoolDown(String election, String node, Actor by);
}
