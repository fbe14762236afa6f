package io.primacy.election.core.recovery;

import io.primacy.election.LastRecovery;
import io.primacy.election.Timing;
import io.primacy.election.core.move.MoveRules;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The records of a store that may have lost writes, by path, and what a recovery needs to know
 * about them. Records that cannot be read are only in {@link #stored}.
 *
 * @param states of the namespaces that have taken part in a move, by namespace
 */
public record SuspectRecords(
    SortedMap<String, StoredRecord> stored,
    SortedMap<String, SessionRecord> sessions,
    SortedMap<String, ElectionRecord> elections,
    SortedMap<String, LastRecovery> recoveries,
    SortedMap<String, StoreState> states) {

  public static SuspectRecords of(Map<String, StoredRecord> records) {
    return new SuspectRecords(
        new TreeMap<>(records),
        decoded(records, RecordKinds.SESSIONS, SessionRecord.FORMAT),
        decoded(records, RecordKinds.ELECTIONS, ElectionRecord.FORMAT),
        decoded(records, RecoveryRecord.KEY.kind(), RecoveryRecord.FORMAT),
        states(records));
  }

  private static SortedMap<String, StoreState> states(Map<String, StoredRecord> records) {
    SortedMap<String, StoreState> found = new TreeMap<>();
    records.forEach(
        (path, record) -> {
          if (path.equals(namespaceOf(path) + "/" + StoreState.KEY)) {
            decode(record.value(), bytes -> StoreState.decode(record))
                .map(
                    state ->
                        MoveRules.guardedOnlyIfUnused(state, namespaceOf(path), records.keySet()))
                .ifPresent(state -> found.put(namespaceOf(path), state));
          }
        });
    return found;
  }

  /** Whether {@link #of} looks at the content of this record. */
  static boolean isDecoded(String path) {
    return Stream.of(
            RecordKinds.SESSIONS, "elections", RecoveryRecord.KEY.kind(), StoreState.KEY.kind())
        .anyMatch(kind -> isOfKind(path, kind));
  }

  static String namespaceOf(String path) {
    return path.substring(0, path.indexOf('/'));
  }

  /** The state of the namespace that contains this record. */
  StoreState stateAt(String path) {
    return states.getOrDefault(namespaceOf(path), StoreState.NONE);
  }

  long highestBase() {
    return states.values().stream().mapToLong(StoreState::base).max().orElse(0);
  }

  private static <T> SortedMap<String, T> decoded(
      Map<String, StoredRecord> records, String kind, RecordFormat<T> format) {
    SortedMap<String, T> found = new TreeMap<>();
    records.forEach(
        (path, record) -> {
          if (isOfKind(path, kind)) {
            decode(record.value(), format.decoder()).ifPresent(each -> found.put(path, each));
          }
        });
    return found;
  }

  /** A damaged record must not prevent a recovery: it is kept as it is, for {@code repair}. */
  static <T> Optional<T> decode(byte[] bytes, RecordFormat.Decoder<T> decoder) {
    return decoder.tryDecode(bytes);
  }

  private static boolean isOfKind(String path, String kind) {
    return path.startsWith(kind + "/", path.indexOf('/') + 1);
  }

  SortedSet<String> namespaces() {
    SortedSet<String> all = new TreeSet<>();
    stored.keySet().forEach(path -> all.add(namespaceOf(path)));
    return all;
  }

  /** The paths of the sessions that fail a test, and of those that cannot be read. */
  SortedSet<String> sessionsUnless(Predicate<SessionRecord> test) {
    SortedSet<String> paths = new TreeSet<>();
    for (String path : stored.keySet()) {
      SessionRecord session = sessions.get(path);
      boolean isMark = MoveMark.in(Optional.ofNullable(stored.get(path))).isPresent();
      if (isOfKind(path, RecordKinds.SESSIONS)
          && !isMark
          && (session == null || !test.test(session))) {
        paths.add(path);
      }
    }
    return paths;
  }

  /** The last write of each open session. It changes with a renewal, but not with a check-in. */
  public Map<String, String> renewals() {
    Map<String, String> last = new TreeMap<>();
    sessions.forEach(
        (path, session) -> {
          if (session.open()) {
            last.put(path, session.run() + " " + session.sequence());
          }
        });
    return last;
  }

  /**
   * Checks both kinds of record: a session holds only its current lease, but an election holds the
   * longest lease of each candidate.
   */
  long longestLeaseMillis(Timing own) {
    return LongStream.concat(
            sessions.values().stream()
                .filter(SessionRecord::open)
                .mapToLong(SessionRecord::leaseMillis),
            elections.values().stream().mapToLong(election -> election.longestLease(0)))
        .reduce(own.lease().toMillis(), Math::max);
  }

  long highestVersion() {
    return stored.values().stream().mapToLong(StoredRecord::version).max().orElse(0);
  }

  /**
   * When the last of these records was written, according to their own timestamps, but no later
   * than now. A raise counts as a write, although it changes no timestamp.
   */
  long writtenAt(long nowMillis, Optional<Instant> raisedAt) {
    long latest =
        LongStream.concat(
                sessions.values().stream().flatMapToLong(session -> session.writtenAt().stream()),
                recoveries.values().stream().mapToLong(LastRecovery::wallMillis))
            .max()
            .orElse(nowMillis);
    return Math.min(
        Math.max(latest, raisedAt.map(Instant::toEpochMilli).orElse(latest)), nowMillis);
  }
}
