package io.primacy.election.core.locks;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Creates the exceptions for failed lock requests and releases. Confined to the event loop. */
final class LockMessages {

  private LockMessages() {}

  static ElectionException full(RecordKey bucket) {
    return new ElectionException(
        ("The record %s has no room for another lock: its claims can take %d KiB. Hold fewer locks"
                + " at once, use shorter keys and owners, or spread them over several sets.")
            .formatted(bucket, LockRules.MAX_CLAIM_BYTES / 1024));
  }

  static ElectionException damaged(RecordKey bucket, LockScope scope) {
    return new ElectionException(
        "The record %s is damaged, so its keys cannot be locked. %s"
            .formatted(
                bucket, scope.context().advice().complete(DamagedRecordException.remedy(bucket))));
  }

  static ElectionException requestNotConfirmed(
      String set, int buckets, long waitNanos, LockScope scope) {
    boolean isOnlySlow =
        describeFailure(scope).isEmpty() && describeSlowness(scope.window()).isPresent();
    return new ElectionException(
        notConfirmed("a request for a lock of '" + set + "'", scope)
            + (isOnlySlow ? slowStoreAdvice(buckets, waitNanos, scope.window()) : ""));
  }

  static ElectionException releaseNotConfirmed(LockScope scope) {
    return new ElectionException(
        notConfirmed("the release of a lock", scope) + " This node keeps trying to release it.");
  }

  private static String notConfirmed(String operation, LockScope scope) {
    Optional<String> cause = describeFailure(scope).or(() -> describeSlowness(scope.window()));
    return "The store did not confirm %s in time.%s"
        .formatted(
            operation,
            cause.map(reason -> " " + RecordUpdate.withoutFullStop(reason) + ".").orElse(""));
  }

  private static Optional<String> describeFailure(LockScope scope) {
    if (scope.host().ownSession().isEmpty()) {
      String detail = scope.node().session().detail();
      return Optional.of("This node has no session" + (detail.isEmpty() ? "" : ": " + detail));
    }
    return scope
        .session()
        .problem()
        .or(() -> scope.context().store().failures().latest(scope.context().timing().lease()));
  }

  private static Optional<String> describeSlowness(WriteWindow window) {
    if (window.yieldsToRenewals()) {
      return Optional.of("It is so slow that this node only renews its session");
    }
    return window.holdsBackWrites()
        ? Optional.of("It is so slow that this node holds back writes to keep its session")
        : Optional.empty();
  }

  private static String slowStoreAdvice(int buckets, long waitNanos, WriteWindow window) {
    OptionalLong roundTrip = window.recentRoundTrip();
    if (roundTrip.isEmpty()) {
      return " If the store stays this slow, lengthen primacy.election.timing.lease.";
    }
    long nanos =
        Math.max(2 * waitNanos, LockPace.sufficientWaitNanos(buckets, roundTrip.getAsLong()));
    return " Allow a longer wait, such as %d s, or lock fewer keys on this node."
        .formatted(TimeUnit.NANOSECONDS.toSeconds(nanos) + 1);
  }
}
