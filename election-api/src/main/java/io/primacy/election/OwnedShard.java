package io.primacy.election;

/** A shard that this node owns: the leadership of the shard's own election. */
public interface OwnedShard extends Leadership {

  /** The name of the shard within its group; {@link #election} is its name in the store. */
  String shard();

  /** The locks for work within this shard. */
  ShardLocks locks();
}
