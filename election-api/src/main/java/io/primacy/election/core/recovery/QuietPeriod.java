package io.primacy.election.core.recovery;

import io.primacy.election.core.record.RecoveryProgress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Measures how long no server can have confirmed a lease during a recovery. For previous servers,
 * the evidence in the store rules that out; for this server, no session has changed. Each process
 * measures this on its own monotonic clock.
 */
final class QuietPeriod {

  private Optional<String> recovery = Optional.empty(); // The recovery's id, once it has evidence.
  private Map<String, String> renewals = Map.of();
  private final Set<String> renewing = new TreeSet<>();
  private long since;

  /**
   * Records an inspection.
   *
   * @param now a time after the inspection, and so after every write that it shows
   */
  void observe(RecoveryRules rules, long now) {
    Optional<String> found =
        rules
            .progress()
            .filter(progress -> progress.evidence().isPresent())
            .filter(progress -> !rules.safety().hasOtherPrimary(rules.found().servers()))
            .map(RecoveryProgress::id);
    Map<String, String> latest = rules.records().renewals();
    if (found.isEmpty() || !found.equals(recovery)) {
      renewing.clear();
      since = now;
    } else if (!latest.equals(renewals)) {
      latest.forEach(
          (path, write) -> {
            if (!write.equals(renewals.get(path))) {
              renewing.add(path);
            }
          });
      since = now;
    }
    recovery = found;
    renewals = latest;
  }

  void end() {
    recovery = Optional.empty();
    renewals = Map.of();
  }

  /**
   * The length of the quiet period when the last inspection began. Negative if the period began
   * later.
   */
  Duration until(long began) {
    return Duration.ofNanos(began - since);
  }

  /** When the quiet period will reach this length, if nothing changes. */
  long reaches(Duration length) {
    return since + length.toNanos();
  }

  /** The paths of the sessions whose renewals have restarted the quiet period. */
  Set<String> renewing() {
    return new TreeSet<>(renewing);
  }
}
