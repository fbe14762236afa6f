package io.primacy.election.core.move;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A snapshot of the old store's records, from which {@link Mover} decides whether a move can begin.
 *
 * @param records the records, with the store's untranslated versions
 * @param destination the id of the new store; empty if it has none yet
 */
record SourceScan(Map<RecordKey, StoredRecord> records, String destination) {

  List<String> readyNodes() {
    return nodes(session -> session.open() && session.isReadyFor(destination));
  }

  /** Returns the nodes whose open session is not ready. A move would end their leaderships. */
  List<String> unreadyNodes() {
    return nodes(session -> session.open() && !session.isReadyFor(destination));
  }

  private List<String> nodes(Predicate<SessionRecord> test) {
    return records.entrySet().stream()
        .filter(entry -> entry.getKey().kind().equals(RecordKinds.SESSIONS))
        .filter(entry -> session(entry.getValue()).filter(test).isPresent())
        .map(entry -> entry.getKey().name())
        .sorted()
        .toList();
  }

  /* Ignores a damaged session record, because its node cannot be leading. */
  private static Optional<SessionRecord> session(StoredRecord record) {
    try {
      return Optional.of(SessionRecord.decode(record.value()));
    } catch (UnreadableRecordException _) {
      return Optional.empty();
    }
  }

  Optional<RecordKey> findOversizedRecord() {
    return records.entrySet().stream()
        .filter(record -> record.getValue().value().length > MoveMark.MAX_CONTENT_BYTES)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Returns the highest version, epoch or incarnation. Every record is examined, because in MySQL
   * no single version bounds the others, and a token reported by a resource can have raised an
   * epoch above all versions.
   */
  long highestCounter(long base) {
    return records.values().stream()
        .flatMapToLong(
            record -> LongStream.concat(LongStream.of(record.version() + base), counters(record)))
        .reduce(base, Math::max);
  }

  private static LongStream counters(StoredRecord record) {
    return Stream.of("epoch", "incarnation")
        .flatMap(name -> References.values(record.value(), name))
        // Up to 18 digits always fit into a long.
        .filter(number -> number.matches("\\d{1,18}"))
        .mapToLong(Long::parseLong);
  }
}
