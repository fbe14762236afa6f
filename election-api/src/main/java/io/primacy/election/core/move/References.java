package io.primacy.election.core.move;

import io.primacy.election.core.record.JobsRecord;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.LockRecord;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.shards.GroupInspection;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which records a record refers to. This finds those that no node is using at present, in a store
 * that cannot list its records.
 */
final class References {

  static final RecordKey ELECTION_LIST = new RecordKey("lists", "elections");

  /** The records whose keys are always the same. */
  static final List<RecordKey> ROOTS = List.of(ELECTION_LIST, RecoveryRecord.KEY);

  private static final String ELECTIONS = "elections";
  private static final String PLANS = "plans";

  private References() {}

  static List<RecordKey> of(RecordKey key, byte[] content) {
    String name = key.name();
    Stream<String> named =
        switch (key.kind()) {
          case "lists" -> values(content, "name").map(election -> ELECTIONS + "/" + election);
          case ELECTIONS ->
              Stream.concat(
                  Stream.of(JobsRecord.KIND + "/" + name, PLANS + "/" + name), sessions(content));
          case PLANS ->
              GroupInspection.shardsIn(content).stream()
                  .map(shard -> ELECTIONS + "/" + name + "." + shard);
          case LockRecord.KIND -> Stream.concat(lockBuckets(name), sessions(content));
          default -> Stream.empty();
        };
    return named.flatMap(text -> RawStore.key(text).stream()).toList();
  }

  private static Stream<String> lockBuckets(String oneOfThem) {
    String prefix = LockRecord.KIND + "/" + oneOfThem.substring(0, oneOfThem.lastIndexOf('.') + 1);
    return IntStream.range(0, LockRecord.BUCKETS).mapToObj(bucket -> prefix + bucket);
  }

  private static Stream<String> sessions(byte[] content) {
    return values(content, "node").map(node -> SessionRecord.KIND + "/" + node);
  }

  /** The values with a name, in all lines. A damaged record has none, and moves as it is. */
  static Stream<String> values(byte[] content, String name) {
    try {
      return Line.decode(content).stream()
          .flatMap(line -> Stream.ofNullable(line.values().get(name)));
    } catch (UnreadableRecordException e) {
      return Stream.empty();
    }
  }
}
