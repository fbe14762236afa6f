package io.primacy.election.core.node;

import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks exclusion and tokens at each grant, and plays the database with its fence. */
final class LockChecker {

  static final String TWO_HOLDERS = "two holders";
  static final String TOKEN = "a token did not rise";
  static final String LATE_COMMIT = "a commit after the next holder had begun";
  static final String NO_PROGRESS = "no lock although nothing fails";
  static final String NEEDLESS_LOSS = "a lock was lost or refused although nothing fails";
  static final String ORPHAN = "a claim remained that nobody wants";
  static final String GENERATION = "a generation that a later session can get again";

  /** False while an operator deletes buckets: only the uniqueness of tokens is promised then. */
  boolean promisesExclusion = true;

  long grants;
  long refusedCommits;
  private Optional<String> violation = Optional.empty();
  private final Map<String, List<HeldLock>> holders = new HashMap<>(); // By key, as the next two.
  private final Map<String, Long> lastToken = new HashMap<>();
  private final Map<String, Long> lastBegun = new HashMap<>();
  private final Set<String> usedTokens = new HashSet<>();
  private final Map<String, Long> shutOut = new HashMap<>(); // By node.
  private long floor;

  Optional<String> violation() {
    return violation;
  }

  void require(boolean condition, String otherwise) {
    if (!condition && violation.isEmpty()) {
      violation = Optional.of(otherwise);
    }
  }

  void granted(HeldLock lock) {
    grants++;
    for (String key : lock.keys()) {
      long token = lock.token(key).value();
      require(usedTokens.add(token + " " + key), TOKEN);
      List<HeldLock> others = holders.computeIfAbsent(key, first -> new ArrayList<>());
      others.removeIf(other -> !other.isHeld());
      // A paused process can learn of a lock long after it has lost it.
      if (lock.isHeld() && promisesExclusion) {
        require(others.isEmpty(), TWO_HOLDERS);
        require(lastToken.merge(key, token, Math::max) == token, TOKEN);
      }
      others.add(lock);
    }
  }

  /** Enters the fence as {@code LockFence} does, and begins a transaction if that is allowed. */
  void begin(HeldLock lock) {
    LockHolder holder = lock.holder();
    floor = Math.max(floor, holder.floor());
    holder.lost().forEach((node, generation) -> shutOut.merge(node, generation, Math::max));
    shutOut.merge(holder.node(), holder.generation() - 1, Math::max);
    if (accepts(holder)) {
      lock.keys().forEach(key -> lastBegun.merge(key, lock.token(key).value(), Math::max));
    }
  }

  /** Returns whether the fence lets the transaction commit. */
  boolean commit(HeldLock lock) {
    if (!accepts(lock.holder())) {
      refusedCommits++;
      return false;
    }
    for (String key : lock.keys()) {
      require(!promisesExclusion || lastBegun.get(key) == lock.token(key).value(), LATE_COMMIT);
    }
    return true;
  }

  private boolean accepts(LockHolder holder) {
    return holder.generation() > Math.max(floor, shutOut.get(holder.node()));
  }
}
