package io.primacy.election.node.http;

import io.primacy.election.SessionView;
import io.primacy.election.internal.text.FailureText;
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
record Probe(Optional<String> failureReason) {

  private static final Probe PASSING = new Probe(Optional.empty());

  private static Probe failing(String reason) {
    return new Probe(Optional.of(reason));
  }

  boolean passes() {
    return failureReason.isEmpty();
  }

  /** Checks whether this node accepts work: it leads, and its components have started. */
  static Probe active(ElectionStatus status) {
    if (status.isActive()) {
      return PASSING;
    }
    return status.state().phase() == LifecycleState.Phase.ACTIVE
        ? failing("its leadership of " + status.election() + " is over")
        : failing(describe(status));
  }

  /**
   * Checks whether this node could take over: it is a candidate with a valid session and does not
   * lead.
   */
  static Probe standby(ElectionStatus status, SessionView session) {
    if (status.state().phase() != LifecycleState.Phase.STANDBY) {
      return failing(describe(status));
    }
    return isValid(session) ? PASSING : failing(describe(session));
  }

  /** Checks whether this node leads, starts to lead, or could take over, in all given elections. */
  static Probe ready(List<ElectionStatus> statuses, SessionView session) {
    if (!isValid(session)) {
      return failing(describe(session));
    }
    return statuses.stream()
        .filter(status -> !takesPart(status.state().phase()))
        .findFirst()
        .map(status -> failing(describe(status)))
        .orElse(PASSING);
  }

  /** Checks whether the process works: its elections have not failed, and their event loop runs. */
  static Probe live(Optional<String> nodeFailure, boolean isLoopRunning) {
    if (nodeFailure.isPresent()) {
      return failing(nodeFailure.get());
    }
    return isLoopRunning ? PASSING : failing("its event loop has not run for at least one lease");
  }

  /**
   * Checks whether this process is fit to replace a working process, as in a rolling update. A
   * drain and an unreachable store do not count, because they say nothing about this process.
   */
  static Probe healthy(Optional<String> problem, List<HealthCheck.Status> checks) {
    Stream<String> failed = checks.stream().filter(check -> !check.healthy()).map(Probe::describe);
    List<String> reasons = Stream.concat(problem.stream(), failed).toList();
    return reasons.isEmpty() ? PASSING : failing(String.join("; ", reasons));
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

  private static String describe(SessionView session) {
    String state =
        session.state() == SessionView.State.OPEN
            ? "over"
            : session.state().name().toLowerCase(Locale.ROOT);
    return "its session is " + state + detailSuffix(session.detail());
  }

  private static String describe(ElectionStatus status) {
    LifecycleState state = status.state();
    return "it is "
        + state.phase().word()
        + " in "
        + status.election()
        + detailSuffix(state.detail());
  }

  private static String describe(HealthCheck.Status check) {
    return "its health check '"
        + check.name()
        + "' does not pass"
        + detailSuffix(FailureText.redact(check.detail()));
  }

  private static String detailSuffix(String detail) {
    return detail.isEmpty() ? "" : ": " + detail;
  }
}
