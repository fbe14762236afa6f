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
 */
public final class MoveRules {

  /**
   * The distance between the old store's highest version and the base of the new one. It is for
   * nodes that were not ready when the move was forced: the others stay below the ceiling.
   */
  static final long GAP = 1L << 40;

  /** Leaves half of the numbers that JSON represents exactly to the versions of the new store. */
  static final long HIGHEST_BASE = 1L << 52;

  /** Lets the ceiling last for 16 leaders of a ZooKeeper ensemble, or 68 new records in MySQL. */
  private static final long HEADROOM = 1L << 36;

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
   * What a process knows after it has read a state. Answers can overtake each other, and a store
   * that was restored from a backup must not make a process return to it.
   */
  public static StoreState latest(StoreState known, StoreState read) {
    boolean returns = known.isAbandoned() && !read.isAbandoned();
    return read.version() > known.version() && !returns ? read : known;
  }

  /** The ceiling that lets nodes see this version, and many after it. */
  public static long ceilingAbove(long version) {
    return version + HEADROOM;
  }

  /**
   * The base of the new store; empty if tokens would no longer stay below 2^53. The ceiling counts
   * as a version, because it shows how far the versions have risen since they were read.
   *
   * @param highest the highest version, epoch or incarnation in the old store
   */
  public static OptionalLong base(StoreState old, long highest) {
    long base = Math.max(old.ceiling(), highest) + GAP;
    return base <= HIGHEST_BASE ? OptionalLong.of(base) : OptionalLong.empty();
  }

  /**
   * Whether only an operator may recover a store that has lost writes. They can include forwarding
   * marks or copies, and then a record could be written in two stores. A move that another
   * namespace has completed, or has only prepared, does not hold up this one.
   *
   * @param states of the store, by namespace
   * @param namespace of the process that would recover the store
   */
  public static boolean needsOperatorForRecovery(Map<String, StoreState> states, String namespace) {
    return states.getOrDefault(namespace, StoreState.NONE).phase() != Phase.HOME
        || states.values().stream()
            .anyMatch(state -> blocksOtherNamespaces(state, states.values()));
  }

  /* Within one store, the same loss can also erase the old namespace's proof that the move began. */
  private static boolean blocksOtherNamespaces(StoreState state, Collection<StoreState> all) {
    return switch (state.phase()) {
      case ARRIVING ->
          !state.isGuarded() || all.stream().anyMatch(other -> other.id().equals(state.from()));
      case LEAVING -> true;
      case HOME, LEFT -> false;
    };
  }

  /** Nodes guard only the creation of records, which is enough while the namespace has none. */
  public static StoreState guardedOnlyIfUnused(
      StoreState state, String namespace, Set<String> paths) {
    String prefix = namespace + "/";
    Set<String> own = Set.of(prefix + StoreState.KEY, prefix + RecoveryRecord.KEY);
    return state.withGuard(
        state.isGuarded()
            && paths.stream().filter(path -> path.startsWith(prefix)).allMatch(own::contains));
  }
}
