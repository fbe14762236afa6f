package io.primacy.election.node.exec;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.run.NodeCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The policy of {@code primacy exec --once}: runs a program once, and then exits with its exit
 * code.
 */
final class OncePolicy implements RunPolicy {

  /** The exit code if the program never started: the same as after SIGTERM. */
  private static final int NEVER_RAN = 128 + 15;

  private final String election;
  private final OnceOptions options;
  private final Duration lease;
  private final RestartBackoff backoff;
  private final EventSink events;
  private final Runnable closeNode;

  private volatile Optional<RunGate> gate = Optional.empty(); // Set once.
  private volatile Runnable candidacyRefresher = () -> {}; // Set once.
  private volatile boolean hasRun;
  private volatile boolean succeeded; // Whether the program has exited by itself with 0.
  private volatile int exitCode;

  OncePolicy(
      String election,
      OnceOptions options,
      Duration lease,
      RestartBackoff backoff,
      EventSink events,
      Runnable closeNode) {
    this.election = election;
    this.options = options;
    this.lease = lease;
    this.backoff = backoff;
    this.events = events;
    this.closeNode = closeNode;
  }

  @Override
  public boolean waitsForChildren() {
    return options.waitsForChildren();
  }

  @Override
  public boolean isCrash(int code) {
    return false;
  }

  @Override
  public void opened(Elections elections) {
    if (options.limitsWait()) {
      gate = Optional.of(new RunGate(elections, election, options, events, closeNode));
      gate.ifPresent(RunGate::start);
    }
  }

  @Override
  public Candidacy adjust(Candidacy candidacy) {
    Candidacy marked = NodeCommand.markOnce(candidacy);
    return succeeded ? NodeCommand.markSucceeded(marked) : marked;
  }

  @Override
  public void setCandidacyRefresher(Runnable refreshCandidacy) {
    candidacyRefresher = refreshCandidacy;
  }

  @Override
  public boolean admit() throws InterruptedException, ExecutionException {
    return !hasRun && (gate.isEmpty() || gate.get().admit());
  }

  @Override
  public void starting() {
    hasRun = true;
  }

  @Override
  public boolean isLastRun() {
    return hasRun;
  }

  @Override
  public void exitedBeforeReady(Leadership leadership, int code) throws InterruptedException {
    // Waits for the leadership to end. Returning earlier would complete the start, so the failed
    // run would be published as active just before the node closes.
    if (code != 0 && options.minHold().isZero()) {
      CountDownLatch closing = new CountDownLatch(1);
      leadership.ending().thenRun(closing::countDown);
      closing.await(lease.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public Optional<Duration> exited(ProgramExit exit) {
    if (!hasRun) {
      // The launching shell ended before it could exec the program, so the run is still due.
      return backoff.recordExit(exit);
    }
    if (exit.code() == 0) {
      succeeded = true;
      candidacyRefresher.run();
    }
    // The node keeps the leadership until --min-hold has passed.
    long remainingHoldNanos = options.minHold().minus(exit.uptime()).toNanos();
    CompletableFuture.delayedExecutor(remainingHoldNanos, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(closeNode);
    return Optional.empty();
  }

  @Override
  public void stopped(Stop stop, EndReason reason) {
    if (stop.hadStarted()) {
      exitCode = stop.code();
    }
  }

  @Override
  public void released() {
    if (hasRun) {
      closeNode.run();
    } else {
      gate.ifPresent(RunGate::resume);
    }
  }

  @Override
  public int exitCode() {
    return hasRun ? exitCode : gate.flatMap(RunGate::exitCode).orElse(NEVER_RAN);
  }
}
