package io.primacy.election.node.exec;

import io.primacy.election.Candidacy;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a program in every leadership, and steps down for a while whenever it exits. */
final class ServicePolicy implements RunPolicy {

  private final RestartBackoff backoff;
  private volatile Runnable candidacyRefresher = () -> {}; // Set once.
  private volatile int exitCode;

  /*
   * Cleared after the program has exited successfully. That is not a health failure, but this node
   * must not lead again during the restart delay.
   */
  private volatile boolean eligible = true;

  ServicePolicy(RestartBackoff backoff) {
    this.backoff = backoff;
  }

  @Override
  public boolean waitsForChildren() {
    return false;
  }

  @Override
  public boolean isCrash(int code) {
    return code != 0;
  }

  @Override
  public Candidacy adjust(Candidacy candidacy) {
    return candidacy.withEligible(candidacy.eligible() && eligible);
  }

  @Override
  public void setCandidacyRefresher(Runnable refreshCandidacy) {
    candidacyRefresher = refreshCandidacy;
  }

  @Override
  public boolean admit() {
    return true;
  }

  @Override
  public boolean isLastRun() {
    return false;
  }

  @Override
  public void exitedBeforeReady(Leadership leadership, int code) throws IOException {
    throw new IOException("the program ended with exit code " + code + " before it was ready");
  }

  @Override
  public Optional<Duration> exited(ProgramExit exit) {
    Optional<Duration> delay = backoff.recordExit(exit);
    if (exit.isSuccess()) {
      setEligible(false);
    }
    return delay;
  }

  @Override
  public void stopped(Stop stop, EndReason reason) {
    exitCode = reason == EndReason.CLOSED && stop.wasRunning() ? stop.code() : 0;
  }

  @Override
  public void released() {
    if (!eligible) {
      CompletableFuture.delayedExecutor(
              backoff.remainingNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> setEligible(true));
    }
  }

  private void setEligible(boolean value) {
    eligible = value;
    candidacyRefresher.run();
  }

  /**
   * Returns the program's exit code if the program was stopped because this node shut down. Returns
   * 0 otherwise, and also if the program simply died of the stop signal.
   */
  @Override
  public int exitCode() {
    return ProgramExit.isStopSignal(exitCode) ? 0 : exitCode;
  }
}
