package io.primacy.election.tck.internal.timing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whether the machine or the store is the cause of a failure. */
class AttemptTest {

  private static final boolean STORE_RULE = false;
  private static final boolean ELECTION_RULE = true;
  private static final MachineLoad HIGH = new MachineLoad(10, 0, 2);

  static Stream<Arguments> onABusyMachine() {
    Throwable wrong = new AssertionError("two writes were committed");
    Throwable lateCall = LateError.forCall("a write is unknown");
    Throwable lost = LateError.forEvent(Duration.ofSeconds(20), "no hint");
    Throwable harness = new IOException("the server did not start in time");
    return Stream.of(
        Arguments.of(lateCall, false, STORE_RULE, true),
        Arguments.of(lost, false, STORE_RULE, true),
        Arguments.of(lost, true, STORE_RULE, false),
        Arguments.of(wrong, false, STORE_RULE, false),
        Arguments.of(harness, false, STORE_RULE, true),
        Arguments.of(null, false, STORE_RULE, true), // Only closing took too long.
        Arguments.of(wrong, false, ELECTION_RULE, true), // A node may have lost its lease.
        Arguments.of(lost, true, ELECTION_RULE, true));
  }

  @ParameterizedTest
  @MethodSource("onABusyMachine")
  void aFailureIsInconclusiveOnlyIfMachineLoadCanExplainIt(
      @Nullable Throwable thrown, boolean answersFast, boolean isElection, boolean provesNothing) {
    Attempt busy = new Attempt(List.of("a problem"), thrown, false, answersFast, HIGH);
    Attempt quiet = new Attempt(List.of("a problem"), thrown, false, answersFast, MachineLoad.NONE);
    Attempt unsafe = new Attempt(List.of("two leaders"), thrown, true, answersFast, HIGH);

    assertEquals(provesNothing, busy.mayBeCausedByLoad(isElection));
    assertEquals(false, quiet.mayBeCausedByLoad(isElection));
    assertEquals(false, unsafe.mayBeCausedByLoad(isElection));
  }

  @Test
  void aRuleThatPassedIsNotRepeated() {
    assertEquals(
        false, new Attempt(List.of(), null, false, false, HIGH).mayBeCausedByLoad(ELECTION_RULE));
  }
}
