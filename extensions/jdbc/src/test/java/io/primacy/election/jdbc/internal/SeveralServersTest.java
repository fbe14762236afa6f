package io.primacy.election.jdbc.internal;

import static io.primacy.election.jdbc.internal.ServerHistoryTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.jdbc.internal.WritableServer.Lineage;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a process concludes from the other servers in its URL. */
final class SeveralServersTest extends FakeProcesses {

  private final FakeServer replica = new FakeServer("b");
  private final Client node = node(primary, replica);

  @BeforeEach
  void usePrimary() {
    node(primary).open();
    replica.catchUp(primary);
  }

  @Test
  void aReplicaThatBecameWritableBesideItsPrimaryIsNotTakenForAPromotedOne() {
    connectWhileReplicaIs(Mode.READ_ONLY);
    connectWhileReplicaIs(Mode.WRITABLE);
    node(primary).open(); // This node cannot see the replica, and must keep the other's note.

    assertThat(mayBeReplicaAfterAFailover(node)).isTrue();
  }

  @Test
  void aReplicaThatWasMadeReadOnlyCanBePromoted() {
    connectWhileReplicaIs(Mode.WRITABLE);
    connectWhileReplicaIs(Mode.READ_ONLY);

    assertThat(mayBeReplicaAfterAFailover(node(replica))).isFalse();
  }

  @Test
  void serversThatAnswerAtDifferentTimesWereNotWritableTogether() {
    primary.isDown = true;
    assertRefused("it differs", node::open);
    primary.isDown = false;
    replica.isDown = true;
    node.open();

    assertThat(mayBeReplicaAfterAFailover(node)).isFalse();
  }

  private void connectWhileReplicaIs(Mode mode) {
    replica.mode = mode;
    node.open();
  }

  private boolean mayBeReplicaAfterAFailover(Client client) {
    replica.catchUp(primary);
    primary.isDown = true;
    replica.isDown = false;
    replica.mode = Mode.WRITABLE;
    return client.inspect().findings().servers().mayBeReplica();
  }

  /* An old answer would let a recovery go on beside a primary that accepts writes again. */
  @Test
  void eachSurveyAsksAgainAndForgetsAServerThatFails() {
    OtherServers others =
        new OtherServers(
            () -> new HashMap<>(Map.of("a", new JdbcLogin("a", new Properties()))),
            login -> node.identify(node.connect(login)),
            Runnable::run,
            Duration.ofMinutes(2));
    for (Mode mode : Mode.values()) {
      primary.mode = mode;
      assertThat(others.survey(replica.identity())).containsExactly(primary.identity());
    }
    assertThat(others.survey(new ServerIdentity("alias", primary.id, "a", "a", Mode.WRITABLE)))
        .isEmpty();

    primary.isDown = true;

    assertThat(others.survey(replica.identity())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "true, 7, 3, true",
    "false, 7, 3, false",
    "true, 8, 3, false",
    "true, 7, 2, false",
    "true, 7, 1, false"
  })
  void aPrimaryIsReplacedOnlyIfItCannotCommitAndItsOwnStandbyWasPromoted(
      boolean isStranded, long otherSystem, long otherTimeline, boolean isReplaced) {
    WritableServer<SqlConnection> other = writable(new Lineage(otherSystem, otherTimeline, false));

    assertThat(writable(new Lineage(7, 2, isStranded)).isReplacedBy(other)).isEqualTo(isReplaced);
  }

  private WritableServer<SqlConnection> writable(Lineage lineage) {
    return new WritableServer<>(primary.new Connection(), "", "", true, Optional.of(lineage));
  }
}
