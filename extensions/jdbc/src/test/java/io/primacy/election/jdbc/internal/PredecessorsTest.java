package io.primacy.election.jdbc.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A server counts as the same one only if everything that is known says so. */
final class PredecessorsTest {

  private static final ServerIdentity SELF = at("here");

  private static ServerIdentity at(String place) {
    return new ServerIdentity("db2", place, "name " + place, place, ServerIdentity.Mode.WRITABLE);
  }

  private static ServerState state(String owner, boolean isPromoted) {
    return new ServerState(
        owner, owner.equals("mark"), isPromoted, List.of("own"), "", false, false, 0, 0);
  }

  private static Optional<ServerNote> note(String owner, String place, String... beside) {
    ServerNote note = new ServerNote(owner, "name " + place, place, new TreeSet<>(List.of(beside)));
    return ServerNote.decode(note.encode());
  }

  private static Set<String> names(
      ServerState state, Optional<ServerNote> note, ServerIdentity... used) {
    return new Predecessors(SELF, state, note, List.of(used), false).names(false);
  }

  @Test
  void aServerThatWasRestoredOrUpgradedInItsPlaceHasNoPredecessor() {
    assertEquals(Set.of(), names(state("old", false), note("old", "here"), at("here")));
  }

  @Test
  void aCopyElsewhereHasAPredecessorEvenWithTheSameName() {
    assertEquals(Set.of("name there"), names(state("own", false), note("own", "there")));
  }

  @Test
  void aPromotedStandbyHasAPredecessorEvenAtTheSameAddress() {
    assertEquals(Set.of("name here"), names(state("old", true), note("old", "here")));
  }

  @Test
  void aNoteFromBeforeTheLastChangeOfOwnerProvesNothing() {
    assertEquals(Set.of("old"), names(state("old", false), note("older", "here")));
    assertEquals(Set.of(Predecessors.UNKNOWN), names(state("", false), Optional.empty()));
  }

  @Test
  void aServerThatOnlyThisProcessKnowsCountsToo() {
    assertEquals(Set.of("name b"), names(state("own", false), note("own", "here"), at("b")));
  }

  @Test
  void aMarkWithoutProgressHidesThePredecessor() {
    Predecessors marked =
        new Predecessors(SELF, state("mark", false), note("a", "here"), List.of(), false);
    assertEquals(Set.of(Predecessors.UNKNOWN), marked.names(false));
    assertEquals(Set.of(), marked.names(true));
  }

  @Test
  void aServerIsAFormerPrimaryIfThisProcessHasMovedOnAndItsTablesHaveNot() {
    assertTrue(wasLeftBehind(state("own", false), note("own", "here"), at("b")));
    assertFalse(wasLeftBehind(state("own", false), note("own", "here"), at("here")));
    assertFalse(wasLeftBehind(state("own", false), note("own", "b"), at("b")));
    assertFalse(wasLeftBehind(state("old", true), note("old", "b"), at("b")));
  }

  private static boolean wasLeftBehind(
      ServerState state, Optional<ServerNote> note, ServerIdentity used) {
    return new Predecessors(SELF, state, note, List.of(used), false).isFormerPrimary();
  }

  @Test
  void aReplicaThatAlwaysAcceptedWritesIsNotTakenForAPromotedOne() {
    ServerState copy = state("old", false);
    assertTrue(
        new Predecessors(SELF, copy, note("old", "a", "db2"), List.of(), false)
            .wasWritableBesidePrimary());
    assertFalse(
        new Predecessors(SELF, copy, note("old", "a", "db3"), List.of(), false)
            .wasWritableBesidePrimary());
  }

  @Test
  void aProcessThatMissedARaiseComesFromAPredecessorEvenAtTheSameAddress() {
    ServerIdentity before = new ServerIdentity("db", "earlier", "old", SELF.place(), SELF.mode());
    Predecessors late =
        new Predecessors(
            SELF, state("a", false), note("a", SELF.place()), List.of(before, SELF), true);
    assertEquals(Set.of("old"), late.names(false));
  }
}
