package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.election.TaskContender;
import io.primacy.election.threads.Threads;

/**
 * The application's code that runs while its node is the leader. A contender is not a candidate:
 * the candidate is the node. For work that is one loop, {@link #whileLeading} creates the
 * contender. Otherwise, implement both methods:
 *
 * <pre>{@code
 * class Posting implements Contender {
 *   public void granted(Leadership leadership) {
 *     ledger.startPosting(leadership); // Starts a thread, and returns.
 *   }
 *
 *   public void revoked(Leadership leadership, EndReason reason) {
 *     ledger.stopPosting(); // Returns when the work has stopped.
 *   }
 * }
 * elections.election("ledger").campaign(Candidacy.plain(), new Posting());
 * }</pre>
 *
 * <p>The methods are called on a thread for user code, one call at a time for each election, and
 * never while a lock is held. A call that blocks delays the next call of the same election, but the
 * leadership still ends on time, and other elections continue. If the call still blocks one lease
 * after the leadership has ended, the node is not eligible until the call returns. The methods may
 * call all methods of this library, including {@code close()}.
 *
 * <p>For each {@link FencingToken}, {@code granted} is called at most once, followed by exactly one
 * {@code revoked}, in the order of the tokens. If a leadership ends before {@code granted} could be
 * called, neither is called.
 */
public interface Contender {

  /** The work of {@link #whileLeading}. */
  @FunctionalInterface
  interface Task {

    /**
     * Works until the thread is interrupted. Return only when all work has ended, including that of
     * other threads.
     *
     * @param leadership check {@link Leadership#isHeld} before each action
     */
    void run(Leadership leadership) throws Exception;
  }

  /**
   * Returns a contender that runs a task on a new daemon thread for each leadership. When the
   * leadership is to end, it interrupts that thread once, and waits for it as {@link #revoked}
   * describes. The task may then throw the {@link InterruptedException}.
   *
   * <p>If the task ends by itself, the leadership ends, and the node remains a candidate:
   *
   * <ul>
   *   <li>If it returns, the node is {@linkplain EndReason#NOT_ELIGIBLE not eligible} for one
   *       renewal interval, so that another node can take over. An operator's pause keeps it out
   *       until the pause ends.
   *   <li>If it throws, the work has {@linkplain EndReason#CONTENDER_FAILED failed}, as if {@link
   *       #granted} had thrown.
   * </ul>
   *
   * <p>The task may call all methods of this library; {@code close()} does not wait there. Several
   * elections can share the contender, and each runs the task on its own thread. A contender that
   * delegates to this one must call {@code granted} on the thread on which it was called itself.
   */
  static Contender whileLeading(Task task) {
    return new TaskContender(requireNonNull(task, "task"), Threads.PLATFORM);
  }

  /**
   * Returns a contender that does nothing, for an application that only checks whether it is the
   * leader.
   */
  static Contender withoutWork() {
    return new Contender() {
      @Override
      public void granted(Leadership leadership) {}

      @Override
      public void revoked(Leadership leadership, EndReason reason) {}
    };
  }

  /**
   * Called when this node has become the leader. Start the leader's work, then return.
   *
   * @param leadership check {@link Leadership#isHeld} before each action
   * @throws Exception to end the leadership: {@link #revoked} follows, another node can lead, and
   *     this one can lead again after a delay
   */
  void granted(Leadership leadership) throws Exception;

  /**
   * Called when the leadership ends. Stop the work that {@link #granted} started, then return. If
   * the reason {@linkplain EndReason#isOrderly() is orderly}, finish the work while {@link
   * Leadership#isHeld} is true. That lasts at most for the drain limit, but a planned handover
   * waits until this call has returned, so wait here for the work's threads. Only after a failed
   * health check, failed work or a lost lease can another node lead sooner. If the reason is not
   * orderly, the leadership has already ended.
   *
   * @throws Exception if stopping fails; the exception is logged, and the leadership ends in any
   *     case
   */
  void revoked(Leadership leadership, EndReason reason) throws Exception;
}
