package io.primacy.lab.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of a complete ledger. */
class LedgerCheckTest {

  private final TestTimeline timeline =
      new TestTimeline().leads("n1", 1, 1000).leads("n2", 2, 4000);

  @Test
  void aCorrectLedgerPasses() {
    assertEquals(List.of(), failed(timeline.ledger()));
  }

  @Test
  void anEmptyLedgerFails() {
    assertEquals(4, failed(List.of()).size());
  }

  @Test
  void findsADecreasingToken() {
    timeline.append("n1", 1, 11, 5000);
    assertEquals(
        List.of("tokens in the ledger never decrease: n1-1-11 follows token 2"),
        failed(timeline.ledger()));
  }

  @Test
  void findsATokenOfTwoNodes() {
    timeline.append("n1", 2, 1, 5000);
    assertEquals(
        List.of("each token belongs to one node: token 2: n2 and n1"), failed(timeline.ledger()));
  }

  @Test
  void findsAMissingAppend() {
    List<Ledger.Entry> ledger = new ArrayList<>(timeline.ledger());
    ledger.remove(4);
    assertEquals(
        List.of(
            "no append is missing or duplicated: line 5 is entry 6 with id n1-1-6, expected n1-1-5",
            "each append reported as accepted is in the ledger: missing: n1-1-5"),
        failed(ledger));
  }

  @Test
  void findsADuplicatedAppend() {
    timeline.append("n2", 2, 10, 5000);
    assertEquals(
        List.of(
            "no append is missing or duplicated: line 21 is entry 21 with id n2-2-10, expected n2-2-11"),
        failed(timeline.ledger()));
  }

  private List<String> failed(List<Ledger.Entry> ledger) {
    return Check.ofLedger(ledger, timeline.events()).stream()
        .filter(check -> !check.held())
        .map(check -> check.claim() + ": " + check.found())
        .toList();
  }
}
