package io.primacy.election.internal;

/**
 * The phrases that tell a recovery from a store's other refusals. The core words these refusals for
 * every store, and {@code SessionView}, a released record, can carry only their text.
 */
public final class RecoveryTexts {

  public static final String NO_LEADER = "No node leads until the store is recovered";
  public static final String INTERRUPTED = "The recovery of the store cannot continue at present";

  private RecoveryTexts() {}

  public static boolean isRecovery(String refusal) {
    return refusal.contains(NO_LEADER) || refusal.contains(INTERRUPTED);
  }
}
