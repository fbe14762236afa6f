package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FullRecordTest {

  /** As much as anybody may say of itself, in the letters that take most room. */
  private static Candidate greatest(int number) {
    Map<String, String> attributes = new HashMap<>();
    for (int i = 10; i < 26; i++) {
      attributes.put("k".repeat(118) + i, "€".repeat(200));
    }
    Candidacy candidacy = Candidacy.plain().withAttributes(attributes);
    String node = "n".repeat(118) + (10 + number);
    return new Candidate(node, 1L << 62, 600_000, -1000, false, 1, candidacy.attributes());
  }

  private static Candidate plain(int number, int value) {
    Map<String, String> attributes = Map.of("text", "x".repeat(value));
    return new Candidate("n" + number, 1, 1000, 0, true, 0, attributes);
  }

  @Test
  void aSingleCandidateFitsIntoAFullRecord() {
    ElectionRecord alone = ElectionRecord.EMPTY.withCandidate(greatest(1));
    assertTrue(alone.mayReplace(Optional.empty()));
  }

  @Test
  void acceptedRecordsFitIntoTheStore() {
    ElectionRecord record = ElectionRecord.EMPTY;
    for (int number = 1; number <= 5; number++) {
      ElectionRecord next = record.withCandidate(greatest(number));
      boolean fits = next.encode().length <= StoredRecord.MAX_BYTES;
      assertTrue(fits || !next.mayReplace(Optional.of(record)), number + " candidates");
      record = next;
    }
    assertThat(record.encode().length)
        .as("nothing was shown")
        .isGreaterThan(StoredRecord.MAX_BYTES);
  }

  @Test
  void aSingleCandidateCanHaveDirectivesForManyNodes() {
    Actor wordy = new Actor("a", "€".repeat(Actor.LONGEST_REASON));
    ElectionRecord record = ElectionRecord.EMPTY.withCandidate(plain(1, 10));
    for (int number = 1; number <= 100; number++) {
      Directive directive = Directive.drain("n" + number, wordy, 1);
      try {
        record = change(record, present -> present.withDirective(directive));
      } catch (ElectionException full) {
        assertThat(number)
            .as("after " + number + " directives: " + full.getMessage())
            .isGreaterThan(40);
      }
    }
    assertThat(record.encode().length).isLessThanOrEqualTo(StoredRecord.MAX_BYTES);
    assertThat(record.directives().all().size()).isGreaterThan(40);
  }

  @Test
  void aDirectiveInAFullRecordCanBeCleared() {
    Actor brief = new Actor("a", "b");
    ElectionRecord record = ElectionRecord.EMPTY.withDirective(Directive.drain("n1", brief, 1));
    for (int number = 0;
        record.withCandidate(plain(number, 10)).mayReplace(Optional.of(record)); ) {
      record = record.withCandidate(plain(number++, 10));
    }
    Actor wordy = new Actor("a", "€".repeat(Actor.LONGEST_REASON));
    Cleared note = new Cleared(Kind.DRAIN, Optional.of("n1"), wordy, 2);

    assertFalse(record.withoutDirective(note).mayReplace(Optional.of(record)));
    ElectionRecord changed = change(record, present -> present.withoutDirective(note));
    assertEquals(List.of(), changed.directives().all());
    assertEquals(List.of(), changed.cleared());
  }

  private static ElectionRecord change(
      ElectionRecord record, UnaryOperator<ElectionRecord> change) {
    RecordKey key = new RecordKey("elections", "ledger");
    return ElectionRecord.applyChange(key, Optional.of(record), change).orElseThrow();
  }

  @Test
  void aNearlyFullElectionAcceptsNoFurtherCandidate() {
    ElectionRecord record = ElectionRecord.EMPTY;
    int number = 0;
    while (record.withCandidate(plain(number, 200)).mayReplace(Optional.of(record))) {
      record = record.withCandidate(plain(number++, 200));
    }
    assertThat(number).as(number + " candidates").isGreaterThan(150);
    Optional<ElectionRecord> present = Optional.of(record);
    Candidate any = record.candidate("n7").orElseThrow();
    assertTrue(record.withoutCandidate("n7").mayReplace(present));
    assertTrue(record.withCandidate(plain(7, 10)).mayReplace(present));
    for (int epoch = 1; epoch <= 20; epoch++) {
      record = record.claimedBy(any, epoch, new Cause("claim", Optional.empty(), Long.MAX_VALUE));
      assertTrue(record.mayReplace(present));
      assertTrue(
          record
              .released(new Cause("release", Optional.empty(), Long.MAX_VALUE))
              .mayReplace(Optional.of(record)));
      present = Optional.of(record);
    }
    assertFalse(record.withCandidate(plain(number, 200)).mayReplace(present));
    assertThat(record.encode().length).isLessThanOrEqualTo(StoredRecord.MAX_BYTES);
    assertEquals(number, record.candidates().size());
  }
}
