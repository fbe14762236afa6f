package io.primacy.election.core.move;

import io.primacy.election.core.locks.LockRecord;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.shards.GroupInspection;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the keys that a record refers to. In a store that cannot list its records, a move follows
 * these references to discover the records that no node is currently using.
 */
final class References {

  /** The records whose keys are always the same. */
  static final List<RecordKey> ROOTS = List.of(ElectionNames.FIRST, RecoveryRecord.KEY);

  private References() {}

  static List<RecordKey> keysReferencedBy(RecordKey key, byte[] content) {
    String name = key.name();
    Stream<String> paths =
        switch (key.kind()) {
          case RecordKinds.LISTS -> listed(key, values(content, "name").toList());
          case RecordKinds.ELECTIONS ->
              Stream.concat(
                  Stream.of(RecordKinds.JOBS + "/" + name, RecordKinds.PLANS + "/" + name),
                  sessions(content));
          case RecordKinds.PLANS ->
              GroupInspection.shardsIn(content).stream()
                  .map(shard -> RecordKinds.ELECTIONS + "/" + name + "." + shard);
          case RecordKinds.LOCKS -> Stream.concat(lockBuckets(name), sessions(content));
          default -> Stream.empty();
        };
    return paths.flatMap(text -> RawStore.parseKey(text).stream()).toList();
  }

  private static Stream<String> listed(RecordKey list, List<String> elections) {
    return Stream.concat(
        elections.stream().map(election -> RecordKinds.ELECTIONS + "/" + election),
        ElectionNames.next(list, elections).stream().map(RecordKey::toString));
  }

  private static Stream<String> lockBuckets(String bucketName) {
    String prefix =
        RecordKinds.LOCKS + "/" + bucketName.substring(0, bucketName.lastIndexOf('.') + 1);
    return IntStream.range(0, LockRecord.BUCKETS).mapToObj(bucket -> prefix + bucket);
  }

  private static Stream<String> sessions(byte[] content) {
    return values(content, "node").map(node -> RecordKinds.SESSIONS + "/" + node);
  }

  /** Returns the values of the named field in all lines, or none if the record is damaged. */
  static Stream<String> values(byte[] content, String name) {
    try {
      return Line.decode(content).stream()
          .flatMap(line -> Stream.ofNullable(line.values().get(name)));
    } catch (UnreadableRecordException _) {
      return Stream.empty();
    }
  }
}
