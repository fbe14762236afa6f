package io.primacy.election.core.recovery;

import io.primacy.election.core.record.RecoveryProgress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Measures the quiet period of a recovery: the time during which no server can have confirmed a
 * lease. Once it exceeds the longest lease, no earlier leader can still be leading.
 *
 * <p>The period begins when the store holds evidence that the previous servers confirm no leases
 * (see {@link RecoveryRules}), and restarts whenever a session is renewed on this server. Each
 * process measures it on its own monotonic clock.
 */
final class QuietPeriod {

  private Optional<String> recoveryId = Optional.empty(); // Empty until there is evidence.
  private Map<String, String> renewals = Map.of();
  private final Set<String> renewingSessions = new TreeSet<>();
  private long startNanos;

  /**
   * Records an inspection.
   *
   * @param now a time after the inspection, and so after every write that it shows
   */
  void observe(RecoveryRules rules, long now) {
    Optional<String> currentId =
        rules
            .progress()
            .filter(progress -> progress.evidence().isPresent())
            .filter(progress -> !rules.safety().hasOtherPrimary(rules.findings().servers()))
            .map(RecoveryProgress::id);
    Map<String, String> latest = rules.records().renewals();
    if (currentId.isEmpty() || !currentId.equals(recoveryId)) {
      renewingSessions.clear();
      startNanos = now;
    } else if (!latest.equals(renewals)) {
      latest.forEach((path, write) -> {
        if (!write.equals(renewals.get(path))) {
          renewingSessions.add(path);
        }
      });
      startNanos = now;
    }
    recoveryId = currentId;
    renewals = latest;
  }

  void reset() {
    recoveryId = Optional.empty();
    renewals = Map.of();
  }

  /**
   * Returns the length of the quiet period at the start of the last inspection. The result is
   * negative if the period began later.
   */
  Duration lengthAt(long inspectionStartNanos) {
    return Duration.ofNanos(inspectionStartNanos - startNanos);
  }

  /** Returns when the quiet period will reach this length, if nothing changes. */
  long timeOfReaching(Duration length) {
    return startNanos + length.toNanos();
  }

  /** Returns the paths of the sessions whose renewals have restarted the quiet period. */
  Set<String> renewingSessions() {
    return new TreeSet<>(renewingSessions);
  }
}
