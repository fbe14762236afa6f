package io.primacy.election.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.internal.text.Advice;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which servers are used, whatever their dialect is. */
final class ServerHistoryTest {

  private static final ServerIdentity SELF = identity("this");

  private final List<String> executed = new ArrayList<>();
  private final ServerHistory node =
      new ServerHistory("SQL", true, new ListedServers(), Policy.WHEN_SAFE, Advice.UNCHANGED);

  @ParameterizedTest
  @CsvSource({"'', false", "this, false", "its primary, false", "another, true"})
  void aServerWithAllCommitsIsClaimed(String owner, boolean trustsStorage) throws Exception {
    assertTrue(node.check(server(owner, trustsStorage, 9), SELF));
    assertEquals(List.of("claim"), executed);
  }

  @Test
  void anotherServerIsRefusedAndNotClaimed() {
    assertRefused("it differs", () -> node.check(server("another", false, 9), SELF));
    assertEquals(List.of(), executed);
  }

  @Test
  void aServerThatWentBackIsRefusedEvenWithTrustedStorage() throws Exception {
    HistorySql restored = server("this", true, 6);
    node.checkCommitted(Map.of("a", 7L), server("this", true, 7));

    assertRefused("7 > 6", () -> node.check(restored, SELF));
    assertRefused("7 > 5", () -> node.checkCommitted(Map.of("b", 5L), restored));
    assertRefused(
        "a has version 6 and had 7", () -> node.checkRead(Map.of("a", 6L), false, restored, SELF));
    assertEquals(List.of(), executed);
  }

  @Test
  void aReadWaitsForTheStandbyAgainUntilOneWaitHasSucceeded() throws Exception {
    ServerState replicated =
        new ServerState("this", false, false, List.of("this"), "", false, true, 9, 0);
    HistorySql server = new Answers(Optional.of(replicated), executed);
    Map<String, Long> versions = Map.of("a", 7L);
    assertTrue(node.check(server, SELF));

    assertThrows(SQLException.class, () -> node.checkRead(versions, true, server, SELF));
    node.checkRead(versions, true, server, SELF);
    node.checkRead(versions, true, server, SELF);

    assertEquals(List.of("claim", "wait", "wait"), executed);
  }

  @Test
  void aCommandChangesNothingUntilItWrites() throws Exception {
    ServerHistory command =
        new ServerHistory("SQL", false, new ListedServers(), Policy.WHEN_SAFE, Advice.UNCHANGED);
    assertFalse(command.check(new Answers(Optional.empty(), executed), SELF));
    assertTrue(command.check(server("", false, 9), SELF));
    assertEquals(List.of(), executed);

    command.beginWriting();

    assertTrue(command.check(new Answers(Optional.empty(), executed), SELF));
    assertEquals(List.of("create", "claim"), executed);
  }

  @Test
  void markedTablesAreRefusedEvenWithTrustedStorage() {
    assertRefused("a recovery has begun", () -> node.check(server("marked", true, 9), SELF));
    assertTrue(node.needsRecovery());
    assertEquals(List.of(), executed);
  }

  @Test
  void theRecoveryIsNotifiedOfALossOnce() {
    node.whenRecoveryIsNeeded(() -> executed.add("needed"));
    assertEquals(List.of(), executed);

    assertRefused("it differs", () -> node.check(server("another", false, 9), SELF));
    assertRefused("it differs", () -> node.check(server("another", false, 9), SELF));

    assertEquals(List.of("needed"), executed);
  }

  @Test
  void afterACheckInTheOldServerIsRefusedAlthoughNothingIsWrongWithIt() throws Exception {
    assertTrue(node.check(server("this", false, 9), SELF));

    node.checkIn(identity("promoted"));

    assertRefused("a recovery at promoted", () -> node.check(server("this", false, 9), SELF));
  }

  @Test
  void aCheckInOutlastsItsRecoveryUntilAWriteHasCommitted() throws Exception {
    ServerIdentity promoted = identity("promoted");
    HistorySql sound = server("this", false, 9);
    assertTrue(node.check(sound, SELF));
    node.checkIn(promoted);
    node.checkCommitted(Map.of("late answer", 1L), sound);

    node.trust(node.knowledge());
    assertTrue(node.check(sound, promoted));
    node.checkCommitted(Map.of(), sound);
    assertThat(node.knowledge().signOfLoss(state("this", false, 9), SELF, sound)).isPresent();

    node.checkCommitted(Map.of("a", 2L), sound);
    assertFalse(node.hasCheckedIn());
  }

  @Test
  void theRecoveryOfAnotherServerReplacesACheckInButDoesNotForgetIt() throws Exception {
    node.moveCheckIn(SELF);
    assertFalse(node.hasCheckedIn());
    node.checkIn(identity("abandoned"));

    node.moveCheckIn(SELF);

    assertEquals(Set.of(identity("abandoned"), SELF), Set.copyOf(node.knowledge().servers()));
    assertTrue(node.check(server("this", false, 9), SELF));
  }

  private static ServerIdentity identity(String name) {
    return new ServerIdentity(name, name, name, name, ServerIdentity.Mode.WRITABLE);
  }

  static void assertRefused(String reason, Executable call) {
    BackendException refusal = assertThrows(BackendException.class, call);
    assertThat(refusal.isRefusal()).as(refusal::toString).isTrue();
    assertThat(refusal.toString()).contains(reason);
  }

  private HistorySql server(String owner, boolean trustsStorage, long lastVersion) {
    return new Answers(Optional.of(state(owner, trustsStorage, lastVersion)), executed);
  }

  private static ServerState state(String owner, boolean trustsStorage, long lastVersion) {
    return new ServerState(
        owner,
        owner.equals("marked"),
        false,
        List.of("this", "its primary"),
        "it differs",
        trustsStorage,
        false,
        lastVersion,
        0);
  }

  private record Answers(Optional<ServerState> find, List<String> executed) implements HistorySql {

    @Override
    public ServerState create() {
      executed.add("create");
      return state("", false, 0);
    }

    @Override
    public void claim() {
      executed.add("claim");
    }

    @Override
    public void awaitReplication() throws SQLException {
      boolean isFirst = !executed.contains("wait");
      executed.add("wait");
      if (isFirst) {
        throw new SQLException("An administrator has cancelled the wait");
      }
    }

    @Override
    public boolean hasOneSequence() {
      return true;
    }

    @Override
    public String describeGap(long used, long reached) {
      return used + " > " + reached;
    }

    @Override
    public String claimedOwner() {
      return "this";
    }

    @Override
    public RecoverySql recovery() {
      throw new AssertionError("No record is read in these tests");
    }
  }
}
