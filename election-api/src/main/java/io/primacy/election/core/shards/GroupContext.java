package io.primacy.election.core.shards;

import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** What a shard group needs from its node. */
interface GroupContext {

  /** Messages about a group use this logger, whichever class writes them. */
  String LOGGER_NAME = "io.primacy.election.shards.LocalShards";

  /** The name of this node. */
  String node();

  Timing timing();

  /**
   * The election whose candidates are the members of a group. While this node is one of them, it
   * watches the sessions of the others, so it knows which of them can take over a shard.
   */
  LeaderElection members(String group);

  /** The election of a shard. This node follows its record until {@link #releaseShard}. */
  LeaderElection followShard(String election);

  /**
   * This node neither owns the shard of this election nor is its standby. Its record is followed
   * only if the application uses the election itself.
   */
  void releaseShard(String election);

  /** See {@link io.primacy.election.OwnedShard#fail}. Any thread may call this. */
  void failShard(Leadership owned, Throwable cause);

  /** This node has left a group, and can join it again. */
  void hasLeft(String group);

  TimeSource time();

  /**
   * Runs the tasks of the group one at a time, on threads for user code. Long calculations
   * therefore do not delay session renewals.
   */
  Executor serial();

  /**
   * Like {@link #serial}, but for listeners, so that a blocked listener delays only other
   * listeners.
   */
  Executor listeners();

  /** Runs a task on {@link #serial} after a delay. */
  Registration schedule(Duration delay, Runnable task);

  /**
   * Leaves a group, and waits for that unless a callback calls this. If the embedded voters are
   * gone, it waits only until the shards have stopped.
   */
  void leaveAndWait(LocalShards group);

  /** The record of the plan. Calls the listener on {@link #serial}. */
  PlanRecord follow(String group, PlanListener listener);

  /** Receives the record of the plan after each read and each write. */
  @FunctionalInterface
  interface PlanListener {

    /** The version is 0 if there is no record. */
    void found(long version, Optional<byte[]> content);
  }

  /** The record of the plan. */
  interface PlanRecord {

    /**
     * Writes the record if it still has the expected version. The listener is called whatever the
     * outcome is. Has no effect while another write is pending.
     */
    void write(long expectedVersion, byte[] content);

    void close();
  }
}
