package io.primacy.election.core.loop;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.threads.Threads;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node. It stops running tasks after the first {@link Error}.
 *
 * <p>An {@link Error}, usually an {@link OutOfMemoryError}, can interrupt a change of state
 * anywhere, and a task that could not be submitted is lost. So nothing that follows can be trusted,
 * and the loop runs no more tasks. It only ends the node's leaderships, and retries that until
 * there is enough memory.
 *
 * <p>An exception, for example from a logger, aborts only its own task. The decisions that the task
 * would have made are made later.
 */
public final class NodeLoop implements EventLoop {

  private final EventLoop loop;
  private final UrgentLoop urgent;
  private final Runnable ending = this::end; // Allocated up front, in case memory runs out.
  private final Runnable urgentFirst = this::runUrgent;
  private @Nullable Runnable whenFailed; // Confined to the loop once it is set.
  private Runnable afterException = () -> {}; // Set before the first task.
  private boolean ended; // Confined to the loop.
  private volatile @Nullable Error failure;

  public NodeLoop(EventLoop loop, TimeSource time) {
    this.loop = loop;
    this.urgent = new UrgentLoop(this, time, this::fail);
  }

  /** A high-priority view of this loop. Its tasks and timers run before those submitted here. */
  public EventLoop urgent() {
    return urgent;
  }

  /** Sets the task that runs on the loop after an error. It is repeated if it throws. */
  public void whenFailed(Runnable action) {
    whenFailed = action;
    if (failure != null) {
      loop.execute(ending);
    }
  }

  /** Sets what runs on the loop after a task has thrown an exception. */
  public void afterException(Runnable action) {
    afterException = action;
  }

  /** The first error, if there was one. */
  public @Nullable Error failure() {
    return failure;
  }

  /** Runs a task even if the loop has failed. */
  public void executeAfterFailure(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(() -> run(task));
    } catch (Error e) {
      fail(e);
      throw e;
    }
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    try {
      return loop.schedule(delay, () -> run(task));
    } catch (Error e) {
      fail(e);
      throw e;
    }
  }

  @Override
  public void close() {
    loop.close();
  }

  private void fail(Error error) {
    if (failure == null) {
      failure = error;
    }
    try {
      loop.execute(ending);
    } catch (Error noMemory) {
      // The next task or timer notices the failure. There is always a timer while a session is
      // open.
    }
  }

  /* Runs at most one urgent task before each ordinary one, so that neither kind starves. */
  private void run(Runnable task) {
    RuntimeException failed = null;
    try {
      runNow(urgentFirst);
    } catch (RuntimeException e) {
      failed = e;
    }
    try {
      runNow(task);
    } catch (RuntimeException e) {
      if (failed == null) {
        throw e;
      }
      failed.addSuppressed(e);
    }
    if (failed != null) {
      throw failed;
    }
  }

  private void runUrgent() {
    Runnable task = urgent.next();
    if (task != null) {
      task.run();
    }
  }

  private void runNow(Runnable task) {
    if (failure == null) {
      try {
        task.run();
        return;
      } catch (RuntimeException e) {
        afterException.run();
        throw e;
      } catch (Error e) {
        failure = e;
      }
    }
    end();
  }

  private void end() {
    Runnable action = whenFailed;
    while (!ended && action != null) {
      try {
        action.run();
        ended = true;
      } catch (RuntimeException | Error e) {
        Threads.pauseForMemory(); // This thread has nothing else to do.
      }
    }
  }

  /**
   * The environment for a backend. An error in one of the backend's own loops fails this loop too,
   * because the backend may have lost a result that the node waits for.
   */
  public Environment reportingErrorsOf(Environment environment) {
    return new Environment() {
      @Override
      public TimeSource time() {
        return environment.time();
      }

      @Override
      public EventLoop newLoop(String name) {
        return new ReportingLoop(environment.newLoop(name));
      }

      @Override
      public Executor newCallbacks(String name) {
        return environment.newCallbacks(name);
      }

      @Override
      public long nonce() {
        return environment.nonce();
      }
    };
  }

  private final class ReportingLoop implements EventLoop {

    private final EventLoop ofBackend;

    ReportingLoop(EventLoop ofBackend) {
      this.ofBackend = ofBackend;
    }

    @Override
    public void execute(Runnable task) {
      report(() -> ofBackend.execute(() -> report(task)));
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      try {
        return ofBackend.schedule(delay, () -> report(task));
      } catch (Error e) {
        fail(e);
        throw e;
      }
    }

    @Override
    public void close() {
      ofBackend.close();
    }

    private void report(Runnable task) {
      try {
        task.run();
      } catch (Error e) {
        fail(e);
        throw e;
      }
    }
  }
}
