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
import org.jspecify.annotations.Nullable;

/**
 * Ends the wait of {@code exec --once} for the leadership if the run is skipped, times out or is
 * refused by the store. Either the program is admitted or the run is given up, never both.
 * Thread-safe.
 */
final class RunGate {

  private static final long POLL_MILLIS = 250;

  private final Elections elections;
  private final String election;
  private final OnceOptions options;
  private final EventSink events;
  private final Runnable closeNode;

  // All guarded by this.
  private @Nullable OtherHolders otherHolders;
  private @Nullable ElectionView latestView;
  private Duration longestLease;
  private WaitRules.Progress progress = WaitRules.Progress.startingAt(System.nanoTime());
  private boolean isAdmitted;
  private boolean hasLedBefore;
  private Optional<Integer> exitCode = Optional.empty();

  /**
   * Creates a gate that is idle until {@link #start} is called.
   *
   * @param closeNode must begin to close the node, without waiting
   */
  RunGate(
      Elections elections,
      String election,
      OnceOptions options,
      EventSink events,
      Runnable closeNode) {
    this.elections = elections;
    this.election = election;
    this.options = options;
    this.events = events;
    this.closeNode = closeNode;
    this.longestLease = elections.config().timing().lease();
  }

  /** Begins to watch the election. Does not wait. */
  void start() {
    CompletableFuture<Void> first = read();
    NodeThreads.start("run-gate", () -> watch(first));
  }

  /** Returns the command's exit code, if the run was given up. */
  synchronized Optional<Integer> exitCode() {
    return exitCode;
  }

  /** Returns whether the program may start, now that this node leads. */
  boolean admit() throws InterruptedException, ExecutionException {
    if (options.noWait()) {
      // Reads once more, because the previous leader may just have done the job and handed over.
      read().get();
    }
    synchronized (this) {
      isAdmitted = exitCode.isEmpty();
      return isAdmitted;
    }
  }

  /** Continues the wait, because a leadership ended before the program could start. */
  synchronized void resume() {
    isAdmitted = false;
    hasLedBefore = true;
  }

  private synchronized boolean isWaiting() {
    return !isAdmitted && exitCode.isEmpty();
  }

  /* Never waits for a read, because the timeouts also apply while the store does not answer. */
  private void watch(CompletableFuture<Void> first) {
    CompletableFuture<Void> reading = first;
    try {
      while (exitCode().isEmpty()) {
        Thread.sleep(POLL_MILLIS);
        if (isWaiting()) {
          reading = reading.isDone() ? read() : reading;
          giveUpIfTimedOut(elections.session());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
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
        .thenApply(session ->
            Optional.of(session)
                .filter(_ -> session.open() && session.incarnation() == leader.incarnation()));
  }

  private synchronized void observe(ElectionView view, Optional<NodeView> leader) {
    latestView = view;
    if (!options.noWait()) {
      return;
    }
    longestLease =
        leader
            .map(NodeView::lease)
            .filter(lease -> lease.compareTo(longestLease) > 0)
            .orElse(longestLease);
    Reading now = new Reading(view.transitions(), leader, elections.wallMillis());
    if (otherHolders == null) {
      otherHolders = new OtherHolders(now, options.startedAt());
    }
    otherHolders
        .find(now, new Holder(elections.node(), elections.session().incarnation()), hasLedBefore)
        .ifPresent(node ->
            giveUp(
                options.conflictCode().orElse(ExitCode.OK), ProgramEvents.skipped(election, node)));
  }

  private synchronized void giveUpIfTimedOut(SessionView session) {
    progress = progress.after(session, System.nanoTime());
    new WaitRules(election, options)
        .check(progress, elections.node(), session, Optional.ofNullable(latestView), longestLease)
        .ifPresent(verdict ->
            giveUp(verdict.exitCode(), ProgramEvents.notRun(election, verdict.reason())));
  }

  private synchronized void giveUp(int code, NodeEvent event) {
    if (isWaiting()) {
      exitCode = Optional.of(code);
      events.accept(event.with("exitCode", code));
      closeNode.run();
    }
  }
}
