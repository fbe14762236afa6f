package io.primacy.election.core.store;

import java.util.Optional;

/**
 * Why the store rejects this process.
 *
 * @param recovery present if the only cause is that the store must be recovered: the message, with
 *     the {@linkplain RecoveryState#summary summary} of that recovery
 */
public record Refusal(String message, Optional<String> recovery) {

  public boolean awaitsRecovery() {
    return recovery.isPresent();
  }
}
