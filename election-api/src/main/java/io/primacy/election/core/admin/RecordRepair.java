package io.primacy.election.core.admin;

import io.primacy.election.Actor;
import io.primacy.election.ElectionException;
import io.primacy.election.Timing;
import io.primacy.election.core.locks.LockRecord;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Transition;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces a record that cannot be read, or that is so full that no node can lead with it. Confined
 * to the event loop.
 *
 * <p>If no node has a longer lease than the operator states, a repair cannot cause split brain, and
 * tokens and incarnations keep increasing:
 *
 * <ul>
 *   <li>The leader may be unknown. So the record must keep its version for the longest lease, with
 *       clock drift and margin, before one write replaces it on the condition of that version. A
 *       leader that cannot read the record has stopped by then.
 *   <li>A leader that can read the record, for example one that runs a newer release, may still
 *       lead. So the new record is marked as recreated, as after a deletion: candidates wait for
 *       another lease, and the leader finds itself replaced.
 *   <li>No epoch and no incarnation exceeds the version of the write that set it, so both continue
 *       above the version of the old record. There are two exceptions: a token that was raised
 *       above one that a resource had seen, and an incarnation that was closed although it never
 *       existed. So the repair also searches whatever text the record still has for the largest
 *       such numbers, and for the longest lease.
 * </ul>
 *
 * <p>If a number in that text is so large that it would leave too little room for later numbers, a
 * repair treats it as damage, and continues below it.
 */
final class RecordRepair {

  private final RecordKey key;
  private final long version;
  private final Duration longestLease;
  private final Actor by;
  private final CoreContext context;
  private final Runnable onSuccess;
  private final Consumer<ElectionException> onFailure;
  private long deadlineNanos;
  private boolean mayBeReplaced; // Set after a write with an unknown outcome.

  /**
   * Creates a repair, but does not start it.
   *
   * @param version the version of the damaged record
   */
  RecordRepair(
      RecordKey key,
      long version,
      Duration longestLease,
      Actor by,
      CoreContext context,
      Runnable onSuccess,
      Consumer<ElectionException> onFailure) {
    this.key = key;
    this.version = version;
    this.longestLease = longestLease;
    this.by = by;
    this.context = context;
    this.onSuccess = onSuccess;
    this.onFailure = onFailure;
  }

  void start() {
    resetDeadline();
    read();
  }

  private void read() {
    context
        .store()
        .read(
            key,
            /* urgent= */ false,
            found -> {
              // Null means that the read failed. A missing record is an empty Optional.
              if (found == null) {
                context
                    .store()
                    .failures()
                    .refusalToRead(key)
                    .ifPresentOrElse(this::failAsRefused, () -> tryAgain(this::read));
              } else {
                replaceAfterLease(found);
              }
            });
  }

  private void replaceAfterLease(Optional<StoredRecord> found) {
    if (found.isEmpty()) {
      onFailure.accept(
          new ElectionException("There is no record " + key + ". Nothing was changed."));
      return;
    }
    if (found.get().version() != version) {
      failAsChanged();
      return;
    }
    byte[] damaged = found.get().value();
    if (isUsable(damaged)) {
      onFailure.accept(
          new ElectionException("The record " + key + " can be read. Nothing was changed."));
      return;
    }
    String text = new String(damaged, StandardCharsets.ISO_8859_1);
    // "reborn" is the lease that candidates must wait for after a record was recreated.
    long recordedLeaseMillis = largestValue(text, "lease|reborn", Timing.LONGEST_LEASE.toMillis());
    long lease = Math.max(longestLease.toMillis(), recordedLeaseMillis);
    byte[] replacement = replacement(text, lease);
    context
        .timer(() -> {
          resetDeadline();
          write(replacement);
        })
        .set(context.expiresAt(context.now(), lease));
  }

  private byte[] replacement(String text, long leaseMillis) {
    if (key.kind().equals(RecordKinds.LOCKS)) {
      // An empty record is safe: by the time of the write, each lock holder has noticed the damage
      // or lost its lease. Lock tokens derive from the record's version, so they keep rising.
      return LockRecord.EMPTY.encode();
    }
    long maxPlausible = Line.MAX_COUNT / 2;
    long wallMillis = context.time().wallMillis();
    if (key.kind().equals(RecordKinds.SESSIONS)) {
      long highestUsed = Math.max(version, largestValue(text, "incarnation", maxPlausible));
      return new SessionRecord(
              highestUsed, highestUsed + 1, SessionRecord.NO_RUN, 0, leaseMillis, /* open= */ false)
          .withNote(SessionRecord.AT, Long.toString(wallMillis))
          .withNote("repaired-by", by.name())
          .withNote("reason", by.reason())
          .encode();
    }
    long highestUsed = Math.max(version, largestValue(text, "epoch|token", maxPlausible));
    Cause cause = new Cause(Cause.REPAIR, Optional.of(by), wallMillis);
    return ElectionRecord.EMPTY
        .with(draft -> {
          draft.epoch = highestUsed;
          draft.recreationWaitMillis = leaseMillis;
          draft.transitions =
              List.of(new Transition(highestUsed, Optional.empty(), Optional.empty(), cause));
        })
        .encode();
  }

  /**
   * Returns the largest value, ignoring any above {@code max}, among the {@code name=value} pairs
   * whose name matches the pattern; 0 if there is none.
   */
  private static long largestValue(String text, String namePattern, long max) {
    Matcher numbers =
        Pattern.compile("\\b(?:" + namePattern + ")=(\\d{1,18})(?!\\d)").matcher(text);
    long largest = 0;
    while (numbers.find()) {
      long number = Long.parseLong(numbers.group(1));
      largest = number <= max ? Math.max(largest, number) : largest;
    }
    return largest;
  }

  private void write(byte[] replacement) {
    context
        .store()
        .write(
            key,
            version,
            replacement,
            /* urgent= */ false,
            outcome -> {
              switch (outcome) {
                case WriteOutcome.Committed _ -> onSuccess.run();
                case WriteOutcome.Conflict conflict -> {
                  // An earlier attempt with an unknown outcome may have succeeded.
                  boolean replaced =
                      conflict
                          .current()
                          .filter(found -> Arrays.equals(found.value(), replacement))
                          .isPresent();
                  if (replaced) {
                    onSuccess.run();
                  } else {
                    failAsChanged();
                  }
                }
                case WriteOutcome.Unknown(Throwable cause) -> {
                  boolean refused = StoreFailures.isRefusal(cause);
                  if (refused && !mayBeReplaced) {
                    failAsRefused(StoreFailures.reasonOf(cause));
                    return;
                  }
                  mayBeReplaced |= !refused;
                  // The retry expects the same version, so the replacement takes effect at most
                  // once.
                  tryAgain(() -> write(replacement));
                }
              }
            });
  }

  private void failAsRefused(String reason) {
    onFailure.accept(
        new ElectionException(
            "The store refuses to replace "
                + key
                + ": "
                + RecordUpdate.withoutFullStop(reason)
                + ". Nothing was changed."));
  }

  private void failAsChanged() {
    onFailure.accept(
        new ElectionException(
            "The record "
                + key
                + " has changed: something else still writes it. It was not replaced. Find out what writes it, then try again."));
  }

  private void resetDeadline() {
    deadlineNanos =
        context.now()
            + context
                .timing()
                .callTimeout()
                .multipliedBy(RecordUpdate.CALL_TIMEOUTS_PER_UPDATE)
                .toNanos();
  }

  private void tryAgain(Runnable attempt) {
    if (context.now() - deadlineNanos < 0) {
      context.timer(attempt).set(context.now() + context.retryNanos());
      return;
    }
    onFailure.accept(
        new ElectionException(
            "The store did not answer within "
                + RecordUpdate.CALL_TIMEOUTS_PER_UPDATE
                + " calls when asked to replace "
                + key
                + "."
                + context
                    .store()
                    .failures()
                    .latest(context.timing().lease())
                    .map(reason -> " " + RecordUpdate.withoutFullStop(reason) + ".")
                    .orElse("")
                + (mayBeReplaced
                    ? " The record may or may not have been replaced: try again."
                    : " Nothing was changed.")));
  }

  private boolean isUsable(byte[] value) {
    RecordFormat<?> format =
        switch (key.kind()) {
          case RecordKinds.SESSIONS -> SessionRecord.FORMAT;
          case RecordKinds.LOCKS -> LockRecord.FORMAT;
          default -> ElectionRecord.FORMAT;
        };
    return format.refusingBlocked().decoder().tryDecode(value).isPresent();
  }
}
