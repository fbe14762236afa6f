package io.primacy.election.spi.jdbc.internal;

import io.primacy.election.core.recovery.RaiseRules;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import io.primacy.election.spi.jdbc.ServerMemory;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Plans a <i>raise</i>, which moves the versions of all records above a floor. Primacy's SQL stores
 * execute one before they use a new server that should have every commit, such as a promoted
 * synchronous standby, so that no version is reused if a commit is missing after all. Each raise
 * leaves a <i>note</i> in the store that describes it. This class is public only for those stores.
 */
public final class VersionRaises {

  /** One atomic change: store the note, and put all present and future versions above the floor. */
  @SuppressWarnings("ArrayRecordComponent") // Raises are not compared.
  public record Raise(byte[] note, long floor) {}

  private final RaiseRules rules;

  /**
   * @param note the stored note of the last raise; empty if there was none
   * @param recoveries a number that changes with each recovery of the store
   * @param isRecovering whether a recovery is under way
   */
  public VersionRaises(byte[] note, long recoveries, boolean isRecovering) {
    this.rules = RaiseRules.of(RecoverySafety.CHECKS, note, recoveries, isRecovering);
  }

  /** Returns whether a promoted synchronous standby may be used without an operator. */
  public static boolean trustsPromotion(Policy policy) {
    return RecoverySafety.CHECKS.trustsPromotion(policy);
  }

  /** Returns whether {@link #next} uses the content of a record, and not only its version. */
  public static boolean needsContent(String path) {
    return RaiseRules.needsContent(path);
  }

  /** Returns the time of the last raise, on the clock of the server. */
  public Optional<Instant> raisedAt() {
    return rules.raisedAt();
  }

  /** Returns whether the versions have been raised on this server. */
  public boolean isRaisedOn(String server) {
    return rules.isRaisedOn(server);
  }

  /** Returns the remembered versions, by path, that the store lacked when it was raised. */
  public Map<String, Long> hiddenLosses(ServerMemory memory) {
    return rules.hiddenLosses(memory.missingFrom(Map.of()));
  }

  /**
   * Returns the raise to execute on a server that contains these records.
   *
   * @return empty if tokens would reach 2^53, beyond which JSON numbers lose precision
   */
  public Optional<Raise> next(
      String server, Map<String, StoredRecord> records, VersionClock clock) {
    return rules
        .next(server, records, clock)
        .map(raise -> new Raise(raise.encode(), raise.floor()));
  }
}
