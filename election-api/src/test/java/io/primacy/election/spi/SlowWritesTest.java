package io.primacy.election.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlowWritesTest {

  private static final QueuedWrite RENEWAL =
      new QueuedWrite("space/sessions/n1", 7, new byte[0], WritePurpose.RENEW_SESSION);
  private static final QueuedWrite CLOSING =
      new QueuedWrite("space/sessions/n2", 3, new byte[0], WritePurpose.CLOSE_SESSION);
  private static final QueuedWrite CLAIM =
      new QueuedWrite("space/elections/ledger", 4, new byte[0], WritePurpose.OTHER);
  private static final QueuedWrite JOB =
      new QueuedWrite("space/jobs/pay", 5, new byte[0], WritePurpose.OTHER);
  private static final QueuedWrite NEW_JOB =
      new QueuedWrite("space/jobs/report", 0, new byte[0], WritePurpose.OTHER);

  private final SlowWrites slow = new SlowWrites(Duration.ofNanos(9_600));
  private long now;

  @Test
  void nothingWaitsOnAFastStore() {
    commit(1_000, RENEWAL);
    assertEquals(0, slow.delayNanos(List.of(CLAIM), now));
    assertEquals(List.of(RENEWAL, CLAIM, JOB), next(CLAIM, JOB, RENEWAL));
  }

  @Test
  void aBatchHasOneWriteOfEachRecordAndAlwaysRoomForTheRenewal() {
    QueuedWrite again = new QueuedWrite(CLAIM.path(), 9, new byte[0], WritePurpose.OTHER);
    assertEquals(List.of(RENEWAL, CLAIM), slow.nextBatch(List.of(CLAIM, again, JOB, RENEWAL), 2));
    assertEquals(List.of(CLAIM, JOB), next(CLAIM, again, JOB));
  }

  @Test
  void onASlowStoreOtherWritesWaitBrieflyForTheRenewal() {
    commit(3_200, RENEWAL);
    assertEquals(300, slow.delayNanos(List.of(CLAIM, CLOSING), 3_200));
    assertEquals(0, slow.delayNanos(List.of(CLAIM, CLOSING), 3_500));
    assertEquals(0, slow.delayNanos(List.of(CLAIM, RENEWAL), 3_201));
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, RENEWAL));
  }

  @Test
  void afterAVeryLongBatchTheSessionIsRenewedAlone() {
    commit(6_000, RENEWAL);
    slow.batchEnded(List.of(RENEWAL), Map.of(), now, now + 1); // A repeated renewal conflicts.
    assertEquals(List.of(RENEWAL), next(CLAIM, RENEWAL));
    assertEquals(List.of(CLAIM), next(CLAIM));

    commit(3_000, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, RENEWAL));
  }

  @Test
  void afterAVeryLongBatchARepeatedRenewalDoesNotWait() {
    slow.batchEnded(List.of(RENEWAL), Map.of(RENEWAL.path(), 8L), 0, 6_000);
    assertEquals(0, slow.delayNanos(List.of(CLAIM, RENEWAL), 6_000));
  }

  @Test
  void writesShareABatchOnceTwoRowsWereNoSlowerThanOne() {
    commit(3_200, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, JOB, RENEWAL));

    commit(3_300, RENEWAL, CLAIM);
    assertEquals(List.of(RENEWAL, CLAIM, JOB), next(CLAIM, JOB, RENEWAL));
  }

  @Test
  void sharedBatchesGrowInStepsEvenIfRowsSeemFree() {
    commit(1_400, RENEWAL);

    for (int rows : List.of(2, 6, 18, 54, 100)) {
      assertEquals(rows, fullBatch().length);
      commit(1_400, fullBatch());
    }
  }

  @Test
  void aSharedBatchWaitsUntilTheRenewalIsDue() {
    commit(2_000, RENEWAL);
    commit(2_000, RENEWAL, CLAIM);

    assertEquals(400 + 300, slow.delayNanos(List.of(JOB), now));
    assertEquals(0, slow.delayNanos(List.of(JOB, RENEWAL), now));
  }

  @Test
  void sharedBatchesShrinkAfterOneThatTookTooLong() {
    commit(1_400, RENEWAL);
    commit(1_400, fullBatch());
    commit(1_400 + 5 * 500, fullBatch());

    assertEquals(3, fullBatch().length);
  }

  @Test
  void theSecondCommitForANewRecordDoesNotShrinkSharedBatches() {
    commit(2_000, RENEWAL);
    commit(2_000, fullBatch());
    commit(2_000, fullBatch());

    commit(2 * 2_000, RENEWAL, NEW_JOB);

    assertEquals(18, fullBatch().length);
  }

  @Test
  void slowRowsShrinkSharedBatchesAlsoBesideANewRecord() {
    commit(1_400, RENEWAL);
    commit(1_400, fullBatch());

    commit(2 * 1_400 + 3 * 800, RENEWAL, CLAIM, JOB, NEW_JOB);
    commit(1_400, RENEWAL);

    assertEquals(2, fullBatch().length);
  }

  @Test
  void sharedBatchesShrinkAfterATimeout() {
    commit(1_400, RENEWAL);
    commit(1_400, fullBatch());
    slow.batchFailed(List.of(fullBatch()), now, now + 3_900);
    commit(1_400, RENEWAL);

    assertEquals(3, fullBatch().length);
  }

  @Test
  void aRepeatedRenewalGetsItsConflictWithoutWaitingForACommit() {
    slow.batchEnded(List.of(RENEWAL), Map.of(RENEWAL.path(), 8L), 0, 2_800);

    assertEquals(0, slow.delayNanos(List.of(CLAIM, RENEWAL), 2_800));
    assertEquals(List.of(RENEWAL), next(CLAIM, RENEWAL));
  }

  @Test
  void oneSlowerCommitIsOutvotedByTwoLaterOnes() {
    for (long twoRows : List.of(3_200L, 2_000L, 2_000L)) {
      commit(2_000, RENEWAL);
      assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, JOB, RENEWAL));
      commit(twoRows, RENEWAL, CLAIM);
    }

    assertEquals(List.of(RENEWAL, CLAIM, JOB), next(CLAIM, JOB, RENEWAL));
  }

  @Test
  void slowRowsGoAloneWithTwoRenewalsBetweenThem() {
    commit(3_000, RENEWAL);
    commit(6_000, RENEWAL, CLAIM);

    for (QueuedWrite expected : List.of(RENEWAL, RENEWAL, JOB, RENEWAL, RENEWAL, JOB)) {
      assertEquals(List.of(expected), next(JOB, RENEWAL));
      commit(3_000, expected);
    }
    assertEquals(300, slow.delayNanos(List.of(JOB), now));
  }

  @Test
  void aTimeoutOfTwoRowsAlsoShowsThatRowsAreSlow() {
    commit(3_000, RENEWAL);
    slow.batchFailed(List.of(RENEWAL, CLAIM), now, now + 10); // A lost connection shows nothing.
    commit(3_000, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, RENEWAL));

    slow.batchFailed(List.of(RENEWAL, CLAIM), now, now + 3_900);
    commit(3_000, RENEWAL);
    assertEquals(List.of(RENEWAL), next(CLAIM, RENEWAL));
  }

  @Test
  void aWriteThatMakesABatchFailCannotStarveTheRenewal() {
    slow.batchFailed(List.of(RENEWAL, CLAIM), now, now + 1_000);
    assertEquals(List.of(RENEWAL), next(CLAIM, RENEWAL));

    commit(10, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, RENEWAL));
  }

  @Test
  void twoStatementsAreNotMistakenForSlowRows() {
    commit(3_200, RENEWAL);
    commit(6_400, RENEWAL, NEW_JOB);
    commit(3_200, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM), next(CLAIM, RENEWAL));
  }

  @Test
  void batchesReturnWhenTheStoreIsFastAgain() {
    commit(3_000, RENEWAL);
    commit(6_000, RENEWAL, CLAIM);
    commit(10, RENEWAL);
    assertEquals(List.of(RENEWAL, CLAIM, JOB), next(CLAIM, JOB, RENEWAL));
  }

  @Test
  void aFastWriteOfAnotherRecordDoesNotShowThatRenewalsAreFastAgain() {
    commit(3_000, RENEWAL);
    commit(6_000, RENEWAL, CLAIM);
    commit(10, NEW_JOB);
    assertEquals(List.of(RENEWAL), next(CLAIM, JOB, RENEWAL));
  }

  @Test
  void slowRowsWaitUntilAFailedRenewalIsSentAgain() {
    commit(3_000, RENEWAL);
    slow.batchFailed(List.of(RENEWAL, CLAIM), 3_000, 6_900);
    assertEquals(1_200, slow.delayNanos(List.of(JOB), 6_900));

    slow.batchFailed(List.of(RENEWAL), 7_200, 8_200); // The first batch still locks the row.
    assertEquals(1_200, slow.delayNanos(List.of(JOB), 8_200));
    assertEquals(0, slow.delayNanos(List.of(JOB, RENEWAL), 8_500));
  }

  private QueuedWrite[] fullBatch() {
    Stream<QueuedWrite> jobs =
        IntStream.range(0, 100)
            .mapToObj(i -> new QueuedWrite("space/jobs/" + i, 1, new byte[0], WritePurpose.OTHER));
    return slow.nextBatch(Stream.concat(Stream.of(RENEWAL), jobs).toList(), 100)
        .toArray(QueuedWrite[]::new);
  }

  private List<QueuedWrite> next(QueuedWrite... waiting) {
    return slow.nextBatch(List.of(waiting), 100);
  }

  /* The versions stay, so that the same write is again the next renewal. */
  private void commit(long nanos, QueuedWrite... batch) {
    Map<String, Long> versions =
        Stream.of(batch).collect(Collectors.toMap(QueuedWrite::path, QueuedWrite::expectedVersion));
    slow.batchEnded(List.of(batch), versions, now, now + nanos);
    now += nanos;
  }
}
