package io.primacy.election.core.move;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What the records of the old store say about a move that has not begun.
 *
 * @param records with the versions of the store
 * @param destination the id of the new store; empty if it has none yet
 */
record SourceScan(Map<RecordKey, StoredRecord> records, String destination) {

  List<String> readyNodes() {
    return nodes(session -> session.open() && session.isReadyFor(destination));
  }

  /** The move would end the leaderships of these nodes. */
  List<String> unreadyNodes() {
    return nodes(session -> session.open() && !session.isReadyFor(destination));
  }

  private List<String> nodes(Predicate<SessionRecord> test) {
    return records.entrySet().stream()
        .filter(each -> each.getKey().kind().equals(RecordKinds.SESSIONS))
        .filter(each -> session(each.getValue()).filter(test).isPresent())
        .map(each -> each.getKey().name())
        .sorted()
        .toList();
  }

  /* No node can lead with a damaged session record. */
  private static Optional<SessionRecord> session(StoredRecord record) {
    try {
      return Optional.of(SessionRecord.decode(record.value()));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  Optional<RecordKey> tooLarge() {
    return records.entrySet().stream()
        .filter(record -> record.getValue().value().length > MoveMark.LARGEST_CONTENT)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * The highest version, epoch or incarnation. In MySQL, no single version shows how high the
   * others are, and a token from a resource can have lifted an epoch above all of them.
   */
  long highest(long base) {
    return records.values().stream()
        .flatMapToLong(
            record -> LongStream.concat(LongStream.of(record.version() + base), counters(record)))
        .reduce(base, Math::max);
  }

  private static LongStream counters(StoredRecord record) {
    return Stream.of("epoch", "incarnation")
        .flatMap(name -> References.values(record.value(), name))
        .filter(number -> number.matches("\\d{1,18}"))
        .mapToLong(Long::parseLong);
  }
}
