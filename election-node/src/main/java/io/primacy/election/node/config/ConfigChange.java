package io.primacy.election.node.config;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The differences between two versions of a configuration file. All of them can be applied while
 * the node runs.
 *
 * @param candidacies the new values of the candidacies that change
 * @param lifecycle the new settings for starting and stopping components
 * @param phrases a description of each difference; empty if there is none
 */
public record ConfigChange(
    List<CandidacyConfig> candidacies, LifecycleSettings lifecycle, List<String> phrases) {

  public ConfigChange {
    candidacies = List.copyOf(candidacies);
    phrases = List.copyOf(phrases);
  }

  /**
   * Compares two versions.
   *
   * @throws ConfigurationException listing all changes that need a restart
   */
  public static ConfigChange between(NodeConfig now, NodeConfig next) {
    List<String> fixed = new ArrayList<>();
    now.snapshot()
        .changedIn(next.snapshot())
        .forEach((key, phrase) -> fixed.add(refusal(key, phrase)));
    Map<String, CandidacyConfig> before = byElection(now);
    Map<String, CandidacyConfig> after = byElection(next);
    before.forEach(
        (election, candidacy) -> {
          if (!after.containsKey(election)) {
            fixed.add(refusal("primacy.elections", "no longer names '" + election + "'"));
          }
        });
    List<CandidacyConfig> candidacies = new ArrayList<>();
    List<String> phrases = new ArrayList<>();
    after.forEach(
        (election, candidacy) -> {
          CandidacyConfig old = before.get(election);
          if (old == null) {
            fixed.add(refusal("primacy.elections", "names '" + election + "', which is new"));
          } else if (!old.equals(candidacy)) {
            candidacies.add(candidacy);
            compare(election + ".", old.candidacy(), candidacy.candidacy(), phrases);
          }
        });
    if (!fixed.isEmpty()) {
      throw new ConfigurationException(fixed);
    }
    compare(now.lifecycle(), next.lifecycle(), phrases);
    return new ConfigChange(candidacies, next.lifecycle(), phrases);
  }

  private static Map<String, CandidacyConfig> byElection(NodeConfig config) {
    return config.candidacies().stream()
        .collect(
            Collectors.toMap(
                CandidacyConfig::election, Function.identity(), (a, b) -> a, LinkedHashMap::new));
  }

  private static void compare(String prefix, Candidacy old, Candidacy now, List<String> phrases) {
    compare(prefix + "priority", old.priority(), now.priority(), phrases);
    compare(prefix + "eligible", old.eligible(), now.eligible(), phrases);
    compare(prefix + "attributes", old.attributes(), now.attributes(), phrases);
    compare(prefix + "failback", old.failback(), now.failback(), phrases);
  }

  private static void compare(LifecycleSettings old, LifecycleSettings now, List<String> phrases) {
    compare("lifecycle.start-limit", old.startLimit(), now.startLimit(), phrases);
    compare("lifecycle.stop-limit", old.stopLimit(), now.stopLimit(), phrases);
    compare("lifecycle.when-stuck", old.whenStuck(), now.whenStuck(), phrases);
  }

  private static void compare(String key, Object old, Object now, List<String> phrases) {
    if (!Objects.equals(old, now)) {
      phrases.add(key + " was " + text(old) + " and is " + text(now));
    }
  }

  private static String text(Object value) {
    if (value instanceof Duration duration) {
      return duration.toMillis() + "ms";
    }
    if (value instanceof Failback failback) {
      return failback.isWanted()
          ? "{hold-off="
              + text(failback.holdOff())
              + ", moves-per-hour="
              + failback.movesPerHour()
              + "}"
          : "never";
    }
    return value instanceof WhenStuck policy
        ? policy.name().toLowerCase(Locale.ROOT)
        : String.valueOf(value);
  }

  private static String refusal(String key, String phrase) {
    return key + " " + phrase + ": it cannot change while the node runs. Restart it, or undo that.";
  }
}
