package io.primacy.election.core.store;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.Secrets;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.TimeSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers why calls to the store failed or were refused, for logs and status messages. A
 * <em>refusal</em> is a failure that lasts until someone fixes its cause, such as a missing
 * permission. Only the event loop updates this object, but any thread may query it.
 */
public final class StoreFailures {

  private static final Logger LOG = System.getLogger(StoreFailures.class.getName());

  /** A failure that persists is logged again after this time. */
  private static final Duration LOG_INTERVAL = Duration.ofHours(1);

  /**
   * The maximum number of failures to log per interval, because an outage affects every record of a
   * node.
   */
  private static final int MAX_LOGGED = 100;

  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Pattern REQUEST_PREFIX = Pattern.compile("^Request '[^']*' failed: ");

  private final TimeSource time;
  private final Advice advice;
  // When each record and cause was logged.
  private final Map<String, Long> logged = new HashMap<>();
  private volatile @Nullable Failure failedRead; // Cleared when that record is read.
  private volatile @Nullable Failure failedSessionRead; // Likewise, but only for sessions.
  private volatile @Nullable Failure refusedRead; // Cleared when a read succeeds.
  private volatile @Nullable Failure refusedWrite; // Cleared when a write is answered.
  private volatile @Nullable Failure failedRenewal; // Cleared when a renewal is answered.

  private boolean isMuted;
  private boolean hasStoppedLogging;

  StoreFailures(TimeSource time, Advice advice) {
    this.advice = advice;
    this.time = time;
  }

  /** Keeps failures out of the log while something else reports their cause. */
  void setMuted(boolean muted) {
    isMuted = muted;
  }

  /** Logs nothing more, because closing the backend makes all open calls fail. */
  public void stopLogging() {
    hasStoppedLogging = true;
  }

  /**
   * A call that failed.
   *
   * @param access "read" or "written", for the message
   * @param refused whether the failure lasts until someone fixes its cause
   * @param recovery present if the call failed because the store needs a recovery
   */
  private record Failure(
      RecordKey key,
      String access,
      @Nullable String reason,
      boolean refused,
      Optional<RecoveryState> recovery,
      long at) {
    @Override
    public String toString() {
      return subject() + reason;
    }

    Refusal toRefusal() {
      return new Refusal(
          toString(), recovery.map(state -> subject() + Secrets.redact(state.summary())));
    }

    private String subject() {
      return "The record " + key + " cannot be " + access + ": ";
    }
  }

  void recordReadFailure(RecordKey key, String reason) {
    rememberFailedRead(failure(key, "read", reason));
  }

  private Failure failure(RecordKey key, String access, String reason) {
    return new Failure(
        key,
        access,
        advice.complete(reason),
        /* refused= */ false,
        Optional.empty(),
        time.nanoTime());
  }

  private Failure failure(
      RecordKey key, String access, Throwable cause, Optional<RecoveryState> recovery) {
    return new Failure(
        key, access, advice.complete(reasonOf(cause)), isRefusal(cause), recovery, time.nanoTime());
  }

  private void rememberFailedRead(Failure failure) {
    failedRead = failure;
    if (failure.key.kind().equals(RecordKinds.SESSIONS)) {
      failedSessionRead = failure;
    }
  }

  void recordReadFailure(RecordKey key, Throwable cause, Optional<RecoveryState> recovery) {
    Failure failure = failure(key, "read", cause, recovery);
    rememberFailedRead(failure);
    refusedRead = failure.refused ? failure : refusedRead;
  }

  /** Clears the failures that a successful read of the record has made obsolete. */
  void recordReadSuccess(RecordKey key) {
    refusedRead = null;
    failedRead = clearIfAbout(key, failedRead);
    failedSessionRead = clearIfAbout(key, failedSessionRead);
  }

  private static @Nullable Failure clearIfAbout(RecordKey key, @Nullable Failure failure) {
    return failure != null && failure.key.equals(key) ? null : failure;
  }

  /**
   * Records the outcome of a write, and logs refusals and failed renewals.
   *
   * @param urgent identifies renewals: no other write of a session record is urgent
   */
  void recordWriteOutcome(
      RecordKey key, boolean urgent, WriteOutcome outcome, Optional<RecoveryState> recovery) {
    boolean isRenewal = urgent && key.kind().equals(RecordKinds.SESSIONS);
    if (!(outcome instanceof WriteOutcome.Unknown unknown)) {
      refusedWrite = null;
      failedRenewal = isRenewal ? null : failedRenewal;
      return;
    }
    Failure failure = failure(key, "written", unknown.cause(), recovery);
    refusedWrite = failure.refused ? failure : refusedWrite;
    failedRenewal = isRenewal ? failure : failedRenewal;
    if (failure.refused || isRenewal) {
      log(Level.WARNING, failure);
    }
  }

  /**
   * Records that a renewal has no answer yet. A cause that the store has already reported is kept,
   * because it is more useful.
   */
  void recordOverdueRenewal(RecordKey key, long waitedNanos) {
    if (failedRenewal == null) {
      String reason = "the store did not answer within " + waitedNanos / 1_000_000 + " ms";
      failedRenewal = failure(key, "written", reason);
    }
  }

  /** Returns why the last renewal failed, or empty if the store has answered a renewal since. */
  public Optional<String> failedRenewal() {
    return Optional.ofNullable(failedRenewal).map(Failure::toString);
  }

  /**
   * Returns the exception's message without the prefix "Request '...' failed: ", for callers that
   * name the record themselves.
   */
  public static String reasonOf(Throwable cause) {
    return REQUEST_PREFIX.matcher(String.valueOf(cause.getMessage())).replaceFirst("");
  }

  public static boolean isRefusal(Throwable cause) {
    return cause instanceof BackendException e && e.isRefusal();
  }

  /**
   * Returns why the store rejects this process until someone fixes the cause, such as a permission,
   * a password or a setting.
   */
  public Optional<Refusal> refusal() {
    return nonNullOf(refusedWrite, refusedRead).map(Failure::toRefusal).findFirst();
  }

  /**
   * Returns why the store refuses to read a record, if the last refused read was of that record.
   */
  public Optional<String> refusalToRead(RecordKey key) {
    return Optional.ofNullable(refusedRead)
        .filter(failure -> failure.key.equals(key))
        .map(failure -> String.valueOf(failure.reason));
  }

  /**
   * Returns the most relevant recent failure, or empty if there is none. Session failures come
   * first, because a node can do nothing without its session. The order is: a read of a session, a
   * renewal, a read of another record, a refused write.
   */
  public Optional<String> latest(Duration within) {
    long now = time.nanoTime();
    return Stream.concat(
            nonNullOf(failedSessionRead, failedRenewal), nonNullOf(failedRead, refusedWrite))
        .filter(failure -> now - failure.at <= within.toNanos())
        .map(Failure::toString)
        .findFirst();
  }

  private static Stream<Failure> nonNullOf(@Nullable Failure one, @Nullable Failure other) {
    return Stream.concat(Stream.ofNullable(one), Stream.ofNullable(other));
  }

  /**
   * Logs why the latest read failed, unless the same cause was logged within the last hour. Call
   * this only if the record will be read again: failed reads of a closed client are not logged.
   */
  public void log(Level level) {
    Failure failure = failedRead;
    if (failure != null) {
      log(level, failure);
    }
  }

  private void log(Level level, Failure failure) {
    if (isMuted || hasStoppedLogging) {
      return;
    }
    long now = time.nanoTime();
    logged.values().removeIf(at -> now - at >= LOG_INTERVAL.toNanos());
    // Numbers are masked, because versions and times differ between messages with the same cause. A
    // refusal affects all records, so it is logged only once.
    String record = failure.refused ? "" : failure.key.toString();
    String reason = String.valueOf(failure.reason).replace(failure.key.toString(), "");
    String cause = record + " " + NUMBER.matcher(reason).replaceAll("#");
    if (logged.size() < MAX_LOGGED && logged.putIfAbsent(cause, now) == null) {
      LOG.log(level, failure.toString());
      if (logged.size() == MAX_LOGGED) {
        LOG.log(
            level,
            "Many records cannot be read or written; further failures are not logged for up to an hour");
      }
    }
  }
}
