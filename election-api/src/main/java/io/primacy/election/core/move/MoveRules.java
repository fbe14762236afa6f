package io.primacy.election.core.move;

import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.StoreState.Phase;
import io.primacy.election.core.safety.MoveSafety;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The decisions of a move to another store, as pure functions of the states of the two stores. The
 * move keeps nothing else, so any process can continue where another one has stopped.
 *
 * <p>Two numbers in {@link StoreState} keep versions rising across a move. The <em>ceiling</em> is
 * above every version that nodes have used in the old store. The <em>base</em> is added to every
 * version of the new store, and is chosen above the ceiling.
 */
public final class MoveRules {

  /**
   * The distance between the old store's highest version and the base of the new one. This margin
   * covers nodes that were not ready when the move was forced. Ready nodes stay below the ceiling.
   */
  static final long BASE_MARGIN = 1L << 40;

  /** Leaves half of the numbers that JSON represents exactly to the versions of the new store. */
  static final long MAX_BASE = 1L << 52;

  /**
   * How far above a version the ceiling is set. Versions leap in some stores: this covers 16 leader
   * changes in a ZooKeeper ensemble, or 68 new records in MySQL.
   */
  private static final long CEILING_HEADROOM = 1L << 36;

  private MoveRules() {}

  /** How far a move between two stores has come, or why it cannot take place. */
  public enum Stage {
    /** One of the stores does not have its state yet. */
    UNPAIRED,
    /** The new store is reserved, and all records are in the old one. */
    PAIRED,
    /** The point of no return has passed. */
    UNDER_WAY,
    /** All records are in the new store. */
    ARRIVED,
    /** The old store is itself the target of a move, so the two are probably swapped. */
    OLD_STORE_IS_RESERVED,
    /** The elections have left the old store for a third one. */
    WENT_ELSEWHERE,
    /** The new store has or had other elections, or is reserved for them. */
    NEW_STORE_IS_TAKEN,
    /**
     * The new store has received elections, but the old one knows nothing of that move. It may have
     * been restored from an earlier backup, so nobody may lead there.
     */
    CAME_FROM_ELSEWHERE
  }

  public static Stage stage(StoreState old, StoreState next, MoveSafety safety) {
    if (old.phase() == Phase.ARRIVING) {
      return Stage.OLD_STORE_IS_RESERVED;
    }
    if (old.isAbandoned() && !safety.isDestination(old, next)) {
      return Stage.WENT_ELSEWHERE;
    }
    if (!next.exists()) {
      return Stage.UNPAIRED;
    }
    if (!old.exists() || !next.from().equals(old.id())) {
      return next.hasReceivedElections() ? Stage.CAME_FROM_ELSEWHERE : Stage.NEW_STORE_IS_TAKEN;
    }
    if (next.phase() != Phase.ARRIVING) {
      return Stage.ARRIVED;
    }
    return old.isAbandoned() ? Stage.UNDER_WAY : Stage.PAIRED;
  }

  /**
   * Returns the newer of the cached state and a state just read, since responses can arrive out of
   * order. An abandoned store stays abandoned, even if it was restored from a backup.
   */
  public static StoreState latest(StoreState known, StoreState read) {
    boolean undoesAbandonment = known.isAbandoned() && !read.isAbandoned();
    return read.version() > known.version() && !undoesAbandonment ? read : known;
  }

  /** Returns a ceiling that lets nodes see this version, and many after it. */
  public static long ceilingAbove(long version) {
    return version + CEILING_HEADROOM;
  }

  /**
   * Returns the base of the new store; empty if tokens would no longer stay below 2^53. The ceiling
   * counts as a version, because it shows how far the versions have risen since they were read.
   *
   * @param highest the highest version, epoch or incarnation in the old store
   */
  public static OptionalLong base(StoreState old, long highest) {
    long base = Math.max(old.ceiling(), highest) + BASE_MARGIN;
    return base <= MAX_BASE ? OptionalLong.of(base) : OptionalLong.empty();
  }

  /**
   * Returns whether only an operator may recover a store that has lost writes. The lost writes can
   * include steps of a {@code RecordTransfer}, and then a record could be written in two stores. A
   * move that another namespace has completed, or has only prepared, does not hold up this one.
   *
   * @param states the states in the store, by namespace
   * @param namespace the namespace of the process that would recover the store
   */
  public static boolean needsOperatorForRecovery(Map<String, StoreState> states, String namespace) {
    return states.getOrDefault(namespace, StoreState.NONE).phase() != Phase.HOME
        || states.values().stream()
            .anyMatch(state -> blocksOtherNamespaces(state, states.values()));
  }

  /*
   * A reserved namespace (ARRIVING) is guarded if its nodes would detect an automatic recovery.
   * Even then it blocks if its source namespace is in the same store, because the same loss can
   * have erased the source's proof that the move began.
   */
  private static boolean blocksOtherNamespaces(StoreState state, Collection<StoreState> all) {
    return switch (state.phase()) {
      case ARRIVING ->
          !state.isGuarded() || all.stream().anyMatch(other -> other.id().equals(state.from()));
      case LEAVING -> true;
      case HOME, LEFT -> false;
    };
  }

  /**
   * Returns the state without its guard (see {@code Reservation}) if the namespace already has
   * records. Nodes check only before they create a record, which does not protect existing records.
   */
  public static StoreState guardedOnlyIfUnused(
      StoreState state, String namespace, Set<String> paths) {
    String prefix = namespace + "/";
    Set<String> bookkeepingPaths = Set.of(prefix + StoreState.KEY, prefix + RecoveryRecord.KEY);
    return state.withGuard(
        state.isGuarded()
            && paths.stream()
                .filter(path -> path.startsWith(prefix))
                .allMatch(bookkeepingPaths::contains));
  }
}
