package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The terms on which this node takes part in an election.
 *
 * <pre>{@code
 * // Set failback on both machines, so that the big one leads even if it starts last.
 * Candidacy candidacy =
 *     Candidacy.plain()
 *         .withPriority(isBigMachine ? 10 : 0)
 *         .withFailback(Candidacy.Failback.after(Duration.ofSeconds(30)));
 * elections.election("ledger").campaign(candidacy, contender);
 * }</pre>
 *
 * @param priority {@value #LOWEST} to {@value #HIGHEST}; decides who leads next: the eligible
 *     candidate with the highest priority, or on a tie the one that joined first. A candidate with
 *     a higher priority replaces the present leader only if {@code failback} is configured on that
 *     leader
 * @param eligible whether the node may lead at present; it stays a candidate in both cases
 * @param attributes published to all observers, for example an address; keys must be valid
 *     {@linkplain Names names}, and values have up to 200 characters
 * @param failback whether this node, while it leads, hands over to a better candidate without a
 *     request
 */
public record Candidacy(
    int priority, boolean eligible, Map<String, String> attributes, Failback failback) {

  /** The lowest allowed priority. */
  public static final int LOWEST = -1_000;

  /** The highest allowed priority. */
  public static final int HIGHEST = 1_000;

  private static final int MAX_ATTRIBUTES = 16;
  private static final int MAX_VALUE_LENGTH = 200;

  private static final Candidacy PLAIN = new Candidacy(0, /* eligible= */ true, Map.of());

  public Candidacy {
    requirePriority(priority);
    requireNonNull(attributes, "attributes");
    requireNonNull(failback, "failback");
    if (attributes.size() > MAX_ATTRIBUTES) {
      throw new IllegalArgumentException(
          attributes.size() + " attributes: give at most " + MAX_ATTRIBUTES + ".");
    }
    attributes.forEach(Candidacy::requireValidAttribute);
    attributes = java.util.Collections.unmodifiableMap(new TreeMap<>(attributes));
  }

  /**
   * Checks a priority.
   *
   * @throws IllegalArgumentException if it is below {@link #LOWEST} or above {@link #HIGHEST}
   */
  public static void requirePriority(int priority) {
    if (priority < LOWEST || priority > HIGHEST) {
      throw new IllegalArgumentException(
          "Priority " + priority + ": write a number from " + LOWEST + " to " + HIGHEST + ".");
    }
  }

  /** Creates a candidacy without failback. */
  public Candidacy(int priority, boolean eligible, Map<String, String> attributes) {
    this(priority, eligible, attributes, Failback.NEVER);
  }

  /** Returns the default candidacy: eligible, with priority 0, no attributes and no failback. */
  public static Candidacy plain() {
    return PLAIN;
  }

  public Candidacy withPriority(int newPriority) {
    return new Candidacy(newPriority, eligible, attributes, failback);
  }

  public Candidacy withEligible(boolean newEligible) {
    return new Candidacy(priority, newEligible, attributes, failback);
  }

  public Candidacy withAttributes(Map<String, String> newAttributes) {
    return new Candidacy(priority, eligible, newAttributes, failback);
  }

  public Candidacy withFailback(Failback newFailback) {
    return new Candidacy(priority, eligible, attributes, newFailback);
  }

  private static void requireValidAttribute(String key, String value) {
    Names.requireValid("attribute", key);
    if (value.length() > MAX_VALUE_LENGTH) {
      throw new IllegalArgumentException(
          "Attribute '"
              + key
              + "' has "
              + value.length()
              + " characters: write at most "
              + MAX_VALUE_LENGTH
              + ".");
    }
    for (int i = 0; i < value.length(); i++) {
      if (Character.isHighSurrogate(value.charAt(i))
          && i + 1 < value.length()
          && Character.isLowSurrogate(value.charAt(i + 1))) {
        i++;
      } else if (Character.isSurrogate(value.charAt(i))) {
        // An unpaired surrogate would be read back from the store as a different character.
        throw new IllegalArgumentException(
            "Attribute '"
                + key
                + "' has an unpaired surrogate at index "
                + i
                + ": write whole characters.");
      }
    }
  }

  /**
   * The policy by which a leader hands over, without a request, to a candidate with a higher
   * {@linkplain Directives#rank rank}. The leader finishes its work first.
   *
   * @param holdOff how long the candidate must have been eligible and alive without interruption;
   *     zero disables failback
   * @param movesPerHour the maximum number of failbacks per hour in this election, measured on the
   *     wall clocks of its leaders. If one of these clocks is wrong, there can be more, but never
   *     two within one hold-off
   */
  public record Failback(Duration holdOff, int movesPerHour) {

    private static final Duration MIN_HOLD_OFF = Duration.ofMillis(10);
    private static final Duration MAX_HOLD_OFF = Duration.ofDays(1);

    /** No failback. */
    public static final Failback NEVER = new Failback(Duration.ZERO, 1);

    /** The upper limit for {@code movesPerHour}. */
    public static final int MOST_MOVES = 12;

    public Failback {
      requireNonNull(holdOff, "holdOff");
      List<String> problems = problems(holdOff, movesPerHour);
      if (!problems.isEmpty()) {
        throw new ConfigurationException(problems);
      }
    }

    /** Returns a policy that fails back after the given hold-off, at most twice an hour. */
    public static Failback after(Duration holdOff) {
      return new Failback(holdOff, 2);
    }

    /** Returns whether failback is enabled. */
    public boolean isWanted() {
      return !holdOff.isZero();
    }

    private static List<String> problems(Duration holdOff, int movesPerHour) {
      List<String> problems = new ArrayList<>();
      boolean inRange =
          holdOff.compareTo(MIN_HOLD_OFF) >= 0 && holdOff.compareTo(MAX_HOLD_OFF) <= 0;
      if (!holdOff.isZero() && !inRange) {
        problems.add(
            "hold-off = "
                + Timing.text(holdOff)
                + ": write "
                + Timing.text(MIN_HOLD_OFF)
                + " to "
                + Timing.text(MAX_HOLD_OFF)
                + ", or omit it to disable failback.");
      }
      if (movesPerHour < 1 || movesPerHour > MOST_MOVES) {
        problems.add(
            "moves-per-hour = " + movesPerHour + ": write a number from 1 to " + MOST_MOVES + ".");
      }
      return problems;
    }
  }
}
