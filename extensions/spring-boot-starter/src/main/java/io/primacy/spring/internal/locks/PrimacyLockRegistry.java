package io.primacy.spring.internal.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Locks;
import java.util.UUID;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Adapts a set of locks to Spring Integration's {@link LockRegistry}. It keeps no state for
 * unlocked keys.
 */
public record PrimacyLockRegistry(Locks locks) implements LockRegistry<DistributedLock> {

  public static final String LOCK_SET_NAME = "registry";

  @Override
  public DistributedLock obtain(Object lockKey) {
    // Only strings are accepted. Another object's toString() may differ between nodes, which would
    // then lock different keys.
    if (!(lockKey instanceof String key)) {
      throw new IllegalArgumentException(
          "The key of a lock must be a String, not "
              + (lockKey == null ? "null" : "a " + lockKey.getClass().getName())
              + ".");
    }
    return new RegistryLock(
        locks.asLock(key.length() <= Locks.LONGEST_TEXT ? key : shortened(key)));
  }

  /**
   * Shortens a long key to a prefix and a hash. The key cannot be rejected, because Spring
   * Integration's components choose their own keys, and its registries accept any length.
   */
  private static String shortened(String key) {
    return key.substring(0, Locks.LONGEST_TEXT / 2)
        + "#"
        + UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
  }
}
