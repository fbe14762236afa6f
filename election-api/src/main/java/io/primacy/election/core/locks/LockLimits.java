package io.primacy.election.core.locks;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Locks;
import io.primacy.election.Names;
import io.primacy.election.core.locks.LockRules.ClaimRequest;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.Line;
import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.text.Excerpt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Validates the arguments of a lock request, on the caller's thread. Each key is stored as a
 * <em>claim</em> in a <em>bucket</em>, a {@link LockRecord} of limited size.
 */
final class LockLimits {

  private static final int MAX_NODE_NAME_LENGTH = 120;
  private static final int MAX_SET_NAME_LENGTH = 120 - TurnRecord.SUFFIX.length();

  /** Up to this many keys always fit into an empty bucket, so their size is not checked. */
  private static final int MAX_UNCHECKED_KEYS = 4;

  /** The holder with the longest encoding, for computing the worst-case size of a claim. */
  private static final Holder LARGEST_HOLDER =
      new Holder("n".repeat(MAX_NODE_NAME_LENGTH), Line.MAX_COUNT - 1, Line.MAX_MILLIS);

  private LockLimits() {}

  static void requireValidName(String name) {
    Names.requireValid("set of locks", requireNonNull(name, "name"));
    if (name.length() > MAX_SET_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "'%s' cannot name a set of locks: it has %d characters, and the limit is %d."
              .formatted(name, name.length(), MAX_SET_NAME_LENGTH));
    }
  }

  static void requireValidKey(String key) {
    requireShort("key", key, "Use a shorter id, or a hash of it.");
  }

  private static void requireShort(String argumentName, String text, String remedy) {
    if (requireNonNull(text, argumentName).length() > Locks.LONGEST_TEXT) {
      throw new IllegalArgumentException(
          "The %s '%s' is too long for a lock: the limit is %d characters. %s"
              .formatted(argumentName, Excerpt.of(text), Locks.LONGEST_TEXT, remedy));
    }
  }

  static long waitNanos(Duration wait) {
    if (requireNonNull(wait, "wait").isNegative()) {
      throw new IllegalArgumentException(
          "The wait for a lock is " + wait + ": pass zero or a positive duration.");
    }
    return Durations.capped(wait).toNanos();
  }

  /** Validates the keys and the owner, and groups the keys by bucket number. */
  static Map<Integer, List<String>> keysByBucket(Set<String> keys, String owner) {
    List<String> all = new ArrayList<>(requireNonNull(keys, "keys"));
    if (all.isEmpty() || all.size() > Locks.MOST_KEYS) {
      throw new IllegalArgumentException(
          "A request for a lock has %d keys: pass 1 to %d.".formatted(all.size(), Locks.MOST_KEYS));
    }
    all.forEach(LockLimits::requireValidKey);
    requireShort("owner", owner, "It only tells operators who holds the lock.");
    Map<Integer, List<String>> byBucket = new HashMap<>();
    for (String key : new TreeSet<>(all)) {
      byBucket.computeIfAbsent(LockRecord.bucketOf(key), bucket -> new ArrayList<>()).add(key);
    }
    byBucket.values().forEach(bucketKeys -> requireRoom(bucketKeys, owner));
    return byBucket;
  }

  /**
   * Rejects keys that would not fit into an empty bucket, since they would block later requests.
   */
  private static void requireRoom(List<String> keys, String owner) {
    if (keys.size() <= MAX_UNCHECKED_KEYS) {
      return;
    }
    long largest = Line.MAX_COUNT;
    ClaimRequest claimRequest = new ClaimRequest(largest, keys, owner, largest);
    int bytes = LockRecord.bytes(claimRequest.claims(LARGEST_HOLDER, largest, largest));
    if (bytes > LockRules.MAX_CLAIM_BYTES) {
      throw new IllegalArgumentException(
          ("A request for a lock is too large: %d of its keys share one record, where they can take"
                  + " %d bytes, and the limit is %d. Use fewer or shorter keys, or a shorter owner.")
              .formatted(keys.size(), bytes, LockRules.MAX_CLAIM_BYTES));
    }
  }
}
