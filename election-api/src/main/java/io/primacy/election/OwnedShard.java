package io.primacy.election;

/** A shard that this node owns: the leadership of the shard's own election. */
public interface OwnedShard extends Leadership {

  /** Returns the name of the shard within its group; {@link #election} is its name in the store. */
  String shard();

  /** Returns the locks for work within this shard. */
  ShardLocks locks();

  /**
   * Reports that the work of this ownership has died, for example because its thread caught an
   * exception. This has the same effect as an exception from {@link ShardWorker#granted}: {@link
   * ShardWorker#revoked} follows, and the standby takes over. If there is none, this node starts
   * the shard again after a delay.
   *
   * <p>Only the first call counts. Once the ownership is {@linkplain #ending ending}, the cause is
   * only logged, because a stop often makes work throw. But past the drain limit, the next owner
   * stops waiting for {@code revoked}, unless the cause is an interrupt, a closed connection, a
   * cancelled or rejected task, or a {@link NotLeadingException}. A late call cannot affect a later
   * ownership. Any thread may call this, and it does not wait for {@code revoked}.
   *
   * @param cause the failure, which is logged; operators also see the first line of its message and
   *     of its root cause's message
   * @throws UnsupportedOperationException from an implementation outside Primacy, such as a test
   *     double, that does not override this method
   */
  void fail(Throwable cause);
}
