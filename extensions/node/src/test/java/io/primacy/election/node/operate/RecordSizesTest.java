package io.primacy.election.node.operate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordSizesTest {

  @Test
  void aRecordIsNotedFromFourFifthsAndIsBadWhenNoCandidateFits() {
    assertEquals(Optional.empty(), verdict(49_151, 450));
    assertEquals(Optional.of(Verdict.NOTE), verdict(49_152, 450));
    assertEquals(Optional.of(Verdict.NOTE), verdict(61_300, 550));
    assertEquals(Optional.of(Verdict.BAD), verdict(61_400, 550));
    assertEquals(Optional.of(Verdict.BAD), verdict(65_000, 0));
  }

  private static Optional<Verdict> verdict(int bytes, int candidates) {
    return RecordSizes.checkSize("ledger", bytes, candidates).map(Finding::verdict);
  }
}
