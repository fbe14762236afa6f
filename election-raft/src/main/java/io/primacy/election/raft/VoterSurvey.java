package io.primacy.election.raft;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.embedded.VoterAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks all voters for their state. Callers share a survey that is under way. Thread-safe. */
final class VoterSurvey {

  private final List<VoterAddress> members;
  private final Function<VoterAddress, CompletableFuture<VoterStatus>> probe;
  private @Nullable CompletableFuture<List<VoterStatus>> lastSurvey; // Guarded by this.
  private long lastStartNanos; // Guarded by this.

  /**
   * Creates a survey of the given voters.
   *
   * @param probe finds out one voter's state; must not block, and must complete within a timeout
   */
  VoterSurvey(
      List<VoterAddress> members, Function<VoterAddress, CompletableFuture<VoterStatus>> probe) {
    this.members = members;
    this.probe = probe;
  }

  /**
   * Returns the states of all voters. Starts a new survey unless the last one is still running or
   * is recent enough.
   *
   * @param maxAge how long ago a finished survey may have begun for its result to be reused
   */
  synchronized CompletableFuture<List<VoterStatus>> result(Duration maxAge) {
    long now = System.nanoTime();
    if (lastSurvey == null || (lastSurvey.isDone() && now - lastStartNanos >= maxAge.toNanos())) {
      List<CompletableFuture<VoterStatus>> statuses = members.stream().map(probe).toList();
      lastStartNanos = now;
      lastSurvey =
          CompletableFuture.allOf(statuses.toArray(CompletableFuture[]::new))
              .thenApply(_ -> statuses.stream().map(CompletableFuture::join).toList());
    }
    return lastSurvey.copy();
  }

  /**
   * Corrects a probed status with the JGroups view (the list of live members) of a serving voter. A
   * probe alone can mislead: an isolated voter still serves reads for a moment, and a firewall may
   * block only the client port of a healthy voter.
   */
  static VoterStatus correctByView(VoterStatus status, boolean isInView) {
    if (status.state() == State.UP_TO_DATE && !isInView) {
      return new VoterStatus(
          status.name(), status.node(), State.NOT_READY, "it is cut off from the other voters");
    }
    return isInView ? unreachableAsUnknown(status) : status;
  }

  /**
   * Turns {@code UNREACHABLE} into {@code UNKNOWN}, for a voter that may be working although this
   * process cannot reach its client port.
   */
  static VoterStatus unreachableAsUnknown(VoterStatus status) {
    return status.state() == State.UNREACHABLE
        ? new VoterStatus(
            status.name(),
            Optional.empty(),
            State.UNKNOWN,
            "its port for clients cannot be reached (" + status.detail() + ")")
        : status;
  }
}
