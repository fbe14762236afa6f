package io.primacy.election.core.recovery;

import static java.util.Collections.emptySortedMap;

import io.primacy.election.LastRecovery;
import io.primacy.election.Timing;
import io.primacy.election.core.move.MoveRules;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Instant;
import java.util.List;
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
 * @param sessions the session records. Closed sessions keep no notes except their timestamp, to
 *     save memory, because there can be very many
 * @param states the state of each namespace that has taken part in a move between stores
 */
public record SuspectRecords(
    SortedMap<String, StoredRecord> stored,
    SortedMap<String, SessionRecord> sessions,
    SortedMap<String, ElectionRecord> elections,
    SortedMap<String, LastRecovery> recoveries,
    SortedMap<String, StoreState> states) {

  static final SuspectRecords NONE =
      new SuspectRecords(
          emptySortedMap(), emptySortedMap(), emptySortedMap(), emptySortedMap(), emptySortedMap());

  public static SuspectRecords of(Map<String, StoredRecord> records) {
    return NONE.updated(records);
  }

  /** Like {@link #of}, but decodes only the records that have changed since this snapshot. */
  SuspectRecords updated(Map<String, StoredRecord> records) {
    if (stored.equals(records)) {
      return this;
    }
    SortedMap<String, StoredRecord> sorted = new TreeMap<>(records);
    return new SuspectRecords(
        sorted,
        decodeAll(
            sorted, RecordKinds.SESSIONS, bytes -> abridged(SessionRecord.decode(bytes)), sessions),
        decodeAll(sorted, RecordKinds.ELECTIONS, ElectionRecord.FORMAT.decoder(), elections),
        decodeAll(sorted, RecoveryRecord.KEY.kind(), RecoveryRecord.FORMAT.decoder(), recoveries),
        states(records));
  }

  private static SessionRecord abridged(SessionRecord session) {
    String at = session.notes().get(SessionRecord.AT);
    return session.open()
        ? session
        : new SessionRecord(
            session.incarnation(),
            session.firstIncarnation(),
            session.run(),
            session.sequence(),
            session.leaseMillis(),
            /* open= */ false,
            at == null ? Map.of() : Map.of(SessionRecord.AT, at),
            List.of());
  }

  /** Decodes a session with all its notes, so that it can be rewritten without loss. */
  Optional<SessionRecord> wholeSession(String path) {
    return Optional.ofNullable(stored.get(path))
        .filter(record -> isOfKind(path, RecordKinds.SESSIONS))
        .flatMap(record -> decode(record.value(), SessionRecord.FORMAT.decoder()));
  }

  private static SortedMap<String, StoreState> states(Map<String, StoredRecord> records) {
    SortedMap<String, StoreState> found = new TreeMap<>();
    records.forEach((path, record) -> {
      if (path.equals(namespaceOf(path) + "/" + StoreState.KEY)) {
        decode(record.value(), bytes -> StoreState.decode(record))
            .map(state -> MoveRules.guardedOnlyIfUnused(state, namespaceOf(path), records.keySet()))
            .ifPresent(state -> found.put(namespaceOf(path), state));
      }
    });
    return found;
  }

  /** Returns whether {@link #of} looks at the content of this record. */
  static boolean isDecoded(String path) {
    return Stream.of(
            RecordKinds.SESSIONS, "elections", RecoveryRecord.KEY.kind(), StoreState.KEY.kind())
        .anyMatch(kind -> isOfKind(path, kind));
  }

  static String namespaceOf(String path) {
    return path.substring(0, path.indexOf('/'));
  }

  /** Returns the state of the namespace that contains this record. */
  StoreState stateAt(String path) {
    return states.getOrDefault(namespaceOf(path), StoreState.NONE);
  }

  long highestBase() {
    return states.values().stream().mapToLong(StoreState::base).max().orElse(0);
  }

  private <T> SortedMap<String, T> decodeAll(
      Map<String, StoredRecord> records,
      String kind,
      RecordFormat.Decoder<T> decoder,
      Map<String, T> cached) {
    SortedMap<String, T> found = new TreeMap<>();
    records.forEach((path, record) -> {
      if (isOfKind(path, kind)) {
        Optional<T> content =
            record.equals(stored.get(path))
                ? Optional.ofNullable(cached.get(path))
                : decode(record.value(), decoder);
        content.ifPresent(each -> found.put(path, each));
      }
    });
    return found;
  }

  /**
   * Decodes a record, or returns empty if it is damaged. Damage must not prevent a recovery, so the
   * content is left for the command {@code repair}.
   */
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

  /** Returns the paths of the sessions that fail a test, and of those that cannot be read. */
  SortedSet<String> sessionsNotMatching(Predicate<SessionRecord> test) {
    SortedSet<String> paths = new TreeSet<>();
    for (String path : stored.keySet()) {
      SessionRecord session = sessions.get(path);
      boolean isMark = MoveMark.parse(Optional.ofNullable(stored.get(path))).isPresent();
      if (isOfKind(path, RecordKinds.SESSIONS)
          && !isMark
          && (session == null || !test.test(session))) {
        paths.add(path);
      }
    }
    return paths;
  }

  /**
   * Returns the run id and sequence number of each open session, by path. The value changes with a
   * renewal, but not with a check-in for a recovery.
   */
  public Map<String, String> renewals() {
    Map<String, String> last = new TreeMap<>();
    sessions.forEach((path, session) -> {
      if (session.open()) {
        last.put(path, session.run() + " " + session.sequence());
      }
    });
    return last;
  }

  /**
   * Returns the longest lease that any process can have. Elections are checked too, because a
   * session holds only its current lease, but an election holds the longest lease of each
   * candidate.
   */
  long longestLeaseMillis(Timing localTiming) {
    return LongStream.concat(
            sessions.values().stream()
                .filter(SessionRecord::open)
                .mapToLong(SessionRecord::leaseMillis),
            elections.values().stream().mapToLong(election -> election.longestLease(0)))
        .reduce(localTiming.lease().toMillis(), Math::max);
  }

  long highestVersion() {
    return stored.values().stream().mapToLong(StoredRecord::version).max().orElse(0);
  }

  /**
   * Returns when the last of these records was written, according to their own timestamps, but no
   * later than now. A {@linkplain RaiseRules raise} of all versions counts as a write, although it
   * changes no timestamp.
   */
  long lastWriteMillis(long nowMillis, Optional<Instant> raisedAt) {
    return lastWriteMillis(nowMillis, raisedAt, recoveries.values().stream());
  }

  /** Like {@link #lastWriteMillis}, but without the records of the recovery that has this floor. */
  long lastWriteMillisBefore(
      RecoveryProgress.Floor floor, long nowMillis, Optional<Instant> raisedAt) {
    return lastWriteMillis(
        nowMillis,
        raisedAt,
        recoveries.values().stream().filter(last -> last.wallMillis() != floor.wallMillis()));
  }

  private long lastWriteMillis(
      long nowMillis, Optional<Instant> raisedAt, Stream<LastRecovery> countedRecoveries) {
    long latest =
        LongStream.concat(
                sessions.values().stream().flatMapToLong(session -> session.writtenAt().stream()),
                countedRecoveries.mapToLong(LastRecovery::wallMillis))
            .max()
            .orElse(nowMillis);
    return Math.min(
        Math.max(latest, raisedAt.map(Instant::toEpochMilli).orElse(latest)), nowMillis);
  }
}
