package io.primacy.election.node.exec;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * The behaviour of {@code primacy exec} that differs between a job that runs once ({@link
 * OncePolicy}) and a service that is restarted ({@link ServicePolicy}). Implementations are
 * thread-safe.
 */
interface RunPolicy {

  /** Returns whether the node waits for child processes that outlive the program's main process. */
  boolean waitsForChildren();

  /** Returns whether this exit code counts as a crash in {@link StopRules#killedAfterExit}. */
  boolean isCrash(int code);

  /** Called once the node has opened its elections. */
  default void opened(Elections elections) {}

  /** Returns the candidacy with this policy's attributes and eligibility applied. */
  Candidacy adjust(Candidacy candidacy);

  /** Sets what to call when the result of {@link #adjust} changes. */
  void setCandidacyRefresher(Runnable refreshCandidacy);

  /** Returns whether the program may start, now that this node leads. */
  boolean admit() throws InterruptedException, ExecutionException;

  /** Called just before the launching shell execs the program. */
  default void starting() {}

  /** Returns whether the program has been started for the last time. */
  boolean isLastRun();

  /** Called if the program exits before it is ready. Throws if that counts as a failed start. */
  void exitedBeforeReady(Leadership leadership, int code) throws IOException, InterruptedException;

  /**
   * Called when the program has exited without being asked to. Arranges for the leadership to end,
   * and returns the delay before this node restarts the program, if one is known.
   */
  Optional<Duration> exited(ProgramExit exit);

  /** Called when a leadership is ending and all its processes have exited. */
  void stopped(Stop stop, EndReason reason);

  /** Called last when a leadership ends, even if stopping the program has failed. */
  void released();

  /** Returns the code with which the node's process exits. */
  int exitCode();

  /**
   * The result of stopping a program.
   *
   * @param code the exit code of the main process
   * @param hadStarted whether the launching shell was told to exec the program
   * @param wasRunning whether the main process was still running when the stop began
   */
  record Stop(int code, boolean hadStarted, boolean wasRunning) {}
}
