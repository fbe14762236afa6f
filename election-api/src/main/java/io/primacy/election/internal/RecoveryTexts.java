package io.primacy.election.internal;

/**
 * The phrases that identify an error message as caused by a recovery of the store. The core writes
 * these messages for every store. Callers have to match the text, because {@code SessionView} is a
 * published record that carries only the message.
 */
public final class RecoveryTexts {

  public static final String NO_LEADER = "No node leads until the store is recovered";
  public static final String INTERRUPTED = "The recovery of the store cannot continue at present";

  private RecoveryTexts() {}

  public static boolean isRecovery(String refusal) {
    return refusal.contains(NO_LEADER) || refusal.contains(INTERRUPTED);
  }
}
