package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.raft.ReplicatedRecords.Authors;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The state machine is deterministic, handles every entry, and is fully captured by its snapshot.
 */
@Tag("service")
final class RecordsTest {

  private final ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
  private long index;

  @Test
  void versionsComeFromOneCounter() {
    assertEquals(1, write(1, "a", 0, "x").version());
    assertEquals(2, write(2, "b", 0, "x").version());
    assertEquals(3, write(3, "a", 1, "y").version());
  }

  @Test
  void aWriteWithAnotherVersionIsRefusedWithTheCurrentRecord() {
    write(1, "a", 0, "x");

    WriteResult refused = write(2, "a", 0, "y");

    assertFalse(refused.changed());
    assertEquals(Optional.of(new StoredRecord(1, TestVoters.bytes("x"))), refused.current());
    assertFalse(write(3, "b", 7, "y").changed());
  }

  /* Java's modified UTF-8 doubles the length of this one, which then does not fit into a snapshot. */
  @Test
  void aNameThatIsTooLongForSnapshotsIsRefused() throws IOException {
    String name = "\0".repeat(65_535);

    assertFalse(write(1, name, 0, "x").changed());

    records.writeTo(new DataOutputStream(OutputStream.nullOutputStream()));
  }

  @Test
  void aDuplicateCommandIsAppliedOnceAndGetsTheSameResponse() {
    WriteResult first = write(1, "a", 0, "x");
    WriteResult again = write(1, "a", 0, "x");

    assertEquals(first.version(), again.version());
    assertEquals(1, records.counter());
  }

  @Test
  void theHistoryOfCommandsIsBounded() {
    for (int client = 0; client < 2000; client++) {
      Command command =
          Command.write(new RequestId(client, 1), "a" + client % 7, 99, TestVoters.bytes("x"));
      records.apply(++index, command);
    }

    assertThat(snapshot(records).length)
        .as(() -> snapshot(records).length + " bytes")
        .isLessThan(20_000);
  }

  @Test
  void aSnapshotHoldsEverything() throws Exception {
    write(1, "a", 0, "x");
    write(2, "b", 0, "y");
    ReplicatedRecords copy = copy(records);

    assertEquals(records.index(), copy.index());
    assertEquals(records.read("a"), copy.read("a"));
    assertEquals(2, copy.counter());
    Command again = Command.write(new RequestId(1, 2), "b", 0, TestVoters.bytes("y"));
    assertEquals(2, copy.apply(3, again).version());
  }

  @Test
  void equalLogsMakeEqualStatesWhereverASnapshotIsTaken() throws Exception {
    Random random = new Random(42);
    ReplicatedRecords other = new ReplicatedRecords(Formats.NEWEST);
    for (int i = 1; i <= 2000; i++) {
      RequestId id = new RequestId(random.nextInt(300), random.nextInt(40));
      long expected = random.nextInt(4) == 0 ? 0 : random.nextInt(60);
      Command command =
          Command.write(id, "r" + random.nextInt(5), expected, TestVoters.bytes("v" + i));
      assertEquals(records.apply(i, command), other.apply(i, command));
      if (random.nextInt(50) == 0) {
        other = copy(other);
      }
    }
    assertArrayEquals(snapshot(records), snapshot(other));
  }

  @Test
  void anUnreadableSnapshotReplacesNothing() {
    write(1, "a", 0, "x");
    byte[] bytes = snapshot(records);

    assertThrows(
        IOException.class,
        () -> records.readFrom(new DataInputStream(new ByteArrayInputStream(bytes, 0, 30))));

    assertEquals(1, records.counter());
    assertThat(records.read("a").record()).isPresent();
  }

  @Test
  void aSnapshotWithAnImpossibleNumberIsRefused() {
    write(1, "a", 0, "x");
    int version = 4 + 8 + 8 + 4 + 2 + 1; // After format, index, counter, count and name.
    for (int number : new int[] {version, version + 8}) {
      ByteBuffer bytes = ByteBuffer.wrap(snapshot(records)).putInt(number, -1);

      assertThrows(
          IOException.class,
          () -> records.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.array()))));
    }
  }

  @Test
  void aMalformedEntryIsSkipped() {
    List<WriteResult> seen = new ArrayList<>();
    LogApplier machine =
        new LogApplier(
            records,
            new LogApplier.Listener() {
              @Override
              public void applied(WriteResult applied) {
                seen.add(applied);
              }

              @Override
              public void replaced() {}
            });

    machine.setNextIndex(1);
    machine.apply(new byte[] {1, 2, 3, 4, 5, 6}, 0, 6, true);

    assertEquals(List.of(), seen);
    assertEquals(1, records.index());
  }

  @Test
  void anEntryThatIsInTheSnapshotIsNotAppliedAgain() {
    write(1, "a", 0, "x");
    Command command = Command.write(new RequestId(9, 9), "a", 1, TestVoters.bytes("y"));
    byte[] bytes = command.encode(Formats.NEWEST);
    LogApplier machine = new LogApplier(records, new SingleVoterTest.Silent());

    machine.replay(1, new LogEntry(1, bytes));

    assertEquals(1, records.counter());
  }

  @Test
  void theAuthorsOfNewLinesAreKept() throws IOException {
    String first = "primacy/1\ndrain by=a\nterm number=1\n";
    write(1, "a/b/c", 0, first, "CN=a");
    write(2, "a/b/c", 1, first + "drain %62y=a\n", "CN=b");
    write(3, "a/b/c", 2, first + "lifted by=a\n", ""); // By a voter itself.
    assertEquals(
        Map.of("drain by=a", Set.of("CN=a"), "drain %62y=a", Set.of("CN=b")), authors(records));
    assertEquals(authors(records), authors(copy(records)));

    write(4, "a/b/c", 3, "x by=" + "a".repeat(4000), "CN=c");
    assertEquals(Set.of("CN=c"), authors(records).get(""));
    for (int i = 0; i < 1100; i++) { // Of all records, and of this one, only the last are kept.
      write(5 + i, i < 200 ? "a/b/c" : "a/b/" + i, i < 200 ? 4 + i : 0, "x by=" + i, "CN=d");
      if (i == 199) {
        assertEquals(100, authors(records).size());
      }
    }
    assertEquals(100, authors(records).size());
    write(2000, "a/b/x", 0, "x by=a", "CN=d");
    assertEquals(99, authors(records).size());
  }

  private static Map<String, Set<String>> authors(ReplicatedRecords records) {
    return Authors.decode(records.read(Authors.virtualPath("a/b/c")).record());
  }

  private void write(long sequence, String path, long expected, String value, String author) {
    RequestId id = new RequestId(1, sequence);
    Command command = Command.write(id, path, expected, TestVoters.bytes(value)).withAuthor(author);
    assertTrue(records.apply(++index, command).changed());
  }

  @Test
  void commandsAreReadAsTheyWereWrittenOrNotAtAll() {
    Command command =
        Command.write(new RequestId(-5, 7), "prod/elections/é", 3, TestVoters.bytes("value"))
            .withAuthor("CN=é");
    byte[] bytes = command.encode(Formats.NEWEST);
    Command read = Command.decode(bytes, 0, bytes.length);

    assertEquals(command.id(), read.id());
    assertEquals(command.author(), read.author());
    assertEquals(command.path(), read.path());
    assertEquals(command.expected(), read.expected());
    assertArrayEquals(command.value(), read.value());
    for (int i = 0; i < bytes.length; i++) {
      byte[] damaged = bytes.clone();
      damaged[i] ^= 1;
      assertThrows(
          IllegalArgumentException.class, () -> Command.decode(damaged, 0, damaged.length));
    }
  }

  private WriteResult write(long sequence, String path, long expected, String value) {
    RequestId id = new RequestId(1, sequence);
    return records.apply(++index, Command.write(id, path, expected, TestVoters.bytes(value)));
  }

  private static ReplicatedRecords copy(ReplicatedRecords of) throws IOException {
    ReplicatedRecords copy = new ReplicatedRecords(Formats.NEWEST);
    copy.readFrom(new DataInputStream(new ByteArrayInputStream(snapshot(of))));
    return copy;
  }

  private static byte[] snapshot(ReplicatedRecords of) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      of.writeTo(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
