package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Liveness;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.service.internal.StoredTime;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Collectors;

/** Formats times, directives and sessions for the output of commands. */
public final class Texts {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");
  private static final Duration WEEK = Duration.ofDays(7);

  /**
   * How long renewals must have been observed before a lease is recommended. Until then, an
   * adaptive lease ({@code lease = auto}) stays near its maximum anyway.
   */
  private static final Duration MIN_OBSERVATION = Duration.ofMinutes(10);

  private static final int MAX_NAMES = 30;

  private Texts() {}

  /** Formats a duration in at most two units, such as {@code 3 min 20 s}. */
  public static String duration(Duration duration) {
    long seconds = Math.max(0, duration.toSeconds());
    if (seconds < 60) {
      return seconds + " s";
    }
    if (seconds < 3600) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    return seconds < 86_400
        ? seconds / 3600 + " h " + seconds % 3600 / 60 + " min"
        : seconds / 86_400 + " d " + seconds % 86_400 / 3600 + " h";
  }

  /** Formats a time in the time zone of this machine, to the second, with its offset from UTC. */
  public static String timestamp(long wallMillis) {
    // Avoid ZoneId, whose first use makes Java search all jars for time zone providers.
    long millis = StoredTime.millis(wallMillis);
    int offset = TimeZone.getDefault().getOffset(millis);
    return TIME.format(
            LocalDateTime.ofEpochSecond(Math.floorDiv(millis + offset, 1_000), 0, ZoneOffset.UTC))
        + " "
        + (offset == 0 ? "UTC" : ZoneOffset.ofTotalSeconds(offset / 1_000).getId());
  }

  /**
   * Returns a sentence, with a leading space, that suggests the closest name or lists the choices.
   */
  static String suggestion(String name, Collection<String> known) {
    return Nearest.to(name, known)
        .map(found -> " Closest: " + found + ".")
        .orElse(known.isEmpty() ? "" : " There are: " + abbreviatedList(known) + ".");
  }

  /** Joins names with commas, and truncates a long list. */
  static String abbreviatedList(Collection<String> names) {
    return names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
        + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
  }

  /** Describes the effect of a directive. */
  public static String directive(Directive directive, Clock clock) {
    String node = directive.node().orElse("");
    return switch (directive.kind()) {
      case PAUSE ->
          (node.isEmpty() ? "paused" : "paused for " + node)
              + timeLeft(directive, clock)
              + " (until "
              + timestamp(directive.until().orElseThrow())
              + ")";
      case PREFER -> node + " is preferred";
      case PRIORITY -> node + " has priority " + directive.priority();
      case DRAIN -> node + " is drained";
    };
  }

  /** Names a directive with a noun, for example "preference for n2". */
  public static String kind(Directive.Kind kind, Optional<String> node) {
    String noun =
        switch (kind) {
          case PAUSE -> "pause";
          case PREFER -> "preference";
          case PRIORITY -> "priority override";
          case DRAIN -> "drain";
        };
    String preposition = kind == Directive.Kind.DRAIN ? " of " : " for ";
    return noun + node.map(name -> preposition + name).orElse("");
  }

  /** Describes the result of clearing a directive. */
  static String cleared(Directive.Kind kind, Optional<String> node, boolean wasSet) {
    String subject = node.orElse("the election");
    String verb = wasSet ? " is no longer " : " was not ";
    return switch (kind) {
      case PAUSE -> subject + verb + "paused";
      case PREFER -> node.isEmpty() ? "no node was preferred" : subject + verb + "preferred";
      case PRIORITY ->
          subject
              + (wasSet
                  ? " has its configured priority again"
                  : " already has its configured priority");
      case DRAIN -> subject + verb + "drained";
    };
  }

  private static String timeLeft(Directive pause, Clock clock) {
    Duration left =
        Duration.ofMillis(StoredTime.millis(pause.until().orElseThrow()) - clock.millis());
    return left.isNegative() ? ", over" : ", " + duration(left) + " left";
  }

  /** Describes the state of the session with this incarnation. */
  public static String session(NodeView node, long incarnation, Clock clock) {
    long age = clock.millis() - node.renewedAt().orElse(0);
    return switch (Liveness.of(node, incarnation, clock.millis())) {
      case MISSING -> "missing";
      case ENDED -> node.open() ? "replaced" : "closed";
      case SILENT -> "silent " + duration(Duration.ofMillis(age));
      case ALIVE ->
          node.renewedAt().isEmpty()
              ? "open"
              : String.format(
                  Locale.ROOT, "alive, %.1f s left", (node.lease().toMillis() - age) / 1000.0);
    };
  }

  /** Describes a shard's problem, for example {@code 17: no owner}. */
  static String problem(ShardGroupView.Problem problem) {
    String owner = problem.owner().orElse("?");
    return problem.shard()
        + switch (problem.kind()) {
          case NO_OWNER -> ": no owner";
          case NO_STANDBY -> ": owned by " + owner + ", without a live standby";
          case NOT_AS_PLANNED -> ": owned by " + owner + ", which is not the planned owner";
        };
  }

  /**
   * Describes the longest observed delay of a renewal, the lease that would tolerate it, and the
   * resulting failover time.
   *
   * @param leaderLeases the leases of the leaders, by node
   */
  static String interruptions(
      Interruptions found, Map<String, Duration> leaderLeases, ElectionsConfig config) {
    Timing timing = config.timing();
    Duration lease = found.lease(config);
    String interrupted =
        "renewals were interrupted for at most " + found.longest().toMillis() + " ms";
    if (config.shortestLease().isPresent()) {
      return interrupted
          + ", so a leader gets a lease of "
          + lease.toMillis()
          + " ms"
          + leases(leaderLeases)
          + ", and failover takes "
          + roughly(timing.patience(lease))
          + learningRemark(found, config);
    }
    if (found.observed().compareTo(MIN_OBSERVATION) < 0) {
      return interrupted + ", in only " + duration(found.observed()) + " of observation";
    }
    // A command's file may specify a different lease than the nodes use.
    Duration longest =
        leaderLeases.values().stream().max(Duration::compareTo).orElse(timing.lease());
    String currentFailover = roughly(timing.patience(longest));
    String withAuto = roughly(timing.patience(lease));
    return interrupted
        + "; failover takes "
        + currentFailover
        + (longest.equals(timing.lease()) ? "" : leases(leaderLeases))
        + ". primacy.election.timing.lease = auto would choose "
        + lease.toMillis()
        + " ms"
        + (withAuto.equals(currentFailover) ? "" : ", for a failover in " + withAuto)
        + learningRemark(found, config);
  }

  private static String roughly(Duration duration) {
    String format = duration.toSeconds() < 10 ? "about %.1f s" : "about %.0f s";
    return String.format(Locale.ROOT, format, duration.toMillis() / 1000.0);
  }

  private static String leases(Map<String, Duration> leaderLeases) {
    return leaderLeases.isEmpty()
        ? ""
        : leaderLeases.entrySet().stream()
            .map(leader -> leader.getKey() + "'s lease is " + leader.getValue().toMillis() + " ms")
            .collect(Collectors.joining(", ", " (", ")"));
  }

  /** Returns whether longer observation of the same renewals would lead to a different lease. */
  static boolean isLearning(Interruptions found, ElectionsConfig config) {
    return !learningRemark(found, config).isEmpty();
  }

  /** Returns a remark that the lease will shrink with longer observation, or "" if it will not. */
  private static String learningRemark(Interruptions found, ElectionsConfig config) {
    Duration later = new Interruptions(found.longest(), WEEK).lease(config);
    return later.equals(found.lease(config))
        ? ""
        : ". That is based on only "
            + duration(found.observed())
            + " of observation; after a week like this, the lease would be "
            + later.toMillis()
            + " ms";
  }
}
