package io.primacy.testing;

/**
 * An executor for tasks that block, as in {@code runAsync(task, OwnThread::start)}. The default one
 * has a single thread with JDK 25 on two cores, so a second task would never start.
 */
public final class OwnThread {

  private OwnThread() {}

  /** Runs the task on a new daemon thread. */
  public static void start(Runnable task) {
    Thread thread = new Thread(task, "test-task");
    thread.setDaemon(true);
    thread.start();
  }
}
