package io.primacy.election.core.session;

import io.primacy.election.Application;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.store.CoreContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What this process tells other nodes and operators about itself in its session record.
 *
 * @param run the run id, which identifies this process
 * @param name a description of the process for display; empty if there is none
 * @param application the application that it belongs to, if that is known
 * @param refusedWrites how many of its writes a fence has rejected
 * @param movesTo the id of the new store, if the records are to move and this process is ready
 * @param sweeps whether its {@link SessionSweeper} is closing other nodes' expired sessions
 */
public record ProcessInfo(
    String run,
    String name,
    Supplier<Optional<Application>> application,
    RefusedWrites refusedWrites,
    Supplier<Optional<String>> movesTo,
    BooleanSupplier sweeps) {

  /** Adds this information to a record that is about to be written. */
  SessionRecord addTo(SessionRecord record, OptionalLong previousLastWrite) {
    return record
        .writtenBy(name, application.get())
        .withPreviousRenewal(previousLastWrite)
        .withRefusedWrites(refusedWrites.highestCounts())
        .withSweeping(sweeps.getAsBoolean())
        .withReadinessFor(movesTo.get());
  }

  /** Returns this node as other nodes see it. Any thread may call this. */
  NodeView view(
      String node, SessionStatus status, Interruptions interruptions, CoreContext context) {
    Lease lease = status.lease();
    long leaseNanos =
        lease == null ? context.timing().lease().toNanos() : lease.lastRenewal().lengthNanos();
    long remainingNanos = lease == null ? 0 : lease.remainingNanos();
    boolean isOpen = status.state() == SessionView.State.OPEN && remainingNanos > 0;
    long millisSinceRenewal =
        TimeUnit.NANOSECONDS.toMillis(Math.max(0, leaseNanos - remainingNanos));
    return new NodeView(
        node,
        // The record exists once there has been a session. Its version is not known here, hence 0.
        status.incarnation() > 0,
        0,
        status.incarnation(),
        isOpen,
        Duration.ofNanos(leaseNanos),
        isOpen
            ? OptionalLong.of(context.time().wallMillis() - millisSinceRenewal)
            : OptionalLong.empty(),
        application.get(),
        name.isEmpty() ? Optional.empty() : Optional.of(name),
        refusedWrites.highestCounts(),
        interruptions);
  }
}
