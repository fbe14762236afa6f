package io.primacy.election.node.exec;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.Elections;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.exec.OtherHolders.Reading;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends the wait of {@code exec --once} if the run is skipped, times out or is refused by the store.
 * Either the program is admitted or the run is given up, never both. Thread-safe.
 */
final class RunGate {

  private static final long POLL_MILLIS = 250;
  private static final Duration CONNECTING = Duration.ofSeconds(10);

  /** A database also refuses calls for a moment during a switchover. */
  private static final Duration LASTING_REFUSAL = Duration.ofSeconds(3);

  private final Elections elections;
  private final String election;
  private final OnceOptions options;
  private final EventSink events;
  private final Runnable exit;
  private final long begun = System.nanoTime();

  // All guarded by this.
  private @Nullable OtherHolders others;
  private @Nullable ElectionView latest;
  private Duration longestLease;
  private long unrefusedAt = begun;
  private boolean isAdmitted;
  private boolean hasHeld;
  private Optional<Integer> exitCode = Optional.empty();

  /**
   * @param exit must begin to close the node, without waiting
   */
  RunGate(
      Elections elections, String election, OnceOptions options, EventSink events, Runnable exit) {
    this.elections = elections;
    this.election = election;
    this.options = options;
    this.events = events;
    this.exit = exit;
    this.longestLease = elections.config().timing().lease();
  }

  /** Begins to watch the election. Does not wait. */
  void start() {
    CompletableFuture<Void> first = read();
    NodeThreads.start("run-gate", () -> watch(first));
  }

  /** The command's exit code, if the run was given up. */
  synchronized Optional<Integer> exitCode() {
    return exitCode;
  }

  /** Whether the program may start, now that this node leads. */
  boolean admit() throws InterruptedException, ExecutionException {
    if (options.noWait()) {
      read().get(); // The leadership may come straight from a holder that has done the job.
    }
    synchronized (this) {
      isAdmitted = exitCode.isEmpty();
      return isAdmitted;
    }
  }

  /** Continues the wait, because a leadership ended before the program could start. */
  synchronized void resume() {
    isAdmitted = false;
    hasHeld = true;
  }

  private synchronized boolean isWaiting() {
    return !isAdmitted && exitCode.isEmpty();
  }

  /* Never waits for a read, because the limits also apply while the store does not answer. */
  private void watch(CompletableFuture<Void> first) {
    CompletableFuture<Void> reading = first;
    try {
      while (exitCode().isEmpty()) {
        Thread.sleep(POLL_MILLIS);
        if (isWaiting()) {
          reading = reading.isDone() ? read() : reading;
          SessionView session = elections.session();
          checkRefusal(session.refusal().filter(any -> !isRecovering()));
          checkTimeout(session);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /* A store refuses calls during a recovery too, but that usually ends by itself. */
  private boolean isRecovering() {
    return elections
        .operations()
        .pendingRecovery()
        .toCompletableFuture()
        .handle((pending, failure) -> failure == null && pending.isPresent())
        .completeOnTimeout(false, 1, TimeUnit.SECONDS)
        .join();
  }

  private CompletableFuture<Void> read() {
    return elections
        .operations()
        .election(election)
        .thenCompose(view -> leaderOf(view).thenAccept(leader -> observe(view, leader)))
        .toCompletableFuture();
  }

  private CompletionStage<Optional<NodeView>> leaderOf(ElectionView view) {
    if (view.leader().isEmpty() || !options.noWait()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Holder leader = view.leader().get();
    return elections
        .operations()
        .node(leader.node())
        .thenApply(
            session ->
                Optional.of(session)
                    .filter(
                        any -> session.open() && session.incarnation() == leader.incarnation()));
  }

  private synchronized void observe(ElectionView view, Optional<NodeView> leader) {
    latest = view;
    if (!options.noWait()) {
      return;
    }
    longestLease =
        leader
            .map(NodeView::lease)
            .filter(lease -> lease.compareTo(longestLease) > 0)
            .orElse(longestLease);
    Reading now = new Reading(view.transitions(), leader, elections.wallMillis());
    if (others == null) {
      others = new OtherHolders(now, options.startedAt());
    }
    others
        .find(now, new Holder(elections.node(), elections.session().incarnation()), hasHeld)
        .ifPresent(
            node ->
                giveUp(
                    options.conflictCode().orElse(ExitCode.OK),
                    ProgramEvents.skipped(election, node)));
  }

  private synchronized void checkRefusal(Optional<String> refusal) {
    if (refusal.isEmpty()) {
      unrefusedAt = System.nanoTime();
    } else if (System.nanoTime() - unrefusedAt >= LASTING_REFUSAL.toNanos()) {
      giveUp(ExitCode.UNAVAILABLE, ProgramEvents.notRun(election, refusal.get()));
    }
  }

  private synchronized void checkTimeout(SessionView session) {
    // A dead holder can cost a lease for its name, and another one for the election.
    Duration limit =
        options
            .timeout()
            .orElse(CONNECTING.plus(longestLease.multipliedBy(latest == null ? 1 : 3)));
    if (System.nanoTime() - begun < limit.toNanos()) {
      return;
    }
    String after = "Gave up after " + limit.toSeconds() + " s. ";
    if (latest == null || session.refusal().isPresent() || isStale(latest)) {
      giveUp(
          ExitCode.UNAVAILABLE,
          ProgramEvents.notRun(
              election,
              after + "The store cannot be used: " + session.refusal().orElse(session.detail())));
      return;
    }
    if (latest.directives().isDrained(elections.node())) {
      giveUp(
          ExitCode.TIMED_OUT,
          ProgramEvents.notRun(
              election,
              "%sThis node's name is drained. End that with 'primacy undrain %s --reason maintenance-done -n %s'"
                  .formatted(after, elections.node(), elections.config().namespace())));
      return;
    }
    Optional<String> holder = latest.leader().map(Holder::node);
    // With --no-wait, a living holder would have ended the wait, so this is no mere conflict.
    int code =
        options
            .conflictCode()
            .filter(any -> holder.isPresent() && !options.noWait())
            .orElse(ExitCode.TIMED_OUT);
    giveUp(
        code,
        ProgramEvents.notRun(
            election,
            "%sThe election is %s. See 'primacy explain %s -n %s'"
                .formatted(
                    after,
                    holder
                        .map(
                            node ->
                                (options.noWait() ? "not being taken over from " : "held by ")
                                    + node)
                        .orElse("free, but this node could not take it"),
                    election,
                    elections.config().namespace())));
  }

  private boolean isStale(ElectionView view) {
    return System.nanoTime() - view.seenAt() > longestLease.toNanos();
  }

  private synchronized void giveUp(int code, NodeEvent event) {
    if (isWaiting()) {
      exitCode = Optional.of(code);
      events.accept(event.with("exitCode", code));
      exit.run();
    }
  }
}
