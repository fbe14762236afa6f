package io.primacy.election.core.store;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.Operations;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A single read or read-modify-write of a record that this node does not watch. The conditional
 * write is retried until it succeeds or the update times out. Confined to the event loop.
 *
 * <p>A read may be stale. So if it shows nothing to change, the update confirms that against the
 * current record; see {@link #NO_VERSION}.
 *
 * <p>A change must be idempotent, because it is applied again after a write whose outcome is
 * unknown: it must leave a record alone that already contains it.
 */
public final class RecordUpdate<T> {

  /** The timeout for an update, as a multiple of the call timeout. */
  public static final int CALL_TIMEOUTS_PER_UPDATE = Operations.CALL_TIMEOUTS_PER_CHANGE;

  /**
   * A version that no record has. A write that expects it has no effect and returns the present
   * record, even if the server lags behind.
   */
  public static final long NO_VERSION = Line.MAX_COUNT;

  /** An idempotent modification of a record's content. */
  public interface Change<T> {

    /** Returns the new content, or empty if there is nothing to change. */
    Optional<T> applyTo(Optional<T> current);

    /**
     * Called with the content that caused a conflict. A read may be stale, but this content was in
     * the store after the write was sent.
     *
     * @throws ElectionException to give up
     */
    default void onConflict(Found<T> found) {}
  }

  /** The content and version of a record. The version is 0 if the record does not exist. */
  public record Found<T>(long version, Optional<T> content) {}

  private final RecordKey key;
  private final RecordFormat<T> format;
  private final CoreContext context;
  private final Change<T> change;
  private final boolean readOnly;
  private final Consumer<Found<T>> onSuccess;
  private final Consumer<ElectionException> onFailure;
  private final Timer retry;
  private final long deadline;
  private Optional<String> lastFailure = Optional.empty();
  private boolean mayTakeEffect; // Set after a write with an unknown outcome.

  private RecordUpdate(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Change<T> change,
      boolean readOnly,
      Consumer<Found<T>> onSuccess,
      Consumer<ElectionException> onFailure) {
    this.key = key;
    this.format = format.refusingBlocked();
    this.context = context;
    this.change = change;
    this.readOnly = readOnly;
    this.onSuccess = onSuccess;
    this.onFailure = onFailure;
    this.retry = context.timer(this::read);
    this.deadline =
        context.now()
            + context.timing().callTimeout().multipliedBy(CALL_TIMEOUTS_PER_UPDATE).toNanos();
  }

  /** Starts an update. One of the two consumers is called. */
  public static <T> void start(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Change<T> change,
      Consumer<Found<T>> onSuccess,
      Consumer<ElectionException> onFailure) {
    new RecordUpdate<>(key, format, context, change, /* readOnly= */ false, onSuccess, onFailure)
        .read();
  }

  /** Reads a record without changing it. One of the two consumers is called. */
  public static <T> void read(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Consumer<Found<T>> onSuccess,
      Consumer<ElectionException> onFailure) {
    new RecordUpdate<>(
            key,
            format,
            context,
            current -> Optional.empty(),
            /* readOnly= */ true,
            onSuccess,
            onFailure)
        .read();
  }

  private void read() {
    if (failIfTimedOut()) {
      return;
    }
    context
        .store()
        .read(
            key,
            /* urgent= */ false,
            found -> {
              Optional<String> refusal =
                  found == null ? context.store().failures().refusalToRead(key) : Optional.empty();
              // Null means that the read failed. A refusal ends the update, unless an earlier write
              // may still take effect.
              if (refusal.isPresent() && !mayTakeEffect) {
                onFailure.accept(refusalException("read", refusal.get()));
              } else if (found == null) {
                lastFailure =
                    context
                        .store()
                        .failures()
                        .latest(context.timing().lease())
                        .or(() -> lastFailure);
                scheduleRetry();
              } else {
                apply(found, /* conflict= */ false);
              }
            });
  }

  /** Applies the change to the record that a read or a conflicting write has returned. */
  private void apply(Optional<StoredRecord> found, boolean conflict) {
    try {
      long version = found.map(StoredRecord::version).orElse(0L);
      Optional<T> current = found.isEmpty() ? Optional.empty() : Optional.of(decode(found.get()));
      if (conflict) {
        change.onConflict(new Found<>(version, current));
      }
      Optional<T> changed = change.applyTo(current);
      if (changed.isPresent()) {
        write(version, format.encoder().apply(changed.get()), changed);
      } else if (!conflict && !readOnly) {
        // The read may be stale, so this provokes a conflict, which returns the current record.
        write(NO_VERSION, new byte[0], changed);
      } else {
        onSuccess.accept(new Found<>(version, current));
      }
    } catch (ElectionException e) {
      onFailure.accept(e);
    }
  }

  private T decode(StoredRecord found) {
    try {
      return format.decoder().decode(found.value());
    } catch (UnreadableRecordException e) {
      throw new DamagedRecordException(
          key,
          found,
          String.valueOf(e.getMessage()),
          context.advice().complete(DamagedRecordException.remedy(key)));
    }
  }

  private void write(long version, byte[] value, Optional<T> content) {
    if (failIfTimedOut()) {
      return;
    }
    context
        .store()
        .write(
            key,
            version,
            value,
            /* urgent= */ false,
            outcome -> {
              switch (outcome) {
                case WriteOutcome.Committed committed ->
                    onSuccess.accept(new Found<>(committed.version(), content));
                case WriteOutcome.Conflict conflict ->
                    apply(conflict.current(), /* conflict= */ true);
                case WriteOutcome.Unknown(Throwable cause) -> {
                  String reason = context.advice().complete(StoreFailures.reasonOf(cause));
                  lastFailure = Optional.of(reason);
                  boolean refused = StoreFailures.isRefusal(cause);
                  if (refused && !mayTakeEffect) {
                    onFailure.accept(refusalException("change", reason));
                    return;
                  }
                  mayTakeEffect |= !refused && content.isPresent();
                  scheduleRetry();
                }
              }
            });
  }

  private void scheduleRetry() {
    retry.setNoLaterThan(context.now() + context.retryNanos());
  }

  private ElectionException refusalException(String access, String reason) {
    return new ElectionException(
        "The store refuses to "
            + access
            + " "
            + key
            + ": "
            + withoutFullStop(reason)
            + "."
            + (readOnly ? "" : " Nothing was changed."));
  }

  public static String withoutFullStop(String text) {
    return text.replaceFirst("\\.$", "");
  }

  /** Fails the update and returns true if its deadline has passed. */
  private boolean failIfTimedOut() {
    boolean timedOut = context.now() - deadline >= 0;
    if (timedOut) {
      onFailure.accept(new ElectionException(timeoutMessage()));
    }
    return timedOut;
  }

  private String timeoutMessage() {
    Duration waited = context.timing().callTimeout().multipliedBy(CALL_TIMEOUTS_PER_UPDATE);
    String within = key + " within " + waited.plusMillis(999).toSeconds() + " s.";
    String reason =
        lastFailure.map(last -> " Last failure: " + withoutFullStop(last) + ".").orElse("");
    return readOnly
        ? "The store did not answer when asked to read " + within + reason
        : "The store did not confirm the change of "
            + within
            + (mayTakeEffect ? " The change may still take effect." : " Nothing was changed.")
            + reason;
  }
}
