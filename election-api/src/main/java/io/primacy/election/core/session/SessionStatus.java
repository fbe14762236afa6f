package io.primacy.election.core.session;

import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.store.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session for callers on any thread. Immutable, except for the remaining time of the
 * lease.
 */
public record SessionStatus(
    SessionView.State state, long incarnation, @Nullable Lease lease, String detail) {

  public static final SessionStatus NONE = new SessionStatus(SessionView.State.NONE, 0, null, "");

  static SessionStatus of(
      long incarnation,
      boolean open,
      boolean wanted,
      @Nullable Lease lease,
      Optional<OtherProcess> other,
      boolean searchingForName) {
    if (open) {
      return new SessionStatus(SessionView.State.OPEN, incarnation, lease, "");
    }
    if (!wanted) {
      return NONE;
    }
    if (other.filter(OtherProcess::renewed).isPresent()) {
      return new SessionStatus(
          SessionView.State.REFUSED, incarnation, null, duplicateProcessMessage(other));
    }
    if (searchingForName) {
      return new SessionStatus(
          SessionView.State.OPENING, incarnation, null, "looking for a free node name");
    }
    String waitingFor =
        other.isPresent()
            ? "waiting until an earlier process of this node is proven gone"
            : "waiting for the store";
    return new SessionStatus(SessionView.State.OPENING, incarnation, null, waitingFor);
  }

  static String duplicateProcessMessage(Optional<OtherProcess> other) {
    SessionRecord last = other.orElseThrow().lastSession();
    return "another process runs as this node ("
        + last.process().map(process -> process + ", ").orElse("")
        + "incarnation "
        + last.incarnation()
        + "); this one takes over when that one ends. If both should run, give one of them"
        + " another primacy.election.node";
  }

  /**
   * Converts this status to the public view.
   *
   * @param failure why a record cannot be read at present
   * @param refusal why the store rejects this process
   */
  public SessionView view(Optional<String> failure, Optional<Refusal> refusal) {
    boolean needsStore = state == SessionView.State.OPEN || state == SessionView.State.OPENING;
    String details =
        Stream.concat(Stream.of(detail), failure.filter(message -> needsStore).stream())
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(". "));
    Lease openLease = state == SessionView.State.OPEN ? lease : null;
    // The length is read before the remaining time, so that a concurrent renewal cannot make the
    // time since the last renewal look too long.
    long length = openLease == null ? 0 : openLease.lastRenewal().lengthNanos();
    return new SessionView(
        state,
        incarnation,
        openLease == null ? Duration.ZERO : Duration.ofNanos(openLease.remainingNanos()),
        openLease == null ? Renewals.NONE : openLease.renewals(),
        details,
        refusal.filter(_ -> needsStore).map(Refusal::message),
        refusal.filter(_ -> needsStore).flatMap(Refusal::recovery),
        Interruptions.NONE,
        Duration.ofNanos(length));
  }
}
