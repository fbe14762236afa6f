package io.primacy.election.core.session;

import io.primacy.election.Timing;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node's share of the search for expired sessions. Immutable.
 *
 * <p>The store lists the open sessions of all namespaces in a circular order, the <em>ring</em>.
 * Each node watches those that follow its own, up to the next node that is alive and does the same.
 * So every session is watched, and the total cost is linear in their number.
 *
 * @param watched the open sessions of the last scan, by path
 * @param expired the sessions that may be closed now
 * @param limit how many sessions the next scan should read
 */
record Sweep(Map<String, Watched> watched, List<Watched> expired, int limit) {

  /** Reading a few sessions more than needed saves a round when the next node dies. */
  private static final int SPARE_SESSIONS = 3;

  /** The factor by which the limit grows if a scan does not reach the next sweeping node. */
  private static final int GROWTH_FACTOR = 16;

  private static final int MAX_LIMIT = 4_096;

  static final Sweep START = new Sweep(Map.of(), List.of(), 1 + SPARE_SESSIONS);

  /**
   * An open session.
   *
   * @param since when this write was first seen, on the monotonic clock
   * @param wasRenewed whether the same process was seen to write it before
   */
  record Watched(
      String path, StoredRecord stored, SessionRecord session, long since, boolean wasRenewed) {

    byte[] encodeAsClosed() {
      return session.closedFor(session.incarnation()).encode();
    }
  }

  /**
   * Returns the state after a scan.
   *
   * @param ring the records by path, in the order of the ring
   * @param now a time after the answer has arrived
   */
  Sweep withScan(Map<String, StoredRecord> ring, Safety safety, Timing timing, long now) {
    Map<String, Watched> seen = new HashMap<>();
    ring.forEach((path, stored) ->
        observe(path, stored, safety, now).ifPresent(each -> seen.put(path, each)));
    List<Watched> due = new ArrayList<>();
    int scanned = 0;
    for (String path : ring.keySet()) {
      scanned++;
      Watched each = seen.get(path);
      if (each == null) {
        continue; // The record is damaged, or marks a move to another store.
      }
      if (now - safety.expiresAt(each.since, each.session.leaseMillis(), timing) >= 0) {
        due.add(each);
      } else if (safety.sweepsOnwards(each.session, each.wasRenewed)) {
        return new Sweep(seen, due, Math.min(MAX_LIMIT, scanned + SPARE_SESSIONS));
      }
    }
    // A first scan cannot show a renewal, so it never finds the next sweeping node. It must not
    // raise the limit, or all nodes would begin with a long scan.
    boolean isFirst = watched.isEmpty() && !seen.isEmpty();
    boolean isTooShort = scanned >= limit && !isFirst;
    return new Sweep(seen, due, Math.min(MAX_LIMIT, isTooShort ? limit * GROWTH_FACTOR : limit));
  }

  private Optional<Watched> observe(String path, StoredRecord stored, Safety safety, long now) {
    Watched before = watched.get(path);
    if (before != null && safety.isSameWrite(before.stored, stored)) {
      return Optional.of(
          new Watched(path, stored, before.session, before.since, before.wasRenewed));
    }
    return SessionRecord.FORMAT
        .decoder()
        .tryDecode(stored.value())
        .filter(SessionRecord::open)
        .map(session ->
            new Watched(
                path,
                stored,
                session,
                now,
                before != null && before.session.run().equals(session.run())));
  }
}
