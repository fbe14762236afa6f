package io.primacy.election.jdbc.internal;

import static io.primacy.election.jdbc.internal.ServerHistoryTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.Servers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an inspection reports, and what its steps may change. */
final class SqlRecoveryTest extends FakeProcesses {

  private static final long FLOOR = 1_000;
  private static final Rewrite CHECK_IN = new Rewrite(SESSION, 0, Optional.empty());

  private final Client node = node(primary);
  private final RecordConnection connection = node.open();
  private final FakeServer replica = primary.copy("b");

  @Test
  void theFindingsContainWhatOnlyThisProcessRemembers() throws Exception {
    connection.write(List.of(create(LEDGER)));

    Inspection inspection = node.movedTo(replica).inspect();

    assertThat(inspection.lostWrites()).contains(Map.of(LEDGER, 1L));
    assertThat(inspection.findings().remembered()).isEqualTo(1);
  }

  @Test
  void aWriteDuringAnInspectionIsNoSignOfALoss() {
    primary.write(SESSION);
    primary.before("read", () -> connection.write(List.of(create(LEDGER))));

    assertThat(node.inspect().findings().cause()).isEmpty();
  }

  @Test
  void aRecoveryThatEndsDuringAnInspectionIsNotBegunAgain() {
    get(node.inspect().save(PROGRESS));
    Inspection other = node(primary).inspect();
    primary.before("row", () -> get(other.finish(FLOOR)));

    assertThat(node.inspect().findings().cause()).isEmpty();
  }

  @Test
  void aRecoveryContinuesIfOnlyItsMarkIsRemoved() {
    get(node.inspect().save(PROGRESS));
    primary.owner = "";

    assertThat(node.inspect().findings().cause()).contains(ServerHistory.MARKED);
  }

  @Test
  void theStepsOfAnOutdatedInspectionChangeNothing() {
    replica.name = primary.name;
    Inspection outdated = node.movedTo(replica).inspect();
    get(node.inspect().save(PROGRESS));
    Map<String, RecoverySql.Row> before = Map.copyOf(replica.rows);

    get(outdated.save(new byte[] {2}));
    get(outdated.finish(FLOOR));

    assertThat(replica.rows).isEqualTo(before);
  }

  @Test
  void allOfManyRecordsAreRaisedAndReadAgain() {
    List<Rewrite> rewrites = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      rewrites.add(new Rewrite(LEDGER + i, primary.write(LEDGER + i), Optional.empty()));
    }

    get(node.inspect().raise(FLOOR, rewrites));

    assertThat(node.inspect().findings().records().values())
        .hasSize(250)
        .allMatch(record -> record.version() == FLOOR + 1);
  }

  @Test
  void tooManyRecordsAreNotRecoveredInPart() {
    IntStream.rangeClosed(0, SuccessorServer.MAX_RECORDS).forEach(i -> primary.write("a/b/" + i));

    assertThatThrownBy(node::inspect).hasMessageContaining("contains more than 200000");
  }

  @Test
  void aCheckInMovesOnlyToAServerThatIsBeingRecovered() {
    get(node.movedTo(replica).inspect().checkIn(CHECK_IN));

    Inspection inspection = node.movedTo(primary).inspect();
    assertRefused("a recovery at b", node::open);

    get(inspection.save(PROGRESS));
    get(node.inspect().finish(FLOOR));
    assertThat(node.inspect().findings().cause()).isEmpty();
    assertThat(node.recovery.isNeeded()).isFalse();
  }

  @Test
  void aCheckOfTheOldServerThatOverlapsACheckInDoesNotEndTheRecovery() {
    assertRefused("it differs", node.movedTo(replica)::open);
    primary.before("claim", () -> get(node.movedTo(replica).inspect().checkIn(CHECK_IN)));

    node.movedTo(primary).open();

    assertThat(node.recovery.isNeeded()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"READ_ONLY", "UNCERTAIN"})
  void thePreviousServerCountsAsReadOnlyOnlyIfNoConnectionCanWrite(Mode mode) {
    primary.mode = mode;

    Servers servers = node(primary, replica).inspect().findings().servers();

    assertThat(servers.previous()).containsExactly("a");
    assertThat(servers.readOnly().contains("a")).isEqualTo(mode == Mode.READ_ONLY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"failure", "rival", "outside"})
  void theNextInspectionChoosesTheServerAgain(String reason) {
    replica.isDown = !reason.equals("rival");
    primary.isOutsideCluster = reason.equals("outside");
    Client client = node(primary, replica);
    client.inspect();
    if (reason.equals("failure")) {
      primary.failOnce("find", new SQLException("broken"));
      assertThatThrownBy(client::inspect).hasMessageContaining("broken");
    }

    primary.isDown = true;
    replica.isDown = false;

    assertThat(client.inspect().findings().servers().id()).isEqualTo(replica.id);
  }

  @Test
  void aFormerPrimaryIsNotTakenForAPromotedServer() {
    replica.owner = replica.name;
    node.movedTo(replica).open();

    assertThat(node.movedTo(primary).inspect().findings().servers().mayBeReplica()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"a, a, true", "marked, cluster, true", "marked, a, false"})
  void aMemberOutsideItsClusterNeedsAnOperatorUnlessItWasUsedAlone(
      String owner, String nameAtLastUse, boolean needsOperator) {
    primary.name = nameAtLastUse;
    primary.owner = nameAtLastUse;
    node(primary).open();
    get(node.inspect().save(PROGRESS));
    primary.name = "a";
    primary.owner = owner;
    primary.isOutsideCluster = true;

    Servers servers = node(primary).inspect().findings().servers();

    assertThat(servers.mayBeReplica()).isEqualTo(needsOperator);
    assertThat(servers.previous().contains(Predecessors.UNKNOWN)).isEqualTo(needsOperator);
  }

  @Test
  void aMemberOutsideItsClusterCannotBeAcceptedWhileAnotherServerAcceptsWrites() {
    primary.isOutsideCluster = true;

    assertThatThrownBy(node(primary, replica)::inspect).hasMessageContaining("it differs");
  }
}
