package io.primacy.election.service.internal.config;

import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads {@code primacy.lifecycle}: how components start and stop. */
public final class LifecycleSection {

  private static final Duration MAX_LIMIT = Duration.ofHours(24);
  private static final Setting<Duration> START_LIMIT =
      Setting.duration("start-limit", "how long one component may take to start")
          .checked(LifecycleSection::requireComponentLimit)
          .withDefault(LifecycleSettings.defaults(MAX_LIMIT).startLimit());
  private static final Setting<Duration> STOP_LIMIT =
      Setting.duration("stop-limit", "how long one component may take to stop")
          .checked(LifecycleSection::requireComponentLimit)
          .optional();
  private static final Setting<WhenStuck> WHEN_STUCK =
      Setting.of(
              "when-stuck",
              "what to do about a component that does not stop in time",
              "write report or halt",
              Section.choice(Map.of("report", WhenStuck.REPORT, "halt", WhenStuck.HALT)))
          .withDefault(LifecycleSettings.defaults(MAX_LIMIT).whenStuck());

  public static LifecycleSettings read(Section primacy, Optional<Timing> timing) {
    Section section = primacy.section("lifecycle", "for example { stop-limit = 5s }");
    Duration drainLimit = timing.map(Timing::drainLimit).orElse(MAX_LIMIT);
    return section
        .read(List.of(START_LIMIT, STOP_LIMIT, WHEN_STUCK))
        .map(settings -> {
          Duration stopLimit = settings.find(STOP_LIMIT).orElse(drainLimit);
          if (stopLimit.compareTo(drainLimit) > 0) {
            section.problem(
                "stop-limit",
                section.key()
                    + ".stop-limit = "
                    + stopLimit.toMillis()
                    + "ms is longer than primacy.election.timing.drain-limit ("
                    + drainLimit.toMillis()
                    + "ms), after which the leadership is over. Shorten it, or"
                    + " lengthen the drain limit.");
          }
          return new LifecycleSettings(
              settings.get(START_LIMIT), stopLimit, settings.get(WHEN_STUCK));
        })
        .orElse(LifecycleSettings.defaults(drainLimit));
  }

  private static void requireComponentLimit(Duration limit) {
    Section.require(
        limit.compareTo(Duration.ofMillis(10)) >= 0 && limit.compareTo(MAX_LIMIT) <= 0,
        "write 10ms to 24h");
  }

  private LifecycleSection() {}
}
