package io.primacy.lab.manual;

import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;

/** For an example that locks keys: the holder counts as the leader, and a waiter as the standby. */
public abstract class LockingNode extends ExampleNode {

  private volatile boolean wantsKeys = true;
  private volatile boolean hasAsked;

  /** Runs the example once. It calls {@link #holdKeys} under the lock. */
  protected abstract void request() throws Exception;

  /** Works until the test asks for a handover. */
  public final void holdKeys() {
    startWork();
    while (wantsKeys && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(5_000_000);
    }
    stopWork();
  }

  @Override
  protected void run() throws Exception {
    while (true) {
      try {
        if (wantsKeys) {
          hasAsked = true;
          request();
        }
      } catch (RuntimeException e) {
        boolean wasBusy = e instanceof NoSuchElementException;
        if (!wasBusy && !injected.equals(e)) {
          throw e;
        }
      }
      Thread.sleep(10);
    }
  }

  @Override
  protected boolean hasJoined() {
    return hasAsked;
  }

  @Override
  protected boolean leads() {
    return isWorking;
  }

  @Override
  protected void giveWay() {
    wantsKeys = false;
  }

  @Override
  protected void standBy() {
    wantsKeys = true;
  }
}
