package io.primacy.election.node.config;

import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a supervisor watches over the node: {@code primacy.watchdog}.
 *
 * @param stallLimit the supervisor kills the node after this time without a heartbeat
 * @param startLimit the longest time until the first heartbeat
 * @param restarts when the supervisor starts the node again
 * @param device the watchdog device of the kernel, if any
 */
public record WatchdogConfig(
    Duration stallLimit, Duration startLimit, Restarts restarts, Optional<Path> device) {

  private static final Duration MIN_LIMIT = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofHours(1);
  private static final int MAX_RESTARTS = 1_000;

  private static final Setting<Duration> STALL_LIMIT =
      Setting.duration("stall-limit", "how long the node may send no heartbeat before it is killed")
          .optional();
  private static final Setting<Duration> START_LIMIT =
      Setting.duration("start-limit", "how long the first heartbeat may take")
          .withDefault(Duration.ofMinutes(1));
  private static final Setting<Duration> RESTART_FIRST_PAUSE =
      Setting.duration("restart.first-pause", "before the first restart")
          .withDefault(Duration.ofMillis(500));
  private static final Setting<Duration> RESTART_LONGEST_PAUSE =
      Setting.duration("restart.longest-pause", "the maximum delay, up to which it doubles")
          .withDefault(Duration.ofSeconds(30));
  private static final Setting<Integer> RESTART_MAX_COUNT =
      Setting.integer("restart.most", "the maximum number of restarts").withDefault(5);
  private static final Setting<Duration> RESTART_WITHIN =
      Setting.duration("restart.within", "the window in which restarts are counted")
          .withDefault(Duration.ofMinutes(10));
  private static final Setting<Path> DEVICE =
      Setting.of(
              "device",
              "the kernel's watchdog, for example /dev/watchdog",
              "write a path",
              Path::of)
          .optional();

  static WatchdogConfig read(Section primacy, Duration lease) {
    Section section = primacy.section("watchdog", "for example { stall-limit = 2s }");
    // readAll reports invalid values without throwing, so the range checks below still run.
    Settings settings =
        section.readAll(
            List.of(
                STALL_LIMIT,
                START_LIMIT,
                RESTART_FIRST_PAUSE,
                RESTART_LONGEST_PAUSE,
                RESTART_MAX_COUNT,
                RESTART_WITHIN,
                DEVICE));
    Optional<Duration> stall = settings.find(STALL_LIMIT);
    Duration first = settings.get(RESTART_FIRST_PAUSE);
    int maxRestarts = settings.get(RESTART_MAX_COUNT);
    // The stall limit must be shorter than the lease, after which another node takes over anyway.
    stall.ifPresent(
        limit -> section.requireWithin(STALL_LIMIT, limit, MIN_LIMIT, lease.minusMillis(1)));
    Duration start = settings.get(START_LIMIT);
    section.requireWithin(START_LIMIT, start, MIN_LIMIT, Duration.ofMinutes(10));
    section.requireWithin(RESTART_FIRST_PAUSE, first, Duration.ofMillis(10), MAX_PAUSE);
    section.requireWithin(
        RESTART_LONGEST_PAUSE, settings.get(RESTART_LONGEST_PAUSE), first, MAX_PAUSE);
    section.requireWithin(
        RESTART_WITHIN, settings.get(RESTART_WITHIN), Duration.ofSeconds(1), Duration.ofDays(1));
    if (maxRestarts < 0 || maxRestarts > MAX_RESTARTS) {
      section.problem(
          RESTART_MAX_COUNT.name(),
          section.key() + ".restart.most = " + maxRestarts + ": write 0 to " + MAX_RESTARTS + ".");
    }
    return new WatchdogConfig(
        stall.orElse(lease.dividedBy(2)),
        start,
        new Restarts(
            first, settings.get(RESTART_LONGEST_PAUSE), maxRestarts, settings.get(RESTART_WITHIN)),
        settings.find(DEVICE));
  }

  /**
   * The restart policy. The supervisor restarts a node after a pause, which doubles each time.
   *
   * @param firstPause the initial pause. The backoff is reset to it once the node has stayed up for
   *     a whole window
   * @param longestPause the maximum pause
   * @param maxRestarts the supervisor gives up after this many restarts within the window
   * @param within the length of that window
   */
  public record Restarts(
      Duration firstPause, Duration longestPause, int maxRestarts, Duration within) {}

  /** Returns the interval between heartbeats: a tenth of the stall limit, but at most a second. */
  public Duration heartbeatInterval() {
    Duration tenth = stallLimit.dividedBy(10);
    Duration second = Duration.ofSeconds(1);
    return tenth.compareTo(second) > 0 ? second : tenth;
  }
}
