package io.primacy.election.jdbc.internal;

import static io.primacy.election.jdbc.internal.ServerHistoryTest.assertRefused;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.WritePurpose;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When an open connection checks its server again, and which results it lets through. */
final class CheckedRecordsTest extends FakeProcesses {

  enum Call {
    READ,
    POLL,
    WRITE,
    LIST,
    SCAN;

    Object on(RecordConnection connection) throws Exception {
      return switch (this) {
        case READ -> connection.read(List.of(LEDGER));
        case POLL -> connection.versions(List.of(LEDGER));
        case WRITE -> connection.write(List.of(create(LEDGER)));
        case LIST -> connection.list(1);
        case SCAN -> connection.openSessionsAfter(SESSION, 1);
      };
    }
  }

  /* The process pauses at the end of its first check. */
  @ParameterizedTest
  @EnumSource
  void aRecoveryIsNoticedHalfALeaseAfterTheLastCheckBegan(Call call) {
    lease = Duration.ofMillis(100);
    primary.before(
        "claim",
        () -> {
          long end = System.nanoTime() + lease.toNanos() / 2;
          await("half a lease").until(() -> System.nanoTime() - end > 0);
        });
    RecordConnection connection = node(primary).open();

    primary.owner = FakeServer.MARK;

    assertRefused(ServerHistory.MARKED, () -> call.on(connection));
    assertThat(primary.records).isEmpty();
  }

  @Test
  void aDeadSessionIsClosedOnlyRightAfterACheck() {
    RecordConnection connection = node(primary).open();
    primary.owner = FakeServer.MARK;

    assertRefused(
        ServerHistory.MARKED,
        () ->
            connection.write(
                List.of(create(SESSION)), Map.of(SESSION, WritePurpose.SWEEP_SESSION)));
  }

  /* The new server has taken over the address. A check-in can take effect without an answer. */
  @ParameterizedTest
  @EnumSource
  void anOpenConnectionToTheOldServerIsRefusedBeforeACheckInIsSent(Call call) {
    Client node = node(primary);
    RecordConnection old = node.open();
    FakeServer promoted = primary.copy("b");
    promoted.address = primary.address;
    promoted.before("rewrite", () -> assertRefused("a recovery at a", () -> call.on(old)));

    get(node.movedTo(promoted).inspect().checkIn(new Rewrite(SESSION, 0, Optional.empty())));

    assertThat(promoted.version(SESSION)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anyFailureForcesAFullCheck(boolean isRefusal) {
    RecordConnection connection = node(primary).open();
    primary.failOnce("create", isRefusal ? BackendException.refused("no") : new SQLException("no"));
    assertThatThrownBy(() -> Call.WRITE.on(connection)).hasMessageEndingWith("no");

    primary.owner = "another";

    assertRefused("it differs", () -> Call.WRITE.on(connection));
  }

  @ParameterizedTest
  @EnumSource(names = {"READ", "POLL"})
  void aSingleRecordThatWentBackKeepsTheServerRefused(Call call) throws Exception {
    Client node = node(primary);
    RecordConnection connection = node.open();
    primary.write(LEDGER);
    Map<String, StoredRecord> backup = Map.copyOf(primary.records);
    primary.write(LEDGER);
    call.on(connection);

    primary.records.putAll(backup);

    String evidence = LEDGER + " has version 1 and had 2";
    assertRefused(evidence, () -> call.on(connection));
    assertRefused(evidence, node::open);
    assertThat(node.inspect().findings().cause()).contains(evidence);
    AtomicBoolean isNotified = new AtomicBoolean();
    node.recovery.whenNeeded(() -> isNotified.set(true));
    assertThat(isNotified).isTrue();
  }

  @Test
  void aServerOutsideItsClusterOrBehindItsOwnRecordsIsRefused() {
    primary.isOutsideCluster = true;
    assertRefused("it differs", node(primary)::open);

    primary.isOutsideCluster = false;
    primary.lastVersion = 6;
    primary.write(LEDGER);
    primary.lastVersion = 6;
    assertRefused("7 > 6", node(primary)::open);
    assertThat(primary.executed).isEmpty();
  }

  /* A refusal would promise that nothing was written. */
  @Test
  void aWriteThatGetsAVersionAgainHasAnUnknownOutcome() throws Exception {
    Client node = node(primary);
    RecordConnection connection = node.open();
    connection.write(List.of(create(SESSION)));

    primary.lastVersion = 0;

    assertUnknown("may lack commits", () -> Call.WRITE.on(connection));
    assertThat(node.recovery.isNeeded()).isTrue();
  }

  @Test
  void aBatchOfTwoStatementsReportsBothAndIsNotRefusedAfterTheFirst() throws Exception {
    RecordConnection connection = node(primary).open();
    Write renewal = new Write(SESSION, primary.write(SESSION), new byte[0]);
    assertThat(connection.write(List.of(create(LEDGER), renewal)))
        .containsOnly(entry(SESSION, 2L), entry(LEDGER, 3L));

    primary.failOnce("create", BackendException.refused("denied"));

    List<Write> next = List.of(create("test/jobs/pay"), new Write(SESSION, 2, new byte[0]));
    assertUnknown("denied", () -> connection.write(next));
  }

  @ParameterizedTest
  @EnumSource(names = {"READ", "POLL"})
  void eachNewVersionIsShownOnlyAfterAWaitForTheStandby(Call call) throws Exception {
    primary.isReplicated = true;
    RecordConnection connection = node(primary).open();

    for (int i = 0; i < 2; i++) {
      primary.write(LEDGER);
      call.on(connection);
      call.on(connection);
    }

    assertThat(primary.executed).containsExactly("claim", "wait", "wait");
  }

  /* Otherwise, the tables would still say that a promoted standby has every commit. */
  @Test
  void aReadThatFindsReplicationTurnedOffClaimsTheTablesAgain() throws Exception {
    primary.isReplicated = true;
    RecordConnection connection = node(primary).open();
    primary.write(LEDGER);
    primary.isReplicated = false;
    primary.before("claim", () -> primary.executed.add("claim again"));

    Call.READ.on(connection);

    assertThat(primary.executed).containsExactly("claim", "claim again");
  }

  /* The nodes may know the server under another address. */
  @Test
  void aCommandClaimsTheTablesAtItsFirstWriteAndNotesNoLocation() throws Exception {
    RecordConnection connection = command(primary).open();
    assertThat(primary.executed).isEmpty();

    Call.WRITE.on(connection);

    assertThat(primary.executed).containsExactly("claim");
    assertThat(primary.rows).isEmpty();
  }

  private static void assertUnknown(String reason, Executable write) {
    assertThatThrownBy(write::execute)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(BackendException.class, e -> assertThat(e.isRefusal()).isFalse());
  }
}
