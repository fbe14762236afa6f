package io.primacy.election.service.health.internal;

import io.primacy.election.internal.admin.LowMemory;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a blocking call, such as a health check, periodically on its own thread. Calls never
 * overlap.
 *
 * <p>A call that exceeds the timeout counts as failed at that moment and is interrupted; a later
 * result is ignored. While it hangs, each interval counts as one more failure, and no further call
 * starts. Everything except the call itself runs on the event loop.
 */
public final class Prober<T> {

  /** The repeated call. It may block, and is interrupted after the timeout. */
  @FunctionalInterface
  public interface Question<T> {
    /** Returns the result within the limit. */
    T ask(Duration limit) throws Exception;
  }

  private static final Logger LOG = System.getLogger(Prober.class.getName());

  private final Question<T> blockingCall;
  private final Schedule schedule;
  private final EventLoop loop;
  private final TimeSource time;
  private final Executor thread;
  private final Consumer<Answer<T>> listener;

  private @Nullable Run currentRun;
  private Optional<NameLookup> lookup = Optional.empty();
  private Registration timer = () -> {};
  private Runnable timeoutWarning = () -> {};
  private boolean hasWarned; // Reset when a call returns in time.
  private boolean closed;

  /**
   * Creates the prober without calling anything.
   *
   * @param thread runs the calls; used by this prober only
   * @param listener receives every result, on the loop
   */
  public Prober(
      Question<T> blockingCall,
      Schedule schedule,
      EventLoop loop,
      TimeSource time,
      Executor thread,
      Consumer<Answer<T>> listener) {
    this.blockingCall = blockingCall;
    this.schedule = schedule;
    this.loop = loop;
    this.time = time;
    this.thread = thread;
    this.listener = listener;
  }

  /**
   * Enables a warning for the first of each series of timeouts. Call this before {@link #start}.
   */
  public void warnOfTimeouts(String description, String setting) {
    String warning =
        "Interrupted %s, because it took longer than %s (%s ms)"
            .formatted(description, setting, schedule.timeout().toMillis());
    LogWriter log = new LogWriter();
    timeoutWarning = () -> log.write(() -> LOG.log(Level.WARNING, warning));
  }

  /**
   * Adds a {@link NameLookup} for these URLs, if the schedule needs one. Call this before {@link
   * #start}.
   */
  public void enableNameLookup(List<String> servers, Environment environment) {
    if (!servers.isEmpty() && !NameLookup.maxWait(schedule).isZero()) {
      lookup =
          Optional.of(
              new NameLookup(
                  () -> NameLookup.resolve(servers),
                  schedule,
                  loop,
                  environment.newCallbacks("health-lookup")));
    }
  }

  /** Starts the calls. Call this on the loop. */
  public void start() {
    if (!closed) {
      timer =
          LowMemory.repeat(
              loop,
              schedule.every(),
              () ->
                  lookup.ifPresentOrElse(names -> names.runAfterLookup(this::probe), this::probe));
    }
  }

  private void probe() {
    if (currentRun == null || currentRun.isAnswerLost) {
      Run next = new Run();
      thread.execute(next);
      // Assign this last, or a failure of execute() would look like a call that never returns.
      currentRun = next;
    }
    currentRun.scheduleTimeout();
  }

  /** Stops the calls and interrupts a running one. Call this on the loop. */
  public void close() {
    closed = true;
    timer.close();
    lookup.ifPresent(NameLookup::close);
    if (currentRun != null) {
      currentRun.interrupt();
    }
  }

  /** One call. */
  private final class Run implements Runnable {

    private final long startNanos = time.nanoTime();
    // Set if an Error kept the result from reaching the loop, so that the next call may start.
    private volatile boolean isAnswerLost;

    // Both confined to the loop.
    private Registration timeoutTimer = () -> {};
    private boolean hasTimedOut;

    // Guarded by this.
    private @Nullable Thread caller;
    private boolean cancelled;

    @Override
    public void run() {
      try {
        invoke();
      } catch (Error e) {
        isAnswerLost = true;
        throw e;
      }
    }

    private void invoke() {
      Answer<T> answer = Answer.failed("it ended without an answer");
      try {
        begin();
        answer = Answer.of(blockingCall.ask(schedule.timeout()));
      } catch (Throwable e) {
        // Anything that application code throws counts as a failure.
        answer = Answer.failed(FailureReason.of(e));
      } finally {
        end();
        Answer<T> found = answer;
        loop.execute(() -> onAnswer(found));
      }
    }

    private synchronized void begin() {
      caller = Thread.currentThread();
      if (cancelled) {
        caller.interrupt();
      }
    }

    private synchronized void end() {
      caller = null;
    }

    synchronized void interrupt() {
      cancelled = true;
      if (caller != null) {
        caller.interrupt();
      }
    }

    /* Called once per interval, so a call that hangs counts as a failure in each interval. */
    private void scheduleTimeout() {
      timeoutTimer = loop.schedule(schedule.timeout(), this::reportTimeout);
    }

    private void reportTimeout() {
      if (currentRun != this || closed) {
        return;
      }
      hasTimedOut = true;
      interrupt();
      long waited = TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos);
      listener.accept(Answer.failed("no answer within " + waited + " ms"));
      if (!hasWarned) {
        hasWarned = true;
        timeoutWarning.run();
      }
    }

    private void onAnswer(Answer<T> answer) {
      if (currentRun != this) {
        return;
      }
      currentRun = null;
      timeoutTimer.close();
      if (!hasTimedOut && !closed) {
        hasWarned = false;
        listener.accept(answer);
      }
    }
  }

  /**
   * The result of a call.
   *
   * @param value the returned value; empty if the call failed
   * @param failure the reason of the failure; otherwise an empty text
   */
  public record Answer<T>(Optional<T> value, String failure) {

    static <T> Answer<T> of(T value) {
      return new Answer<>(Optional.of(value), "");
    }

    static <T> Answer<T> failed(String reason) {
      return new Answer<>(Optional.empty(), reason);
    }
  }

  /** Closes executors that {@link Environment#newCallbacks} has created. */
  public static final class Threads {

    private Threads() {}

    /** Ends the threads after their current tasks. */
    public static void close(Executor threads) {
      if (threads instanceof AutoCloseable closeable) {
        try {
          closeable.close();
        } catch (Exception e) {
          throw new IllegalStateException("Could not close the threads", e);
        }
      }
    }
  }
}
