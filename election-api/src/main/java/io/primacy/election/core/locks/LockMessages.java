package io.primacy.election.core.locks;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Optional;

/** The errors that a request for a lock can end with. For the event loop. */
final class LockMessages {

  private LockMessages() {}

  static ElectionException full(RecordKey bucket) {
    return new ElectionException(
        ("The record %s has no room for another lock: its claims can take %d KiB. Hold fewer locks"
                + " at once, use shorter keys and owners, or spread them over several sets.")
            .formatted(bucket, LockRules.CLAIM_BYTES / 1024));
  }

  static ElectionException damaged(RecordKey bucket, LockScope scope) {
    return new ElectionException(
        "The record %s is damaged, so its keys cannot be locked. %s"
            .formatted(
                bucket, scope.context().advice().complete(DamagedRecordException.remedy(bucket))));
  }

  static ElectionException requestNotConfirmed(String set, LockScope scope) {
    String advice =
        isOnlySlow(scope)
            ? " Allow a longer wait, ask for fewer keys, or lengthen primacy.election.timing.lease."
            : "";
    return new ElectionException(
        notConfirmed("a request for a lock of '" + set + "'", scope) + advice);
  }

  static ElectionException releaseNotConfirmed(LockScope scope) {
    return new ElectionException(notConfirmed("the release of a lock", scope));
  }

  private static String notConfirmed(String what, LockScope scope) {
    return "The store did not confirm %s in time.%s"
        .formatted(
            what,
            cause(scope).map(why -> " " + RecordUpdate.withoutFullStop(why) + ".").orElse(""));
  }

  private static Optional<String> cause(LockScope scope) {
    if (scope.host().ownSession().isEmpty()) {
      String detail = scope.node().session().detail();
      return Optional.of("This node has no session" + (detail.isEmpty() ? "" : ": " + detail));
    }
    if (scope.window().yieldsToRenewals()) {
      return Optional.of("It is so slow that this node only renews its session");
    }
    return isOnlySlow(scope)
        ? Optional.of("It is so slow that this node holds back writes to keep its session")
        : failure(scope);
  }

  private static boolean isOnlySlow(LockScope scope) {
    return scope.window().holdsBackWrites() && failure(scope).isEmpty();
  }

  private static Optional<String> failure(LockScope scope) {
    return scope
        .session()
        .problem()
        .or(() -> scope.context().store().failures().latest(scope.context().timing().lease()));
  }
}
