package io.primacy.election.core.election;

import static io.primacy.election.core.election.ContenderCalls.GRANT;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.core.loop.Serial;
import io.primacy.election.internal.admin.TaskFailures;
import io.primacy.election.internal.text.FailureText;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The contender of {@link Contender#whileLeading}: {@code granted} starts a thread for the task,
 * and {@code revoked} interrupts that thread and waits for it. Thread-safe, because several
 * elections may share one instance.
 *
 * <p>A task that ends by itself must end its leadership, but {@link Leadership} has no method for
 * that. Nor can the election recognize this class, or this class the election's leadership: a
 * service, its metrics or the application may have wrapped both. So the election offers {@link
 * ContenderCalls#GRANT} for as long as it calls {@code granted}, which reaches this class through
 * any wrapper.
 */
public final class TaskContender implements Contender {

  /** Told on the task's thread that a task has ended although nobody asked it to. */
  interface Listener {

    /**
     * Ends the leadership.
     *
     * @param error what the task has thrown; empty if it has returned
     */
    void taskEnded(Leadership leadership, Optional<String> error);
  }

  /** The way back to the election that grants a leadership, which is not wrapped here. */
  record Grant(Leadership leadership, Listener listener, LogWriter log) {}

  private static final Logger LOG = System.getLogger(TaskContender.class.getName());

  private final Task task;
  private final ThreadFactory threads;
  private final List<Run> runs = new ArrayList<>(); // Guarded by itself.

  public TaskContender(Task task, ThreadFactory threads) {
    this.task = task;
    this.threads = threads;
    FailureText.initialize();
  }

  @Override
  public void granted(Leadership leadership) {
    Run run = new Run(leadership, GRANT.isBound() ? GRANT.get() : withoutElection(leadership));
    synchronized (runs) {
      runs.add(run); // Before the start, so that no thread runs that revoked cannot find.
    }
    run.start();
  }

  /** For a call from a unit test, or from a wrapper that has changed threads. */
  private static Grant withoutElection(Leadership leadership) {
    return new Grant(
        leadership,
        (held, _) ->
            LOG.log(
                Level.ERROR,
                "The task has ended, but "
                    + held
                    + " continues without work. A wrapper of Contender.whileLeading must call"
                    + " granted on the thread on which the election has called the wrapper."),
        new LogWriter());
  }

  /* Needs no memory, because the work counts as stopped if this method throws. */
  @Override
  public void revoked(Leadership leadership, EndReason reason) {
    Run run = remove(leadership.election(), leadership.token());
    if (run != null) {
      run.stop();
    }
  }

  /*
   * Looks for the name and the token, because a wrapper need not pass the same object to granted
   * and revoked. Elections in two namespaces can agree in both, and then the token's identity
   * decides.
   */
  @SuppressWarnings("ReferenceEquality")
  private @Nullable Run remove(String election, FencingToken token) {
    synchronized (runs) {
      int found = -1;
      for (int i = 0; i < runs.size(); i++) {
        Run run = runs.get(i);
        boolean matches = run.token.value() == token.value() && run.election.equals(election);
        if (matches && (found < 0 || run.token == token)) {
          found = i;
        }
      }
      return found < 0 ? null : runs.remove(found);
    }
  }

  /** The task of one leadership. */
  private final class Run {

    private final Leadership leadership;
    private final String election;
    private final FencingToken token;
    private final Grant grant;
    private final @Nullable Consumer<Throwable> failureHandler =
        TaskFailures.HANDLER.isBound() ? TaskFailures.HANDLER.get() : null;
    private volatile @Nullable Thread thread; // Null unless it has started.
    private volatile boolean isRevoked;

    Run(Leadership leadership, Grant grant) {
      this.leadership = leadership;
      this.election = leadership.election();
      this.token = leadership.token();
      this.grant = grant;
    }

    void start() {
      Thread created = Threads.newDaemon(threads, ThreadNames.task(election), this::run);
      created.start();
      thread = created;
    }

    void stop() {
      isRevoked = true;
      Thread started = thread;
      if (started != null) {
        try {
          started.interrupt(); // Closes the channel that the thread waits for, which can throw.
        } finally {
          Threads.joinUninterruptibly(started);
        }
      }
    }

    private void run() {
      Serial.enterUserCode(); // Otherwise, close() would wait for revoked, and so for this thread.
      Throwable failure = null;
      try {
        runTask();
      } catch (Throwable e) {
        failure = e;
      }
      if (failure != null && failureHandler != null && !isRevoked && grant.leadership().isHeld()) {
        failureHandler.accept(failure);
        return;
      }
      // The report comes first, because logging can block.
      log(/* endedByItself= */ reportUnlessOver(failure), failure);
    }

    private void runTask() throws Exception {
      try {
        if (!isRevoked && leadership.isHeld()) {
          task.run(leadership);
        }
      } catch (NotLeadingException e) {
        // A wrapper's leadership, as in a migration, can end before that of the election does.
        if (leadership.isHeld()) {
          throw e;
        }
      }
    }

    /** Returns whether the election was told. A lost report would leave a leader without work. */
    private boolean reportUnlessOver(@Nullable Throwable failure) {
      while (!isRevoked && grant.leadership().isHeld()) {
        try {
          Optional<String> error = Optional.ofNullable(failure).map(FailureText::of);
          grant.listener().taskEnded(grant.leadership(), error);
          return true;
        } catch (OutOfMemoryError _) {
          Threads.pauseForMemory();
        }
      }
      return false;
    }

    private void log(boolean endedByItself, @Nullable Throwable failure) {
      String subject = "The task of " + election + " with token " + token;
      if (failure == null) {
        if (endedByItself) {
          grant.log().write(() -> LOG.log(Level.INFO, subject + " has returned"));
        }
      } else if (endedByItself || !StopEffects.explain(failure)) {
        String warning = subject + (endedByItself ? " has failed" : " threw while it was stopping");
        grant.log().write(() -> LOG.log(Level.WARNING, warning, failure));
      }
    }
  }
}
