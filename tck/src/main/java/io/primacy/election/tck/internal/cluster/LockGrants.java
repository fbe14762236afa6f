package io.primacy.election.tck.internal.cluster;

import io.primacy.election.HeldLock;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks every lock that a rule's nodes get: a key has one holder, and its tokens increase. The
 * history of events covers only leaderships, and an assertion in the rule would not do, because
 * load excuses the failure of an election rule unless it is a violation.
 */
public final class LockGrants {

  private final RuleContext rule;
  private final Map<String, HeldLock> lastGranted = new HashMap<>(); // By key. Guarded by this.

  LockGrants(RuleContext rule) {
    this.rule = rule;
  }

  /** Adds a lock as soon as it is granted. */
  public synchronized void add(TestNode node, HeldLock lock) {
    // If the lock is already lost, its successor may have been added first.
    if (!lock.isHeld()) {
      return;
    }
    for (String key : lock.keys()) {
      HeldLock last = lastGranted.put(key, lock);
      if (last != null && last.isHeld()) {
        rule.addViolation(node + " has locked " + key + " beside another holder");
      }
      if (last != null && lock.token(key).compareTo(last.token(key)) <= 0) {
        rule.addViolation(
            "%s has locked %s with token %s, after token %s"
                .formatted(node, key, lock.token(key), last.token(key)));
      }
    }
  }
}
