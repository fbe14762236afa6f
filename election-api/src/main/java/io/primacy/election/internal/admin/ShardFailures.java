package io.primacy.election.internal.admin;

/** Lets the metrics read the failures of Primacy's own {@link io.primacy.election.Shards}. */
public interface ShardFailures {

  /** Returns how many times this node has lost a shard because the shard's work failed. */
  long failures();
}
