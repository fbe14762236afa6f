package io.primacy.election.tck.internal.rules.store;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.cluster.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each history begins when client a has created the record, as "first" with version 3. */
class CallCheckerTest {

  private static final RecordKey KEY = new RecordKey("tck", "key");
  private static final WriteOutcome UNKNOWN = new WriteOutcome.Unknown(new BackendException("?"));

  private final List<Call> history = new ArrayList<>();

  @BeforeEach
  void createTheRecord() {
    write("a", 1, 2, 0, "first", new WriteOutcome.Committed(3));
  }

  @Test
  void aReadMayMissTheWritesOfOtherClients() {
    read("b", 3, 4, Optional.empty());
    requireLegal();
  }

  @Test
  void aReadMayMissWhatItsClientLearnsMeanwhile() {
    write("a", 3, 5, 3, "second", new WriteOutcome.Committed(7));
    read("a", 4, 6, record(3, "first"));
    requireLegal();
  }

  @Test
  void anUnknownWriteMayTakeEffectLaterOrNever() {
    write("a", 3, 4, 3, "never", UNKNOWN);
    write("b", 5, 6, 3, "later", UNKNOWN);
    probe("a", 7, 8, record(3, "first"));
    probe("a", 9, 10, record(7, "later"));
    requireLegal();
  }

  @Test
  void aReadMustShowWhatItsClientKnew() {
    read("a", 3, 4, Optional.empty());
    requireViolation("A read shows an older state than its client already knew");
  }

  @Test
  void aConflictMustShowWhatAnyClientKnew() {
    write("a", 3, 4, 3, "second", new WriteOutcome.Committed(7));
    probe("b", 5, 6, record(3, "first"));
    requireViolation("A Conflict shows a state that was already replaced");
  }

  @Test
  void aConflictMustNotShowTheExpectedVersion() {
    write("b", 3, 4, 3, "second", new WriteOutcome.Conflict(record(3, "first")));
    requireViolation("A Conflict shows the expected version");
  }

  @Test
  void twoWritesMustNotReplaceTheSameVersion() {
    write("a", 3, 5, 3, "of a", new WriteOutcome.Committed(7));
    write("b", 4, 6, 3, "of b", new WriteOutcome.Committed(8));
    requireViolation("A write took effect, but did not expect the version before its own, 7");
  }

  @Test
  void aVersionHasOneValue() {
    write("b", 3, 4, 3, "second", new WriteOutcome.Committed(3));
    requireViolation("One version has two values");
  }

  @Test
  void aWriteHasOneVersion() {
    read("b", 3, 4, record(4, "first"));
    requireViolation("One write has two versions");
  }

  @Test
  void aValueMustHaveBeenWritten() {
    read("b", 3, 4, record(7, "of another record"));
    requireViolation("Nobody wrote this value to this record");
  }

  @Test
  void aConflictMustNotTakeEffect() {
    write("b", 3, 4, 3, "second", new WriteOutcome.Conflict(record(7, "second")));
    requireViolation("A write returned Conflict, but took effect");
  }

  @Test
  void aRefusedWriteMustNotTakeEffect() {
    write("b", 3, 4, 3, "second", new WriteOutcome.Unknown(BackendException.refused("no")));
    read("a", 5, 6, record(7, "second"));
    requireViolation("A write was reported as refused, but took effect");
  }

  @Test
  void aViolationListsOnlyTheCallsThatContradictEachOther() {
    read("c", 3, 4, record(3, "first"));
    read("a", 5, 6, Optional.empty());

    assertThatThrownBy(() -> CallChecker.check(history))
        .hasMessageContainingAll(
            "a writes tck/key: 'first', expected version 0 -> Committed, version 3",
            "a reads tck/key -> no record")
        .hasMessageNotContaining("c reads");
  }

  private void requireLegal() {
    assertThatCode(() -> CallChecker.check(history)).doesNotThrowAnyException();
  }

  private void requireViolation(String problem) {
    assertThatThrownBy(() -> CallChecker.check(history)).hasMessageStartingWith(problem);
  }

  private void read(String client, long start, long end, Optional<StoredRecord> found) {
    history.add(new Call(client, KEY, /* write= */ null, start, end, found));
  }

  private void probe(String client, long start, long end, Optional<StoredRecord> found) {
    write(client, start, end, CallHistory.IMPOSSIBLE_VERSION, "", new WriteOutcome.Conflict(found));
  }

  private void write(
      String client, long start, long end, long expected, String value, WriteOutcome outcome) {
    Call.Write write = new Call.Write(expected, value, /* purpose= */ null);
    history.add(new Call(client, KEY, write, start, end, outcome));
  }

  private static Optional<StoredRecord> record(long version, String value) {
    return Optional.of(new StoredRecord(version, Client.bytes(value)));
  }
}
