package io.primacy.election.node.http;

import io.primacy.election.SessionView;
import io.primacy.election.internal.FailureText;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.health.HealthCheck;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of an HTTP probe such as {@code /ready}, computed only from the node's in-memory
 * state.
 *
 * @param failureReason why the probe fails; empty if it passes
 */
record Probe(Optional<String> no) {

  private static final Probe YES = new Probe(Optional.empty());

  private static Probe no(String why) {
    return new Probe(Optional.of(why));
  }

  boolean yes() {
    return no.isEmpty();
  }

  /** Checks whether this node accepts work: it leads, and its components have started. */
  static Probe active(ElectionStatus status) {
    if (status.isActive()) {
      return YES;
    }
    return status.state().phase() == LifecycleState.Phase.ACTIVE
        ? no("its leadership of " + status.election() + " is over")
        : no(why(status));
  }

  /**
   * Checks whether this node could take over: it is a candidate with a valid session and does not
   * lead.
   */
  static Probe standby(ElectionStatus status, SessionView session) {
    if (status.state().phase() != LifecycleState.Phase.STANDBY) {
      return no(why(status));
    }
    return isValid(session) ? YES : no(why(session));
  }

  /** Checks whether this node leads, starts to lead, or could take over, in all given elections. */
  static Probe ready(List<ElectionStatus> statuses, SessionView session) {
    if (!isValid(session)) {
      return no(why(session));
    }
    return statuses.stream()
        .filter(status -> !takesPart(status.state().phase()))
        .findFirst()
        .map(status -> no(why(status)))
        .orElse(YES);
  }

  /** Checks whether the process works: its elections have not failed, and their event loop runs. */
  static Probe live(Optional<String> refusal, boolean beats) {
    if (refusal.isPresent()) {
      return no(refusal.get());
    }
    return beats ? YES : no("its event loop has not run for at least one lease");
  }

  /**
   * Checks whether this process is fit to replace a working process, as in a rolling update. A
   * drain and an unreachable store do not count, because they say nothing about this process.
   */
  static Probe healthy(Optional<String> problem, List<HealthCheck.Status> checks) {
    Stream<String> failed = checks.stream().filter(check -> !check.healthy()).map(Probe::why);
    List<String> reasons = Stream.concat(problem.stream(), failed).toList();
    return reasons.isEmpty() ? YES : no(String.join("; ", reasons));
  }

  private static boolean takesPart(LifecycleState.Phase state) {
    return switch (state) {
      case STANDBY, ACTIVATING, ACTIVE -> true;
      case PASSIVE, DRAINING, FAILED -> false;
    };
  }

  private static boolean isValid(SessionView session) {
    return session.state() == SessionView.State.OPEN && !session.remaining().isZero();
  }

  private static String why(SessionView session) {
    String state =
        session.state() == SessionView.State.OPEN
            ? "over"
            : session.state().name().toLowerCase(Locale.ROOT);
    return "its session is " + state + with(session.detail());
  }

  private static String why(ElectionStatus status) {
    LifecycleState state = status.state();
    return "it is " + state.phase().word() + " in " + status.election() + with(state.detail());
  }

  private static String why(HealthCheck.Status check) {
    return "its health check '"
        + check.name()
        + "' does not pass"
        + with(FailureText.redact(check.detail()));
  }

  private static String with(String detail) {
    return detail.isEmpty() ? "" : ": " + detail;
  }
}
