package io.primacy.election.internal;

/**
 * The kinds of records, as in {@code NAMESPACE/KIND/NAME}. They are stored, so they never change.
 *
 * <p>Keep this class to compile-time constants: stores use them too, and a store's class loader
 * cannot see this package.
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

  /** For each set of locks, {@link #LOCK_BUCKETS} records of claims and one of turns. */
  public static final String LOCKS = "locks";

  /** The names of the elections, for stores that cannot list their records. */
  public static final String LISTS = "lists";

  /** The state of a move to another store. These records stay where they are. */
  public static final String MOVES = "moves";

  /** What the last recovery of the store leaves for the nodes to know. */
  public static final String RECOVERY = "recovery";

  /** How many records share the keys of one set of locks. */
  public static final int LOCK_BUCKETS = 64;

  private RecordKinds() {}
}
