package io.primacy.election.node.exec;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.node.config.StopMode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** What differs between a job that runs once and a service that is restarted. Thread-safe. */
interface RunPolicy {

  StopMode defaultStopMode();

  /** Whether the program includes the processes that outlive its main process. */
  boolean waitsForChildren();

  /** Whether this exit code counts as a crash in {@link StopRules#killedAfterExit}. */
  boolean isCrash(int code);

  default void opened(Elections elections) {}

  Candidacy adjust(Candidacy candidacy);

  /** Sets what to call when the result of {@link #adjust} changes. */
  void adjustedBy(Runnable refreshCandidacy);

  /** Whether the program may start, now that this node leads. */
  boolean admit() throws InterruptedException, ExecutionException;

  /** The program's own code is about to run. */
  default void starting() {}

  /** Whether the program has been started for the last time. */
  boolean isLastRun();

  /** Throws if that makes the start a failure. */
  void exitedBeforeReady(Leadership leadership, int code) throws IOException, InterruptedException;

  /** Gives up the leadership. Returns the delay before this node starts the program again. */
  Optional<Duration> exited(ProgramExit exit);

  /** All processes of a leadership have ended. */
  void stopped(Stop stop, EndReason reason);

  /** The leadership is over, even if stopping the program has failed. */
  void released();

  /** The exit code of the node. */
  int exitCode();

  /**
   * What the end of a leadership found.
   *
   * @param hadStarted whether the shell was told to exec the program
   * @param wasRunning whether the main process ran until then
   */
  record Stop(int code, boolean hadStarted, boolean wasRunning) {}
}
