package io.primacy.election.core.session;

import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Another process that has written this node's session record.
 *
 * <p>If it is alive, the same node runs twice, and this process must not disturb the other one. The
 * other process can lose its session while it runs: during an outage of the store, or because an
 * operator closed or deleted the record. It then needs some time to open the next session. So this
 * process opens one only after the other has closed its session itself, or has not written the
 * record for a lease while the store was answering.
 *
 * @param since when it was first seen
 * @param renewed whether a renewal has been seen since then. If so, the process is reported as
 *     alive, although that is not proven: the record could have been read late
 * @param lateRenewals the renewals seen more than a lease after that, at most two. The last write
 *     of a dead process can arrive late, once; two prove that the process is alive
 * @param last its last open session
 * @param seenAt when the record was last read
 * @param answeredSince since when the store has answered every read promptly
 */
record OtherProcess(
    String otherRun,
    long since,
    boolean renewed,
    int lateRenewals,
    SessionRecord last,
    long seenAt,
    long answeredSince) {

  private static final int RENEWALS_PROVING_ALIVE = 2;

  /**
   * Updates what is known about another process after a read of the record.
   *
   * @param changed whether the record has changed since it was last read
   * @param outage the time between two reads that proves an outage of the store
   */
  static Optional<OtherProcess> after(
      Optional<OtherProcess> before,
      Optional<SessionRecord> content,
      String ownRun,
      boolean changed,
      long outage,
      long now) {
    Optional<SessionRecord> found =
        content.filter(session -> session.open() && !session.run().equals(ownRun));
    if (found.isEmpty()) {
      return before.filter(OtherProcess::isAlive).map(known -> known.read(known.last, outage, now));
    }
    SessionRecord session = found.get();
    Optional<OtherProcess> known = before.filter(p -> p.otherRun.equals(session.run()));
    if (known.isEmpty()) {
      return Optional.of(new OtherProcess(session.run(), now, false, 0, session, now, now));
    }
    // After a lease, reads show everything that a dead process wrote before.
    long lease = TimeUnit.MILLISECONDS.toNanos(session.leaseMillis());
    boolean late = changed && now - known.get().since > lease;
    return known.map(p -> changed ? p.renewed(late) : p).map(p -> p.read(session, outage, now));
  }

  /** Whether two processes are certainly running with the same node name. */
  boolean isAlive() {
    return lateRenewals >= RENEWALS_PROVING_ALIVE;
  }

  /**
   * Whether it has closed its last session itself, so that there is no need to wait for it to
   * return.
   */
  boolean hasLeft(Peer record) {
    return record
        .session()
        .filter(session -> !session.open() && session.run().equals(otherRun))
        .filter(session -> session.sequence() > last.sequence())
        .isPresent();
  }

  /** Since when it has been silent although the store was available. */
  long silentSince(Peer record) {
    boolean outage = answeredSince - record.versionSince() > 0;
    return outage ? answeredSince : record.versionSince();
  }

  private OtherProcess renewed(boolean late) {
    int renewals = Math.min(RENEWALS_PROVING_ALIVE, lateRenewals + (late ? 1 : 0));
    return new OtherProcess(otherRun, since, true, renewals, last, seenAt, answeredSince);
  }

  private OtherProcess read(SessionRecord session, long outage, long now) {
    long answered = now - seenAt > outage ? now : answeredSince;
    return new OtherProcess(otherRun, since, renewed, lateRenewals, session, now, answered);
  }
}
