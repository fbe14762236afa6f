package io.primacy.election.core.shards;

import io.primacy.election.Contender;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** What a shard group needs from its node. */
interface GroupContext {

  /** Messages about a group use this logger, whichever class writes them. */
  String LOGGER_NAME = "io.primacy.election.shards.LocalShards";

  /** Returns the name of this node. */
  String node();

  Timing timing();

  /**
   * Returns the election whose candidates are the members of a group. While this node is one of
   * them, it watches the sessions of the others, so it knows which of them can take over a shard.
   */
  LeaderElection members(String group);

  /**
   * Returns the election of a shard, in which this contender will campaign. This node follows its
   * record until {@link #releaseShard}.
   */
  LeaderElection followShard(String election, Contender contender, WorkReports reports);

  /**
   * Stops following a shard's election, unless the application uses that election itself. Called
   * when this node is neither the shard's owner nor its standby.
   */
  void releaseShard(String election);

  /** See {@link io.primacy.election.OwnedShard#fail}. Any thread may call this. */
  void failShard(Leadership owned, Throwable cause);

  /** Records that this node has left a group, so that it can join it again. */
  void markLeft(String group);

  TimeSource time();

  /**
   * Returns the executor that runs the tasks of the group one at a time, on threads for user code.
   * Long calculations therefore do not delay session renewals.
   */
  Executor serial();

  /**
   * Returns a separate serial executor for listeners, so that a blocked listener delays only other
   * listeners.
   */
  Executor listeners();

  /** Runs a task on {@link #serial} after a delay. */
  Registration schedule(Duration delay, Runnable task);

  /**
   * Leaves a group, and blocks until this node has left, unless called from a callback. If the
   * voters of an embedded store are gone, blocks only until the shards have stopped.
   */
  void leaveAndWait(LocalShards group);

  /** Starts to follow the record of a group's plan. Calls the listener on {@link #serial}. */
  PlanRecord followPlan(String group, PlanListener listener);

  /** Receives the record of the plan after each read and each write. */
  @FunctionalInterface
  interface PlanListener {

    /** Receives the current record. The version is 0 if there is no record. */
    void found(long version, Optional<byte[]> content);
  }

  /** A handle on the record that stores a group's {@link Plan}. */
  interface PlanRecord {

    /**
     * Writes the record if it still has the expected version. The listener is called whatever the
     * outcome is. Has no effect while another write is pending.
     */
    void write(long expectedVersion, byte[] content);

    void close();
  }
}
