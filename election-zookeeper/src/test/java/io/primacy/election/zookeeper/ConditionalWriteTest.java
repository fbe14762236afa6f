package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.bytes;
import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.conflicting;
import static io.primacy.election.zookeeper.Nodes.get;
import static io.primacy.election.zookeeper.Nodes.key;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class ConditionalWriteTest {

  private static final String RECORD = "/primacy/test/elections/ledger";

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);

  private Operator operator;
  private ZookeeperBackend a;
  private ZookeeperBackend b;

  @BeforeEach
  void open() throws Exception {
    operator = new Operator(ensemble.connect());
    operator.deleteAll("/primacy");
    a = Nodes.open(ensemble.connect());
    b = Nodes.open(ensemble.connect());
  }

  @AfterEach
  void close() throws Exception {
    a.close();
    b.close();
    operator.close();
  }

  @Test
  void aRecordIsAbsentUntilItIsWritten() throws Exception {
    assertEquals(Optional.empty(), read(a, "ledger"));
    long first = committed(write(a, "ledger", 0, "one"));
    assertEquals(Optional.of(new StoredRecord(first, bytes("one"))), read(a, "ledger"));
    long second = committed(write(a, "ledger", first, "two"));
    assertThat(second).isGreaterThan(first);
    assertEquals(Optional.of(new StoredRecord(second, bytes("two"))), read(b, "ledger"));
  }

  /** As many as a node that leads many elections writes at once. */
  @Test
  void concurrentWritesShareTransactionsAndEachHasItsOwnOutcome() throws Exception {
    int many = 200;
    List<Long> versions = new ArrayList<>();
    List<CompletionStage<WriteOutcome>> writes = new ArrayList<>();
    committed(write(a, "warm", 0, "creates the parents"));
    long before = committed(write(a, "before", 0, ""));
    for (int i = 0; i < many; i++) {
      writes.add(a.write(key("r" + i), 0, bytes("made " + i)));
    }
    for (CompletionStage<WriteOutcome> write : writes) {
      versions.add(committed(get(write)));
    }
    long after = committed(write(a, "after", 0, ""));
    // The number of transactions depends on timing. Without sharing, it would be many + 1.
    assertThat(after - before).as("transactions: " + (after - before)).isLessThanOrEqualTo(many);

    Map<Integer, Long> current = new HashMap<>();
    for (int i = 0; i < many; i += 10) {
      current.put(i, committed(write(b, "r" + i, versions.get(i), "changed")));
    }
    writes.clear();
    for (int i = 0; i < many; i++) {
      writes.add(a.write(key("r" + i), versions.get(i), bytes("again " + i)));
    }
    for (int i = 0; i < many; i++) {
      WriteOutcome outcome = get(writes.get(i));
      if (current.containsKey(i)) {
        assertEquals(
            Optional.of(new StoredRecord(current.get(i), bytes("changed"))), conflicting(outcome));
      } else {
        long version = committed(outcome);
        assertTrue(version > versions.get(i));
        assertEquals(Optional.of(new StoredRecord(version, bytes("again " + i))), read(b, "r" + i));
      }
    }
  }

  /** Both expect the same version, in one transaction. */
  @Test
  void oneOfTwoWritesToOneRecordInATransactionSucceeds() throws Exception {
    long version = committed(write(a, "ledger", 0, "one"));
    List<CompletionStage<WriteOutcome>> others = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      others.add(a.write(key("other" + i), 0, bytes("before")));
    }
    CompletionStage<WriteOutcome> first = a.write(key("ledger"), version, bytes("first"));
    CompletionStage<WriteOutcome> second = a.write(key("ledger"), version, bytes("second"));
    boolean firstWon = get(first) instanceof WriteOutcome.Committed;
    long won = committed(get(firstWon ? first : second));
    Optional<StoredRecord> now =
        Optional.of(new StoredRecord(won, bytes(firstWon ? "first" : "second")));
    assertEquals(now, conflicting(get(firstWon ? second : first)));
    assertEquals(now, read(b, "ledger"));
    for (CompletionStage<WriteOutcome> other : others) {
      committed(get(other));
    }
  }

  @Test
  void recordsAreReadableInTheShell() throws Exception {
    committed(write(a, "ledger", 0, "holder = n1\n"));
    assertThat(operator.get(RECORD)).matches("#id=[0-9a-f]{16}\nholder = n1\n");
  }

  @Test
  void aWriteWithAnotherVersionConflictsAndReturnsTheCurrentRecord() throws Exception {
    long first = committed(write(a, "ledger", 0, "one"));
    assertEquals("one", text(conflicting(write(b, "ledger", 0, "other")).orElseThrow()));
    long second = committed(write(b, "ledger", first, "two"));
    StoredRecord two = new StoredRecord(second, bytes("two"));
    assertEquals(Optional.of(two), conflicting(write(a, "ledger", first, "stale")));
    assertEquals(Optional.of(two), conflicting(write(a, "ledger", second + 1, "future")));
    assertEquals(Optional.empty(), conflicting(write(a, "other", second, "absent")));
    assertEquals(Optional.of(two), read(a, "ledger"));
  }

  @Test
  void aBackendCanWriteARecordThatItNeverRead() throws Exception {
    long first = committed(write(a, "ledger", 0, "one"));
    long second = committed(write(b, "ledger", first, "two"));
    assertEquals("two", text(read(a, "ledger").orElseThrow()));
    assertThat(second).isGreaterThan(first);
  }

  @Test
  void versionsIncreaseAfterAnOperatorDeletesTheRecord() throws Exception {
    long first = committed(write(a, "ledger", 0, "one"));
    operator.deleteAll(RECORD);
    assertEquals(Optional.empty(), read(a, "ledger"));
    assertEquals(Optional.empty(), conflicting(write(a, "ledger", first, "stale")));
    assertThat(committed(write(a, "ledger", 0, "again"))).isGreaterThan(first);
  }

  @Test
  void versionsIncreaseAfterAnOperatorDeletesEverything() throws Exception {
    long first = committed(write(a, "ledger", 0, "one"));
    operator.deleteAll("/primacy");
    assertEquals(Optional.empty(), conflicting(write(a, "ledger", first, "stale")));
    assertThat(committed(write(b, "ledger", 0, "again"))).isGreaterThan(first);
  }

  @Test
  void anOldVersionDoesNotMatchARecreatedRecordWithTheSameDataVersion() throws Exception {
    long old = committed(write(a, "ledger", 0, "same"));
    operator.deleteAll(RECORD);
    long made = committed(write(b, "ledger", 0, "same"));
    assertEquals(0, operator.zooKeeper().exists(RECORD, false).getVersion());
    assertEquals(
        Optional.of(new StoredRecord(made, bytes("same"))),
        conflicting(write(a, "ledger", old, "stale")));
    assertEquals("same", text(read(b, "ledger").orElseThrow()));
  }

  @Test
  void theNextWriteReplacesADeletedMark() throws Exception {
    long first = committed(write(a, "ledger", 0, "one"));
    deleteMarks();
    long second = committed(write(a, "ledger", first, "two"));
    assertThat(second).isGreaterThan(first);
    assertEquals(1, operator.children(RECORD).size());
    assertEquals("#id=" + operator.children(RECORD).get(0) + "\ntwo", operator.get(RECORD));
    long third = committed(write(b, "ledger", second, "three"));
    assertEquals(Optional.of(new StoredRecord(third, bytes("three"))), read(a, "ledger"));
  }

  @Test
  void oneOfManyWritersOfARecordWithoutMarkSucceeds() throws Exception {
    for (int round = 0; round < 20; round++) {
      long version = committed(write(a, "r" + round, 0, "one"));
      read(b, "r" + round);
      for (String mark : operator.children("/primacy/test/elections/r" + round)) {
        operator.deleteAll("/primacy/test/elections/r" + round + "/" + mark);
      }
      List<CompletionStage<WriteOutcome>> writes = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        writes.add((i % 2 == 0 ? a : b).write(key("r" + round), version, bytes("w" + i)));
      }
      assertEquals(1, committedOf(writes));
    }
  }

  @Test
  void oneOfManyCreatorsSucceeds() throws Exception {
    for (int round = 0; round < 20; round++) {
      List<CompletionStage<WriteOutcome>> writes = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        writes.add((i % 2 == 0 ? a : b).write(key("r" + round), 0, bytes("w" + i)));
      }
      assertEquals(1, committedOf(writes));
    }
  }

  @Test
  void foreignContentIsReadAsItIsAndReplacedOnlyAtItsVersion() throws Exception {
    committed(write(a, "other", 0, "one"));
    operator.create(RECORD, "hello");
    StoredRecord found = read(a, "ledger").orElseThrow();
    assertArrayEquals(bytes("hello"), found.value());
    assertEquals(found, conflicting(write(a, "ledger", 0, "mine")).orElseThrow());
    assertEquals(found, conflicting(write(b, "ledger", found.version() - 1, "mine")).orElseThrow());
    assertEquals("hello", operator.get(RECORD));

    long version = committed(write(b, "ledger", found.version(), "mine"));
    assertThat(version).isGreaterThan(found.version());
    assertEquals(
        version, conflicting(write(a, "ledger", found.version(), "late")).orElseThrow().version());
    committed(write(a, "ledger", version, "next"));
    assertArrayEquals(bytes("next"), read(b, "ledger").orElseThrow().value());
  }

  @Test
  void theLargestValueIsAccepted() throws Exception {
    byte[] value = new byte[StoredRecord.MAX_BYTES];
    committed(get(a.write(key("large"), 0, value)));
    assertArrayEquals(value, read(b, "large").orElseThrow().value());
  }

  @Test
  void namespacesAreIsolated() throws Exception {
    committed(write(a, "ledger", 0, "one"));
    try (var other = Nodes.open(ensemble.connect(), "other", Nodes.CALL_TIMEOUT)) {
      assertEquals(Optional.empty(), read(other, "ledger"));
      committed(write(other, "ledger", 0, "mine"));
    }
    assertEquals("one", text(read(a, "ledger").orElseThrow()));
  }

  private void deleteMarks() throws Exception {
    ZooKeeper zooKeeper = operator.zooKeeper();
    for (String mark : operator.children(RECORD)) {
      zooKeeper.delete(RECORD + "/" + mark, -1);
    }
  }

  private static long committedOf(List<CompletionStage<WriteOutcome>> writes) throws Exception {
    long committed = 0;
    for (CompletionStage<WriteOutcome> write : writes) {
      WriteOutcome outcome = get(write);
      if (outcome instanceof WriteOutcome.Committed) {
        committed++;
      } else {
        conflicting(outcome);
      }
    }
    return committed;
  }
}
