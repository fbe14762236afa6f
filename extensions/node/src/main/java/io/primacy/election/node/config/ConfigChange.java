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
 * @param descriptions a description of each difference; empty if there is none
 */
public record ConfigChange(
    List<CandidacyConfig> candidacies, LifecycleSettings lifecycle, List<String> descriptions) {

  public ConfigChange {
    candidacies = List.copyOf(candidacies);
    descriptions = List.copyOf(descriptions);
  }

  /**
   * Compares two versions.
   *
   * @throws ConfigurationException listing all changes that need a restart
   */
  public static ConfigChange between(NodeConfig current, NodeConfig next) {
    List<String> needRestart = new ArrayList<>();
    current
        .snapshot()
        .changedIn(next.snapshot())
        .forEach((key, description) -> needRestart.add(restartMessage(key, description)));
    Map<String, CandidacyConfig> before = byElection(current);
    Map<String, CandidacyConfig> after = byElection(next);
    before.forEach((election, candidacy) -> {
      if (!after.containsKey(election)) {
        needRestart.add(restartMessage("primacy.elections", "no longer names '" + election + "'"));
      }
    });
    List<CandidacyConfig> candidacies = new ArrayList<>();
    List<String> descriptions = new ArrayList<>();
    after.forEach((election, candidacy) -> {
      CandidacyConfig old = before.get(election);
      if (old == null) {
        needRestart.add(
            restartMessage("primacy.elections", "names '" + election + "', which is new"));
      } else if (!old.equals(candidacy)) {
        candidacies.add(candidacy);
        describeChanges(election + ".", old.candidacy(), candidacy.candidacy(), descriptions);
      }
    });
    if (!needRestart.isEmpty()) {
      throw new ConfigurationException(needRestart);
    }
    describeChanges(current.lifecycle(), next.lifecycle(), descriptions);
    return new ConfigChange(candidacies, next.lifecycle(), descriptions);
  }

  private static Map<String, CandidacyConfig> byElection(NodeConfig config) {
    return config.candidacies().stream()
        .collect(
            Collectors.toMap(
                CandidacyConfig::election, Function.identity(), (a, b) -> a, LinkedHashMap::new));
  }

  private static void describeChanges(
      String prefix, Candidacy old, Candidacy updated, List<String> descriptions) {
    describeChanges(prefix + "priority", old.priority(), updated.priority(), descriptions);
    describeChanges(prefix + "eligible", old.eligible(), updated.eligible(), descriptions);
    describeChanges(prefix + "attributes", old.attributes(), updated.attributes(), descriptions);
    describeChanges(prefix + "failback", old.failback(), updated.failback(), descriptions);
  }

  private static void describeChanges(
      LifecycleSettings old, LifecycleSettings updated, List<String> descriptions) {
    describeChanges("lifecycle.start-limit", old.startLimit(), updated.startLimit(), descriptions);
    describeChanges("lifecycle.stop-limit", old.stopLimit(), updated.stopLimit(), descriptions);
    describeChanges("lifecycle.when-stuck", old.whenStuck(), updated.whenStuck(), descriptions);
  }

  private static void describeChanges(
      String key, Object old, Object updated, List<String> descriptions) {
    if (!Objects.equals(old, updated)) {
      descriptions.add(key + " was " + format(old) + " and is " + format(updated));
    }
  }

  private static String format(Object value) {
    return switch (value) {
      case Duration duration -> duration.toMillis() + "ms";
      case Failback failback when !failback.isWanted() -> "never";
      case Failback failback ->
          "{hold-off="
              + format(failback.holdOff())
              + ", moves-per-hour="
              + failback.movesPerHour()
              + "}";
      case WhenStuck policy -> policy.name().toLowerCase(Locale.ROOT);
      default -> value.toString();
    };
  }

  private static String restartMessage(String key, String description) {
    return key
        + " "
        + description
        + ": it cannot change while the node runs. Restart it, or undo that.";
  }
}
