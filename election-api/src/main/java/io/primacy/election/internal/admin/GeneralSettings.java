package io.primacy.election.internal.admin;

import io.primacy.election.Interruptions;
import io.primacy.election.Names;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Declares the settings under {@code election} that do not belong to a store. */
public final class GeneralSettings {

  public static final Setting<String> NODE =
      Setting.text("node", "the name of this node, stable across restarts")
          .checked(GeneralSettings::requireName);
  public static final Setting<String> APPLICATION =
      Setting.text("application", "the prefix for nodes that have no configured name")
          .checked(GeneralSettings::requireApplicationName)
          .optional();
  public static final Setting<String> NAMESPACE =
      Setting.text("namespace", "keeps installations in one store apart")
          .withDefault("default")
          .checked(GeneralSettings::requireName);
  public static final Setting<Boolean> SHARED =
      Setting.flag("shared", "whether several applications share these elections on purpose")
          .withDefault(false);
  public static final Setting<String> PROVIDER =
      Setting.text("provider", "the coordination service, for example zookeeper");

  /** The value of {@link #LEASE} for an adaptive lease. A real lease is never negative. */
  public static final Duration AUTO = Duration.ofMillis(-1);

  public static final Setting<Duration> LEASE =
      Setting.of(
              "timing.lease",
              "how long a session lasts without renewal",
              "write a length, for example 10s, or auto",
              GeneralSettings::parseLease)
          .withDefault(Duration.ofSeconds(10));
  public static final Setting<Duration> SHORTEST_LEASE =
      Setting.duration("timing.shortest-lease", "the shortest lease of a leader, with lease = auto")
          .withDefault(Interruptions.SHORTEST_LEASE);
  public static final Setting<Duration> LONGEST_LEASE =
      Setting.duration("timing.longest-lease", "the longest lease, with lease = auto")
          .withDefault(Interruptions.LONGEST_LEASE);
  public static final Setting<Duration> RENEW_EVERY =
      Setting.duration("timing.renew-every", "the interval between renewals").optional();
  public static final Setting<Duration> CALL_TIMEOUT =
      Setting.duration("timing.call-timeout", "the timeout for one call to the store").optional();
  public static final Setting<Double> CLOCK_DRIFT =
      Setting.of(
              "timing.clock-drift",
              "by what fraction two clocks' rates may differ",
              "write a fraction, for example 0.01",
              Double::valueOf)
          .optional();
  public static final Setting<Duration> MARGIN =
      Setting.duration(
              "timing.margin", "extra time that other nodes wait after a lease has expired")
          .optional();
  public static final Setting<Duration> STAGGER =
      Setting.duration("timing.stagger", "the head start that a candidate gives to a better one")
          .optional();
  public static final Setting<Duration> DRAIN_LIMIT =
      Setting.duration("timing.drain-limit", "how long a leader may take to finish").optional();

  public static final List<Setting<?>> ALL =
      List.of(
          NODE,
          APPLICATION,
          NAMESPACE,
          SHARED,
          PROVIDER,
          LEASE,
          SHORTEST_LEASE,
          LONGEST_LEASE,
          RENEW_EVERY,
          CALL_TIMEOUT,
          CLOCK_DRIFT,
          MARGIN,
          STAGGER,
          DRAIN_LIMIT);

  private static final Pattern PREFIX = Pattern.compile("(?i)^(primacy\\.)?election\\.");
  private static final int MAX_APPLICATION_LENGTH = 100;

  private GeneralSettings() {}

  /**
   * Returns a key with the prefix {@code primacy.}, which files and messages use but code may omit.
   * The prefix may be in any letter case.
   */
  public static String fullKey(String key) {
    return PREFIX.matcher(key).replaceFirst("primacy.election.");
  }

  /** Returns a key without the prefix {@code primacy.}, as {@code Problem.key()} reports it. */
  public static String shortKey(String key) {
    return key.startsWith("primacy.election.") ? key.substring("primacy.".length()) : key;
  }

  private static void requireName(String name) {
    if (!Names.isValid(name)) {
      throw new IllegalArgumentException("write " + Names.FORM);
    }
  }

  /** Checks an application name, which must leave room for the number that node names append. */
  private static void requireApplicationName(String name) {
    requireName(name);
    if (name.length() > MAX_APPLICATION_LENGTH) {
      throw new IllegalArgumentException("write at most " + MAX_APPLICATION_LENGTH + " characters");
    }
  }

  private static Duration parseLease(String text) {
    try {
      return text.equalsIgnoreCase("auto") ? AUTO : Setting.duration("lease", "").parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + ", or auto", e);
    }
  }
}
