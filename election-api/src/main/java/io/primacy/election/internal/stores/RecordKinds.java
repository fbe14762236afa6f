package io.primacy.election.internal.stores;

/**
 * The kinds of records, as in {@code NAMESPACE/KIND/NAME}. These values are persisted, so they must
 * never change.
 */
public final class RecordKinds {

  /** One record per election: its leader, its candidates and the operators' directives. */
  public static final String ELECTIONS = "elections";

  /** One record per node name, which the node renews. */
  public static final String SESSIONS = "sessions";

  /** One record per election: the last run of each scheduled job. */
  public static final String JOBS = "jobs";

  /** One record per shard group: which member should own which shard. */
  public static final String PLANS = "plans";

  /**
   * For each set of locks, {@link #LOCK_BUCKETS} records of the claimed keys, and one record with
   * which contending nodes take turns.
   */
  public static final String LOCKS = "locks";

  /** The names of the elections, for stores that cannot list their records. */
  public static final String LISTS = "lists";

  /** The state of a move to another store. These records are not moved themselves. */
  public static final String MOVES = "moves";

  /** Information for the nodes about the last recovery of the store. */
  public static final String RECOVERY = "recovery";

  /** How many records share the keys of one set of locks. */
  public static final int LOCK_BUCKETS = 64;

  private RecordKinds() {}
}
