package io.primacy.election.service.internal.config;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Names;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The settings of each entry in {@code primacy.elections}, for code that connects Primacy to a
 * configuration framework. Applications use {@link ServiceConfig}.
 */
public final class CandidacySettings {

  public static final Setting<String> NAME =
      Setting.text("name", "the name of the election").checked(CandidacySettings::requireName);

  public static final Setting<Integer> PRIORITY =
      Setting.of(
              "priority",
              "the candidate with the highest priority leads next",
              "write a whole number from " + Candidacy.LOWEST + " to " + Candidacy.HIGHEST,
              CandidacySettings::parsePriority)
          .withDefault(0);

  public static final Setting<Boolean> ELIGIBLE =
      Setting.flag("eligible", "whether this node may lead").withDefault(true);

  /** {@link Failback#holdOff}, in the section {@code failback}. */
  public static final Setting<Duration> HOLD_OFF =
      Setting.duration(
          "hold-off", "how long a higher-priority candidate must have been eligible and alive");

  /** {@link Failback#movesPerHour}, in the section {@code failback}. */
  public static final Setting<Integer> MOVES_PER_HOUR =
      Setting.integer("moves-per-hour", "the maximum number of failbacks per hour").withDefault(2);

  private static final List<String> RESERVED_ATTRIBUTES =
      List.of(ElectionService.BOOST_ATTRIBUTE, ElectionService.HEALTH_ATTRIBUTE);

  /** A candidacy holds 16 attributes, of which two are reserved. */
  private static final int MAX_ATTRIBUTES = 14;

  private CandidacySettings() {}

  /**
   * Checks that configured attributes leave room for those that the node adds.
   *
   * @throws IllegalArgumentException if a name is reserved, or there are too many
   */
  public static void checkAttributes(Map<String, String> attributes) {
    for (String reserved : RESERVED_ATTRIBUTES) {
      if (attributes.containsKey(reserved)) {
        throw new IllegalArgumentException(
            "Attribute '" + reserved + "' is written by the node itself: choose another name.");
      }
    }
    if (attributes.size() > MAX_ATTRIBUTES) {
      throw new IllegalArgumentException(
          "%s attributes: give at most %s.".formatted(attributes.size(), MAX_ATTRIBUTES));
    }
  }

  private static void requireName(String name) {
    if (!Names.isValid(name)) {
      throw new IllegalArgumentException("write " + Names.FORM);
    }
  }

  private static Integer parsePriority(String text) {
    int priority = Integer.parseInt(text);
    if (priority < Candidacy.LOWEST || priority > Candidacy.HIGHEST) {
      throw new IllegalArgumentException();
    }
    return priority;
  }
}
