package io.primacy.election.jdbc.internal;

import static io.primacy.election.jdbc.internal.ServerHistoryTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new server that should have every commit, but cannot prove it. */
final class SuccessorServerTest extends FakeProcesses {

  private final Client witness = node(primary);
  private FakeServer successor;

  @BeforeEach
  void usePrimary() throws Exception {
    witness.open().write(List.of(create(LEDGER)));
    successor = primary.successor("b");
  }

  /* A promoted standby can take over the address of its primary, and so its place. */
  @ParameterizedTest
  @ValueSource(strings = {"b", "c"})
  void eachSuccessorIsRaisedOnceBeforeItIsClaimed(String nextAddress) {
    witness.movedTo(successor).open();
    FakeServer next = successor.successor("c");
    next.address = nextAddress;
    next.place = nextAddress;
    witness.movedTo(next).open();
    node(next).open();

    assertThat(successor.executed).containsExactly("raise", "claim");
    assertThat(next.executed).containsExactly("raise", "claim");
    assertThat(next.version(LEDGER)).isGreaterThan(successor.version(LEDGER));
  }

  @Test
  void eachCopyWithTheSameNameIsRaisedOnce() {
    FakeServer original = primary;
    for (String place : List.of("b", "c")) {
      FakeServer copy = original.copy(place);
      copy.name = primary.name;
      copy.address = primary.address; // As with a container that is created again.

      node(copy).open();
      assertThat(copy.executed).containsExactly("raise");
      node(copy).open();

      assertThat(copy.executed).containsExactly("raise");
      assertThat(node(copy).inspect().findings().servers().previous()).isEmpty();
      original = copy;
    }
  }

  @Test
  void theFloorIsAboveATokenThatIsAheadOfAllVersions() {
    long token = 1L << 40;
    byte[] election = ElectionRecord.EMPTY.recovered(token, 0).encode();
    IntStream.range(0, 600).forEach(i -> successor.write(LEDGER + i));
    String readLast = List.copyOf(successor.records.keySet()).get(600);
    successor.records.put(readLast, new StoredRecord(1, election));

    node(successor).open();

    assertThat(successor.version(LEDGER)).isGreaterThan(token);
  }

  @Test
  void aProcessThatMayNotRaiseWaitsUntilAnotherHas() throws Exception {
    successor.missingGrant = Optional.of("GRANT something");
    assertRefused("GRANT something", node(successor)::open);
    assertThat(successor.executed).isEmpty();

    successor.missingGrant = Optional.empty();
    command(successor).open().write(List.of(create(SESSION)));
    successor.missingGrant = Optional.of("GRANT something");
    node(successor).open();

    assertThat(successor.executed).containsExactly("raise", "claim");
  }

  @Test
  void aRecoveryThatBeginsBeforeTheRaiseIsNoticed() {
    successor.before("raise", () -> successor.owner = FakeServer.MARK);

    assertRefused(ServerHistory.MARKED, node(successor)::open);
  }

  @Test
  void aCommandRaisesOnlyToWriteAndLeavesTheDecisionToTheNodes() throws Exception {
    RecordConnection connection = command(successor).open();
    assertThat(successor.executed).isEmpty();

    connection.write(List.of(create(SESSION)));

    policy = Policy.MANUAL;
    Client manual = node(successor);
    assertRefused("may not have been a synchronous standby", manual::open);
    assertThat(manual.inspect().findings().cause()).isPresent();
    assertThat(successor.executed).containsExactly("raise");
  }

  /* In MySQL, other records can have higher versions than the lost write. */
  @Test
  void aRecordThatIsOlderThanRememberedForcesARecovery() throws Exception {
    loseWrite(LEDGER);
    successor.write(SESSION);

    assertRefused("never received version 2 of " + LEDGER, witness.movedTo(successor)::open);
    assertThat(successor.executed).isEmpty();
  }

  @Test
  void aMissingRecordForcesARecoveryUnlessALaterWriteHasArrived() throws Exception {
    loseWrite(SESSION);
    assertRefused("never received version 2 of " + SESSION, witness.movedTo(successor)::open);

    successor.write(LEDGER); // So the record has been deleted.

    witness.open();
    assertThat(witness.recovery.isNeeded()).isFalse();
  }

  @Test
  void aLossIsNoticedAlthoughAnotherNodeRaisesTheVersionsDuringTheCheck() throws Exception {
    loseWrite(LEDGER);
    successor.before("versions", node(successor)::open);

    assertRefused("never received version 2", witness.movedTo(successor)::open);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aLossThatARaiseHasHiddenIsReportedThroughoutTheRecovery(String place) throws Exception {
    loseWrite(LEDGER);
    successor.place = place;
    node(successor).open();
    assertRefused("never received version 2", witness.movedTo(successor)::open);

    Inspection first = witness.inspect();
    get(first.save(PROGRESS));

    assertThat(first.findings().servers().previous()).containsExactly(primary.name);
    assertThat(first.findings().servers().mayBeReplica()).isFalse();
    assertThat(first.raisedAt()).isPresent();
    assertThat(witness.inspect().lostWrites()).contains(Map.of(LEDGER, 2L));
  }

  private void loseWrite(String path) throws Exception {
    witness.open().write(List.of(new Write(path, primary.version(path), new byte[0])));
  }
}
