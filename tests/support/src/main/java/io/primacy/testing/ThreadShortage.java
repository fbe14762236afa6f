package io.primacy.testing;

import static io.primacy.testing.Await.await;

import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Simulates a limit on threads without disturbing other tests. It applies to the thread that
 * creates this object and to that thread's later descendants, so create it before the code under
 * test. The error comes from the constructor of {@link Thread}, whereas a real limit fails {@code
 * start}.
 */
public final class ThreadShortage implements AutoCloseable {

  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean isActive;

  @SuppressWarnings("ThreadLocalUsage") // Each instance marks its own family of threads.
  private final InheritableThreadLocal<Boolean> family =
      new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean isMember) {
          if (!isMember || isCreatingAForkJoinWorker()) {
            return false;
          }
          if (isActive) {
            refusals.incrementAndGet();
            throw new OutOfMemoryError("unable to create native thread, says a test");
          }
          return true;
        }
      };

  public ThreadShortage() {
    family.set(true);
  }

  /* JUnit adds such a worker when a test blocks, and runs other tests on it. */
  private static boolean isCreatingAForkJoinWorker() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals(ForkJoinWorkerThread.class.getName())
                    && frame.getMethodName().equals("<init>")));
  }

  /** Limits the shortage to the threads that this one has started so far, and their descendants. */
  public void exemptThisThread() {
    family.remove();
  }

  public void begin() {
    isActive = true;
  }

  /** Waits until this many threads could not be created. */
  public void awaitRefusals(int count) {
    await(count + " threads are refused").until(refusals::get, found -> found >= count);
  }

  public void end() {
    isActive = false;
  }

  @Override
  public void close() {
    end();
    exemptThisThread();
  }
}
