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
  public static final int MAX_CALLS = Operations.CALL_TIMEOUTS_PER_CHANGE;

  /**
   * A version that no record has. A write that expects it has no effect and returns the present
   * record, even if the server lags behind.
   */
  public static final long NO_VERSION = Line.MAX_COUNT;

  /** An idempotent modification of a record's content. */
  public interface Change<T> {

    /** Returns the new content, or empty if there is nothing to change. */
    Optional<T> of(Optional<T> present);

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
  private final boolean onlyReads;
  private final Consumer<Found<T>> done;
  private final Consumer<ElectionException> failed;
  private final Timer retry;
  private final long limit;
  private Optional<String> lastFailure = Optional.empty();
  private boolean mayHaveEffect; // Set after a write with an unknown outcome.

  private RecordUpdate(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Change<T> change,
      boolean onlyReads,
      Consumer<Found<T>> done,
      Consumer<ElectionException> failed) {
    this.key = key;
    this.format = format.refusingBlocked();
    this.context = context;
    this.change = change;
    this.onlyReads = onlyReads;
    this.done = done;
    this.failed = failed;
    this.retry = context.timer(this::read);
    this.limit = context.now() + context.timing().callTimeout().multipliedBy(MAX_CALLS).toNanos();
  }

  /** Starts an update. One of the two consumers is called. */
  public static <T> void start(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Change<T> change,
      Consumer<Found<T>> done,
      Consumer<ElectionException> failed) {
    new RecordUpdate<>(key, format, context, change, false, done, failed).read();
  }

  /** Reads a record without changing it. One of the two consumers is called. */
  public static <T> void read(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      Consumer<Found<T>> done,
      Consumer<ElectionException> failed) {
    new RecordUpdate<>(key, format, context, present -> Optional.empty(), true, done, failed)
        .read();
  }

  private void read() {
    if (isOverLimit()) {
      return;
    }
    context
        .store()
        .read(
            key,
            false,
            found -> {
              Optional<String> refusal =
                  found == null ? context.store().failures().refusalToRead(key) : Optional.empty();
              if (refusal.isPresent() && !mayHaveEffect) {
                failed.accept(refused("read", refusal.get()));
              } else if (found == null) {
                lastFailure =
                    context
                        .store()
                        .failures()
                        .latest(context.timing().lease())
                        .or(() -> lastFailure);
                tryAgain();
              } else {
                apply(found, false);
              }
            });
  }

  /** Applies the change to the record that a read or a conflicting write has returned. */
  private void apply(Optional<StoredRecord> found, boolean conflict) {
    try {
      long version = found.map(StoredRecord::version).orElse(0L);
      Optional<T> present = found.isEmpty() ? Optional.empty() : Optional.of(decode(found.get()));
      if (conflict) {
        change.onConflict(new Found<>(version, present));
      }
      Optional<T> changed = change.of(present);
      if (changed.isPresent()) {
        write(version, format.encoder().apply(changed.get()), changed);
      } else if (!conflict && !onlyReads) {
        // The read may be stale, so this provokes a conflict, which returns the current record.
        write(NO_VERSION, new byte[0], changed);
      } else {
        done.accept(new Found<>(version, present));
      }
    } catch (ElectionException e) {
      failed.accept(e);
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
    if (isOverLimit()) {
      return;
    }
    context
        .store()
        .write(
            key,
            version,
            value,
            false,
            outcome -> {
              if (outcome instanceof WriteOutcome.Committed committed) {
                done.accept(new Found<>(committed.version(), content));
              } else if (outcome instanceof WriteOutcome.Conflict conflict) {
                apply(conflict.current(), true);
              } else if (outcome instanceof WriteOutcome.Unknown unknown) {
                String why = context.advice().complete(StoreFailures.why(unknown.cause()));
                lastFailure = Optional.of(why);
                boolean refused = StoreFailures.isRefusal(unknown.cause());
                if (refused && !mayHaveEffect) {
                  failed.accept(refused("change", why));
                  return;
                }
                mayHaveEffect |= !refused && content.isPresent();
                tryAgain();
              }
            });
  }

  private void tryAgain() {
    retry.atLatest(context.now() + context.retryNanos());
  }

  private ElectionException refused(String access, String why) {
    return new ElectionException(
        "The store refuses to "
            + access
            + " "
            + key
            + ": "
            + withoutFullStop(why)
            + "."
            + (onlyReads ? "" : " Nothing was changed."));
  }

  public static String withoutFullStop(String text) {
    return text.replaceFirst("\\.$", "");
  }

  /** Fails the update and returns true if its deadline has passed. */
  private boolean isOverLimit() {
    boolean over = context.now() - limit >= 0;
    if (over) {
      failed.accept(new ElectionException(limitReached()));
    }
    return over;
  }

  private String limitReached() {
    Duration waited = context.timing().callTimeout().multipliedBy(MAX_CALLS);
    String within = key + " within " + waited.plusMillis(999).toSeconds() + " s.";
    String why =
        lastFailure.map(last -> " Last failure: " + withoutFullStop(last) + ".").orElse("");
    return onlyReads
        ? "The store did not answer when asked to read " + within + why
        : "The store did not confirm the change of "
            + within
            + (mayHaveEffect ? " The change may still take effect." : " Nothing was changed.")
            + why;
  }
}
